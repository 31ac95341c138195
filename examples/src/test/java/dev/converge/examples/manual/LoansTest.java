package dev.converge.examples.manual;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.schedule.Times;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReactionContext;
import dev.converge.pekko.ReactionTestKit;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.batch.Batch;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The steps of {@code docs/hooks.md} and the schedule of {@code docs/timers.md}. */
class LoansTest {
  sealed interface Action {}

  record Lend(String member, Instant due) implements Action {}

  record Return() implements Action {}

  record Settle(int fee) implements Action {}

  record Loan(String member, Optional<Instant> due, int fee) {}

  record Charge(int fee) {}

  static final class Loans extends ReplicatedEntity<Action, Action, Loan> {
    @Override
    public Loan emptyState() {
      return new Loan("", Optional.empty(), 0);
    }

    @Override
    public Effect<Action> onCommand(Loan loan, Action command) {
      return Effect.persist(command);
    }

    @Override
    public Loan onEvent(Loan loan, Action event, EventContext context) {
      return switch (event) {
        case Lend(String member, Instant due) -> new Loan(member, Optional.of(due), 0);
        case Return _ -> new Loan(loan.member(), Optional.empty(), loan.fee());
        case Settle(int fee) -> new Loan(loan.member(), loan.due(), fee);
      };
    }
  }

  static final class Account extends ReplicatedEntity<Charge, Charge, Integer> {
    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public Effect<Charge> onCommand(Integer spent, Charge charge) {
      return Effect.persist(charge);
    }

    @Override
    public Integer onEvent(Integer spent, Charge charge, EventContext context) {
      return spent + charge.fee();
    }
  }

  private static final EntityType<Action, Action, Loan> LOAN =
      EntityType.of("loan", Loans::new).withStates();
  private static final EntityType<Charge, Charge, Integer> ACCOUNT =
      EntityType.of("account", Account::new);

  private final BlockingQueue<String> mails = new LinkedBlockingQueue<>();

  private CompletionStage<?> send(String key, String text) {
    mails.add(text);
    return completedFuture(key);
  }

  private CompletionStage<?> settle(Return returned, ReactionContext<Loan> at) {
    String member = at.state().member();
    return at.get(ACCOUNT, member)
        .thenCompose(spent -> {
          int fee = spent >= 100 ? 5 : 10;
          Batch batch = new Batch();
          batch.add(LOAN, at.id(), new Settle(fee));
          batch.add(ACCOUNT, member, new Charge(fee));
          return at.run("settle", batch);
        });
  }

  @Test
  void aRetryThatComputesAnotherFeeHasNoEffect() {
    var type = LOAN.onFinal("settle", Return.class, this::settle);
    var loan = EntityTestKit.of(type, "a");
    var account = EntityTestKit.of(ACCOUNT, "a");
    account.at("a").run(new Charge(95));
    loan.at("a").run(new Lend("ada", loan.now()));
    loan.at("a").run(new Return());
    loan.makeFinal();

    var reactions = ReactionTestKit.create().add(type, "drill", loan).add(ACCOUNT, "ada", account);
    reactions.runDue();
    assertThat(reactions.forgetProgress().runDue()).isEqualTo(1);
    assertThat(account.at("a").state()).isEqualTo(105);
    assertThat(loan.at("a").state().fee()).isEqualTo(10);
  }

  @Test
  @Tag("integration")
  void eachOverdueLoanGetsOneReminder() throws InterruptedException {
    Schedule reminders =
        Schedule.forEach(
            "reminders",
            Times.daily(ZoneId.of("Europe/Oslo"), LocalTime.of(2, 30)),
            LOAN,
            time -> IndexQuery.by("by-due").below(time),
            (_, at) -> send(at.key(), at.state().member() + ", please return " + at.id()));

    AtomicLong ahead = new AtomicLong();
    try (var cluster =
        ClusterTestKit.builder(3)
            .settings("converge.indexes.loan.by-due = [due]")
            .configure(node -> node.host(LOAN).schedule(reminders))
            .configure(node -> node.clock(() -> System.currentTimeMillis() + ahead.get()))
            .start()) {
      Instant night = cluster.node(1).schedules().toCompletableFuture().join().getFirst().nextRun();
      lend(cluster.node(1), "drill", new Lend("ada", night.minusSeconds(60)));
      lend(cluster.node(2), "saw", new Lend("bob", night.plusSeconds(60)));

      ahead.set(night.toEpochMilli() - System.currentTimeMillis());
      assertThat(mails.poll(1, TimeUnit.MINUTES)).isEqualTo("ada, please return drill");
    }
    assertThat(mails).isEmpty();
  }

  private static void lend(ConvergeNode node, String tool, Lend lend) {
    node.entities().get(LOAN, tool).run(lend).toCompletableFuture().join();
  }
}
