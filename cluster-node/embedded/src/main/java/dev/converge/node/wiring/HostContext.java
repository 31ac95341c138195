package dev.converge.node.wiring;

import dev.converge.node.types.DocumentSettings;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.SharedResources;
import dev.converge.replica.connection.PeerConnections;
import java.time.Duration;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The parts of a node that all its partitions use, and that outlive them.
 *
 * @param clock the store's clock, which a single partition shares
 * @param departure how long a stopping partition may wait for its suspension; zero if the node does
 *     not announce its stop
 * @param release decides whether an entity's rows up to a position may be compacted; may block
 */
record HostContext(
    NodeSetup setup,
    ActorSystem<Void> system,
    PeerConnections connections,
    SharedResources shared,
    List<EntityType<?, ?, ?>> types,
    DocumentSettings documents,
    NodeClock clock,
    Supplier<Duration> departure,
    BiPredicate<String, Long> release) {}
