package dev.converge.benchmarks;

import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.CausalPNCounter;
import dev.converge.crdt.ORSet;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.node.replicator.Replicator;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Element;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.connection.ConnectionSettings;
import dev.converge.replica.connection.PeerConnections;
import dev.converge.replica.connection.Secret;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** Converge's store, in memory or with a database for each node, whose commits are flushed. */
final class ConvergeStoreSide implements StoreSide {
  private final boolean isDurable;
  private final int nodes;
  private final boolean usesActors;
  private final List<ActorRef<Replicator.Command>> replicators = new ArrayList<>();
  private final ActorSystem system =
      ActorSystem.create(
          "stores",
          ConfigFactory.parseResources("converge-node.conf").withFallback(ConfigFactory.load()));
  private final Map<String, PeerConnections> connections = new HashMap<>();
  private final List<ReplicatedStore> stores = new ArrayList<>();

  /**
   * Creates a side without nodes.
   *
   * @param nodes how many there will be
   */
  ConvergeStoreSide(boolean isDurable, int nodes) {
    this(isDurable, nodes, false);
  }

  /** Creates a side whose updates go through a replicator if {@code usesActors}. */
  ConvergeStoreSide(boolean isDurable, int nodes, boolean usesActors) {
    this.usesActors = usesActors;
    this.isDurable = isDurable;
    this.nodes = nodes;
  }

  static ReplicatedStore store(String name, int nodes, boolean isDurable) {
    return new ReplicatedStore(
        name,
        () -> System.currentTimeMillis() << 20,
        new NodeClock(System::currentTimeMillis),
        nodes,
        StoreLimits.DEFAULT,
        ForkJoinPool.commonPool(),
        isDurable ? StoreDatabase.open(folder(), true) : null);
  }

  static Path folder() {
    try {
      return Files.createTempDirectory("store-report");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void addNode() {
    String name = "n" + (stores.size() + 1);
    ReplicatedStore store = store(name, nodes, isDurable);
    stores.add(store);
    if (usesActors) {
      replicators.add(Adapter.spawnAnonymous(system, Replicator.behavior(store)));
    }
    PeerConnections own =
        PeerConnections.start(system, name, ConnectionSettings.at("127.0.0.1", Secret.NONE));
    store.connect(own.channel(0), Set::of);
    connections.forEach((peer, theirs) -> {
      own.call(peer, theirs.address());
      theirs.call(name, own.address());
      Waiting.until("a connection", 30_000, () -> own.isUp(peer) && theirs.isUp(name));
    });
    connections.put(name, own);
  }

  @Override
  public CompletionStage<?> increment(int node, String key) {
    return update(
        node,
        Key.of(key, StoreType.PNCOUNTER),
        (counter, writer) -> counter.increment(writer.replica(), 1));
  }

  private <V extends CausalCrdt<V>> CompletionStage<?> update(
      int node, Key<V> key, Mutation<V> mutation) {
    if (!usesActors) {
      return stores.get(node).update(key, mutation, Consistency.LOCAL);
    }
    return AskPattern.<Replicator.Command, Replicator.UpdateResponse<V>>ask(
            replicators.get(node),
            replyTo -> new Replicator.Update<>(key, Replicator.writeLocal(), replyTo, mutation),
            Duration.ofMinutes(1),
            Adapter.toTyped(system.scheduler()))
        // Without an executor, Scala's stage would start a thread for each response.
        .thenAcceptAsync(
            response -> {
              if (!(response instanceof Replicator.UpdateSuccess)) {
                throw new IllegalStateException(response.toString());
              }
            },
            Runnable::run);
  }

  @Override
  public long count(int node, String key) {
    return stores
        .get(node)
        .get(Key.of(key, StoreType.PNCOUNTER), Consistency.LOCAL)
        .toCompletableFuture()
        .join()
        .map(CausalPNCounter::value)
        .map(Number::longValue)
        .orElse(0L);
  }

  @Override
  public CompletionStage<?> add(int node, String key, String element) {
    return update(
        node,
        Key.of(key, StoreType.ORSET),
        (set, writer) -> set.add(writer.replica(), Element.of(element)));
  }

  @Override
  public int size(int node, String key) {
    return stores
        .get(node)
        .get(Key.of(key, StoreType.ORSET), Consistency.LOCAL)
        .toCompletableFuture()
        .join()
        .map(ORSet::size)
        .orElse(0);
  }

  @Override
  public CompletionStage<?> delete(int node, String key) {
    return stores.get(node).delete(key, Consistency.LOCAL);
  }

  @Override
  public int keys(int node) {
    return stores.get(node).size();
  }

  @Override
  public void close() {
    stores.forEach(ReplicatedStore::close);
    connections.values().forEach(PeerConnections::close);
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}
