package dev.converge.node.linearizable;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static dev.converge.node.testing.Waits.inParallel;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.testkit.Linearizability;
import dev.converge.engine.testkit.Linearizability.Operation;
import dev.converge.engine.testkit.Linearizability.Step;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many commands to one linearizable entity, at distant nodes. */
@Tag("integration")
class TurnsTest {
  private static final RunOptions PATIENT = RunOptions.DEFAULT.withLimit(Waits.LIMIT);
  private static final Duration ROUND_TRIP = Duration.ofMillis(60);
  private static final EntityType<Add, Add, Total> TYPE =
      EntityType.<Add, Add, Total>of("stock", Stock::new).linearizable();

  /** The amount whose event the event handler cannot apply. */
  private static final int POISON = 1_000;

  private static final Queue<String> LOG = new ConcurrentLinkedQueue<>();
  private static ClusterTestKit cluster;

  record Add(String name, int amount) {}

  record Total(int amount, int changes) {}

  static final class Stock extends ReplicatedEntity<Add, Add, Total> {
    @Override
    public Total emptyState() {
      return new Total(0, 0);
    }

    @Override
    public Effect<Add> onCommand(Total total, Add add) {
      LOG.add("ran " + add.name());
      if (total.amount() + add.amount() < 0) {
        return Effect.refuse("only " + total);
      }
      return add.amount() == 0 ? Effect.none() : Effect.persist(add);
    }

    @Override
    public Total onEvent(Total total, Add add, EventContext context) {
      if (add.amount() == POISON) {
        throw new IllegalStateException("poison");
      }
      return new Total(total.amount() + add.amount(), total.changes() + 1);
    }
  }

  @BeforeAll
  static void start() {
    cluster =
        ClusterTestKit.builder(3)
            // A node that one test has isolated would restart for its return during the next.
            .settings("converge.replicas.suspend-after = off")
            .settings("converge.entities.ask-timeout = 60s")
            .configure(node -> node.host(TYPE))
            .start();
    done(stock(1, "first").run(new Add("first", 1), PATIENT));
  }

  @AfterEach
  void heal() {
    cluster.heal();
    cluster.delay(Duration.ZERO);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static EntityRef<Add, Add, Total> stock(int node, String id) {
    return cluster.node(node).entities().get(TYPE, id);
  }

  private static CompletionStage<String> add(int node, String id, String name, int amount) {
    return stock(node, id)
        .run(new Add(name, amount), PATIENT.withRequest(new OriginId(name)))
        .handle((answer, error) -> {
          LOG.add("ended " + name);
          Throwable cause = error == null || error.getCause() == null ? error : error.getCause();
          if (cause == null) {
            return answer.state().toString();
          }
          return cause instanceof CommandRefusedException ? cause.getMessage() : "failed";
        });
  }

  @Test
  void waitingCommandsRunInOrderAndShareTheWaitForFinality() {
    cluster.partition(3);
    List<CompletionStage<String>> results = new ArrayList<>();
    results.add(add(1, "queue", "blocker", 5));
    await("the first attempt").until(() -> LOG.contains("ran blocker"));
    results.add(add(1, "queue", "too early", -6));
    results.add(add(1, "queue", "take", -3));
    results.add(add(1, "queue", "too late", -3));
    results.add(add(1, "queue", "take", -3));
    results.add(add(1, "queue", "top up", 4));
    results.add(add(1, "queue", "poison", POISON));
    results.add(add(1, "queue", "last", -6));
    cluster.heal();

    assertThat(results)
        .map(Waits::done)
        .containsExactly(
            "Total[amount=5, changes=1]",
            "only Total[amount=5, changes=1]",
            "Total[amount=2, changes=2]",
            "only Total[amount=2, changes=2]",
            "Total[amount=2, changes=2]",
            "Total[amount=6, changes=3]",
            "failed",
            "Total[amount=0, changes=4]");
    assertThat(LOG).containsSubsequence("ended blocker", "ran take", "ran top up", "ended take");
  }

  @Test
  void generatedHistoriesAreLinearizable() {
    cluster.delay(Duration.ofMillis(10));
    Queue<Operation<Integer, String>> history = new ConcurrentLinkedQueue<>();
    inParallel(
        12,
        client -> {
          Random random = new Random(client);
          for (int i = 0; i < 40; i++) {
            int amount = random.nextInt(30) == 0 ? POISON : random.nextInt(12) - 7;
            long called = System.nanoTime();
            String result = done(add(1 + client % 3, "mixed", client + "-" + i, amount));
            history.add(new Operation<>(amount, result, called, System.nanoTime()));
          }
        });
    Linearizability.check(new Total(0, 0), TurnsTest::step, history);
    long applied =
        history.stream().filter(it -> it.input() != 0 && it.output().startsWith("Total")).count();
    Total last = done(stock(2, "mixed").get(ReadLevel.linearizable(), Waits.LIMIT)).state();
    assertThat(last.changes()).isEqualTo(applied).isPositive();
  }

  private static Step<Total, String> step(Total total, int amount) {
    if (amount == POISON || amount == 0) {
      return new Step<>(total, amount == 0 ? total.toString() : "failed", true);
    } else if (total.amount() + amount < 0) {
      return new Step<>(total, "only " + total, true);
    }
    Total next = new Total(total.amount() + amount, total.changes() + 1);
    return new Step<>(next, next.toString());
  }

  @Test
  void distantNodesTakeTurns() {
    cluster.delay(ROUND_TRIP);
    int commands = 360;
    AtomicInteger sent = new AtomicInteger();
    AtomicIntegerArray wins = new AtomicIntegerArray(3);
    inParallel(
        12,
        client -> {
          for (int i = sent.getAndIncrement(); i < commands; i = sent.getAndIncrement()) {
            done(stock(1 + client % 3, "busy").run(new Add("busy " + i, 1), PATIENT));
            wins.incrementAndGet(client % 3);
          }
        });
    for (int node = 0; node < 3; node++) {
      assertThat(wins.get(node)).as("the wins %s", wins).isGreaterThan(commands / 6);
    }
  }
}
