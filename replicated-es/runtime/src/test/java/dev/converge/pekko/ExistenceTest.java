package dev.converge.pekko;

import static dev.converge.pekko.Deploys.ID;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ContentHash;
import dev.converge.engine.event.EventFields;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.Deploys.Balance;
import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.replica.entity.command.CommandGuard;
import dev.converge.replica.entity.command.Guardable;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An entity with discarded linearizable attempts, also after its type has lost the option. */
@Tag("integration")
class ExistenceTest {
  private static final EntityType<Paid, Paid, Balance> LEDGER = Deploys.balance("ledger", 1);
  private static final ReplicaId RETURNED = ReplicaId.of("returned");

  @TempDir Path folder;

  private TestCluster cluster;
  private int attempts;

  @BeforeEach
  void start() {
    cluster = new TestCluster(folder);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** Stores attempts as a member recovers them after its suspension. */
  private void discard(Node node, int count) {
    List<LogRow> rows = new ArrayList<>();
    VersionVector held = node.database.held();
    for (int i = 0; i < count; i++) {
      CausalContext seen = CausalContext.of(held);
      Dot dot = new Dot(RETURNED, ++attempts);
      HybridTimestamp time = node.clock.now();
      EventFields fields = EventFields.NONE.voided();
      byte[] payload = LEDGER.events().encode(new Paid(100));
      byte[] hash = ContentHash.of(dot, time, seen, 1, null, fields, payload).bytes();
      EventRecord event = new EventRecord(dot, time, seen, 1, null, fields, hash, payload);
      LogEntry entry = new LogEntry.Event(LEDGER.key(ID), EventRecordCodec.encode(event));
      rows.add(new LogRow(RETURNED, attempts, held, entry, 0));
      held = held.with(RETURNED, attempts);
    }
    join(node.database.store(rows));
  }

  private static void assertExists(Node node, boolean expected) {
    EntityRef<Paid, Paid, Balance> ledger = node.get(LEDGER, ID);
    assertThat(node.entities.peek(LEDGER, ID).isPresent()).isEqualTo(expected);
    assertThat(join(ledger.get()).version().isEmpty()).isNotEqualTo(expected);
    assertThatThrownBy(() ->
            join(
                ledger.runIf(
                    it -> it.version().isEmpty() == expected, new Paid(1), RunOptions.LOCAL)))
        .hasCauseInstanceOf(PreconditionFailedException.class);
    CommandGuard<Balance> guard =
        new CommandGuard<>() {
          @Override
          public Optional<CommandUser> user() {
            return Optional.empty();
          }

          @Override
          public Check<Balance> admit(Balance state, boolean exists) {
            throw new CommandRefusedException("exists: " + exists);
          }
        };
    var guarded = Guardable.guard(ledger, () -> CompletableFuture.completedFuture(guard));
    assertThatThrownBy(() -> join(guarded.run(new Paid(1))))
        .hasMessageContaining("exists: " + expected);
  }

  /** The larger numbers exceed the distance of snapshots, and the events that stay in memory. */
  @ParameterizedTest
  @ValueSource(ints = {1, 30, 5_000})
  void it_does_not_exist_after_an_eviction_a_compaction_or_a_restart(int count) {
    Node node = cluster.start("n1", LEDGER);
    discard(node, count);
    assertExists(node, false);
    cluster.settle();
    assertThat(join(node.get(LEDGER, ID).history(0, 10_000)).events()).hasSize(count);
    assertExists(node, false);

    node = Deploys.deploy(cluster, node, LEDGER);

    assertThat(Deploys.compact(node)).isZero();
    assertExists(node, false);
    node = Deploys.deploy(cluster, node, LEDGER.linearizable());
    assertThat(node.entities.ids(node.types.get(0), "", "", 1)).isEmpty();
  }

  @Test
  void it_exists_once_a_command_is_applied_although_only_attempts_outlast_the_compaction() {
    Node node = cluster.start("n1", LEDGER);
    discard(node, 19);
    Deploys.pay(node, LEDGER, 1);
    assertExists(node, true);
    Deploys.checkpoint(cluster, node, LEDGER, 20);
    assertThat(Deploys.compact(node)).isEqualTo(20);
    discard(node, 1);

    node = Deploys.deploy(cluster, node, LEDGER);

    assertExists(node, true);
    assertThat(Deploys.state(node, LEDGER).cents()).isOne();
    node = Deploys.deploy(cluster, node, LEDGER.linearizable());
    assertThat(node.entities.ids(node.types.get(0), "", "", 1)).containsExactly(ID);
  }
}
