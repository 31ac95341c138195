package dev.converge.node;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.metrics.NodeMetrics;
import dev.converge.node.storage.Incarnations;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.SharedResources;
import dev.converge.pekko.connection.PeerConnections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The parts of a node that start first, and on which its services are built.
 *
 * @param types all entity types, including those in {@code hosted}
 * @param hosted the types that HTTP clients and devices may use
 * @param clock the store's clock, which a single partition shares
 * @param parts receives each service as it starts
 * @param ended is completed when the node cannot continue
 */
record NodeBase(
    NodeSetup setup,
    ActorSystem<Void> system,
    Partitions partitions,
    PeerConnections connections,
    SharedResources shared,
    List<EntityType<?, ?, ?>> types,
    List<HostedType<?, ?, ?>> hosted,
    NodeClock clock,
    Incarnations incarnations,
    NodeMetrics metrics,
    StartedParts parts,
    CompletableFuture<Throwable> ended) {

  NodeConfig config() {
    return setup.config();
  }
}
