package dev.converge.node.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.JacksonMigration;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The recipe of changing-types.md for a new version of an event, in a linearizable type. */
@Tag("integration")
@SuppressWarnings("SameNameButDifferent") // two versions of the same classes
class TwoStepUpgradeTest {
  record Pay(long sum) {}

  record Total(long sum) {}

  static final class Before extends ReplicatedEntity<Pay, Before.Event, Total> {
    sealed interface Event {}

    record Paid(long cents) implements Event {}

    @Override
    public Total emptyState() {
      return new Total(0);
    }

    @Override
    public Effect<Event> onCommand(Total state, Pay pay) {
      return Effect.persist(new Paid(pay.sum()));
    }

    @Override
    public Total onEvent(Total state, Event event, EventContext context) {
      return new Total(state.sum() + ((Paid) event).cents());
    }
  }

  static final class After extends ReplicatedEntity<Pay, After.Event, Total> {
    sealed interface Event {}

    record Paid(long amount) implements Event {}

    @Override
    public Total emptyState() {
      return new Total(0);
    }

    @Override
    public Effect<Event> onCommand(Total state, Pay pay) {
      return Effect.persist(new Paid(pay.sum()));
    }

    @Override
    public Total onEvent(Total state, Event event, EventContext context) {
      return new Total(state.sum() + ((Paid) event).amount());
    }
  }

  static final class ReadsVersion2 extends JacksonMigration {
    @Override
    public int currentVersion() {
      return 1;
    }

    @Override
    public int supportedForwardVersion() {
      return 2;
    }

    @Override
    public JsonNode transform(int from, JsonNode json) {
      return ((ObjectNode) json).set("cents", ((ObjectNode) json).remove("amount"));
    }
  }

  static final class WritesVersion2 extends JacksonMigration {
    @Override
    public int currentVersion() {
      return 2;
    }

    @Override
    public JsonNode transform(int from, JsonNode json) {
      return ((ObjectNode) json).set("amount", ((ObjectNode) json).remove("cents"));
    }
  }

  private static final EntityType<Pay, Before.Event, Total> OLD =
      EntityType.of("ledger", Before::new).withStates().linearizable();
  private static final EntityType<Pay, ?, Total> FIRST =
      OLD.withMigration(Before.Paid.class.getName(), new ReadsVersion2());
  private static final EntityType<Pay, ?, Total> SECOND =
      EntityType.of("ledger", After::new)
          .withStates()
          .linearizable()
          .withMigration(After.Paid.class.getName(), new WritesVersion2());

  private final AtomicReferenceArray<EntityType<Pay, ?, Total>> code =
      new AtomicReferenceArray<>(3);
  private long paid;

  private ClusterTestKit start() {
    code.set(1, OLD);
    code.set(2, OLD);
    return ClusterTestKit.builder(2)
        .configure(1, node -> node.host(code.get(1)))
        .configure(2, node -> node.host(code.get(2)))
        .start();
  }

  private void deploy(ClusterTestKit cluster, int node, EntityType<Pay, ?, Total> type) {
    code.set(node, type);
    cluster.restart(node);
  }

  private void pay(ClusterTestKit cluster, int node) {
    long sum = paid + 1;
    Total total =
        cluster
            .node(node)
            .entities()
            .get(code.get(node), "l")
            .run(new Pay(sum), RunOptions.DEFAULT)
            .toCompletableFuture()
            .join()
            .state();
    paid += sum;
    assertThat(total.sum()).isEqualTo(paid);
  }

  private void deployAndPay(ClusterTestKit cluster, int node, EntityType<Pay, ?, Total> type) {
    deploy(cluster, node, type);
    pay(cluster, node);
    pay(cluster, 3 - node);
    pay(cluster, node);
  }

  @Test
  void everyNodeAcceptsCommandsAtEveryStageAndAfterARollbackToTheFirstStep() {
    try (ClusterTestKit cluster = start()) {
      pay(cluster, 1);
      deployAndPay(cluster, 1, FIRST);
      deployAndPay(cluster, 2, FIRST);
      deployAndPay(cluster, 1, SECOND);
      deployAndPay(cluster, 2, SECOND);
      deployAndPay(cluster, 1, FIRST);
    }
  }

  @Test
  void withoutTheFirstStepAnOldNodeRefusesCommands() {
    try (ClusterTestKit cluster = start()) {
      deploy(cluster, 1, SECOND);
      pay(cluster, 1);
      assertThatThrownBy(() -> pay(cluster, 2)).hasMessageContaining("only newer code can read");
    }
  }
}
