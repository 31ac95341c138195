package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.internal.frontier.Retention;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.replica.snapshot.SnapshotHeader;
import java.util.function.BiFunction;

/** Versions of an entity type, and the steps that age their data, for tests of deploys. */
final class Deploys {
  static final String ID = "a";

  record Paid(long cents) {}

  record Balance(long cents) {}

  private Deploys() {}

  /** Returns a type without checkpoints whose commands are its events. */
  static <E, S> EntityType<E, E, S> type(
      String name, Class<E> events, S empty, BiFunction<S, E, S> handler) {
    return EntityType.of(
        name,
        events,
        id ->
            new ReplicatedEntity<E, E, S>() {
              @Override
              public S emptyState() {
                return empty;
              }

              @Override
              public Effect<E> onCommand(S state, E command) {
                return Effect.persist(command);
              }

              @Override
              public S onEvent(S state, E event, EventContext context) {
                return handler.apply(state, event);
              }
            });
  }

  /** Returns a type with checkpoints and compaction that folds payments. */
  @SuppressWarnings("unchecked") // a record's class is that of all its values
  static <S extends Record> EntityType<Paid, Paid, S> ledger(
      String name, S empty, BiFunction<S, Long, S> handler) {
    return type(name, Paid.class, empty, (state, paid) -> handler.apply(state, paid.cents()))
        .withStates((Class<S>) empty.getClass())
        .withDeleteEventsOnSnapshot();
  }

  /** Returns a ledger that counts every cent {@code factor} times. */
  static EntityType<Paid, Paid, Balance> balance(String name, int factor) {
    return ledger(name, new Balance(0), (old, cents) -> new Balance(old.cents() + factor * cents));
  }

  static <S> S state(Node node, EntityType<?, ?, S> type) {
    return join(node.get(type, ID).get()).state();
  }

  /** Writes events of one cent each. */
  static void pay(Node node, EntityType<Paid, ?, ?> type, int events) {
    for (int i = 0; i < events; i++) {
      join(node.get(type, ID).run(new Paid(1)));
    }
  }

  /** Makes all events final, and waits until the entity has a checkpoint that covers so many. */
  static void checkpoint(TestCluster cluster, Node node, EntityType<?, ?, ?> type, long events) {
    cluster.settle();
    eventually(() -> {
      join(node.get(type, ID).history(0, 1));
      assertThat(node.database.checkpoints(type.key(ID)))
          .filteredOn(one -> isOf(type, one.bytes()))
          .anyMatch(one -> SnapshotHeader.read(one.bytes()).size() == events);
    });
  }

  private static boolean isOf(EntityType<?, ?, ?> type, byte[] checkpoint) {
    try {
      return SnapshotHeader.read(checkpoint).stateVersion() == type.revision();
    } catch (WireException damaged) {
      return false;
    }
  }

  /** Compacts as if the retention period had passed; returns the number of removed rows. */
  static long compact(Node node) {
    join(node.entities.exchangeTypes());
    VersionVector all = node.database.held();
    HybridTimestamp end = new HybridTimestamp(HybridTimestamp.MAX_MILLIS, 0);
    return node.database
        .compact(
            new Retention(end, all, all, end),
            (key, checkpoint) -> node.entities.mayCompactTo(key, checkpoint),
            null,
            "",
            1_000)
        .rows();
  }

  /** Stops a node in an orderly way, and starts it with other code. */
  static Node deploy(TestCluster cluster, Node node, EntityType<?, ?, ?>... types) {
    join(node.entities.stop());
    node.promise(); // commits after the last checkpoints
    node.close();
    return cluster.start(node.name, types);
  }
}
