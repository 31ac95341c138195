package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.math.BigInteger;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** The successive versions of an application: its ledger type and its resolver for offers. */
@SuppressWarnings("SameNameButDifferent") // stored events name their records, in every version
final class Ledgers {
  static final int WITH_TIPS = 1;
  static final int WITH_REFUNDS = 2;
  static final int WITH_FIXED_POINTS = 3;
  static final int WITH_REVIEWED_OFFERS = 4;
  static final int WITH_CASH_TIPS = 4;
  static final int NEWEST = WITH_REVIEWED_OFFERS;

  private Ledgers() {}

  /** An event with a number that is unique in the history. */
  interface Referenced {
    int reference();
  }

  /** Returns a version whose hook is called with the ledger's id and the event's reference. */
  static Deployment deployment(int version, BiFunction<String, Integer, CompletionStage<?>> hook) {
    EntityType<?, ? extends Referenced, ?> type =
        switch (version) {
          case 0 -> EntityType.of("ledger", V0::new).withStates().withDeleteEventsOnSnapshot();
          case WITH_TIPS ->
              EntityType.of("ledger", V1::new).withStates().withDeleteEventsOnSnapshot();
          case WITH_REFUNDS ->
              EntityType.of("ledger", V2::new).withStates().withDeleteEventsOnSnapshot();
          case WITH_FIXED_POINTS -> withFixedPoints(EntityType.of("ledger", V3::new));
          default -> withFixedPoints(EntityType.of("ledger", V4::new));
        };
    return new Deployment(
        version >= WITH_REVIEWED_OFFERS ? Resolver.MANUAL : Resolver.FIELD_MERGE,
        node ->
            node.serve(
                type.withFinalHook(event ->
                    hook.apply(event.id(), event.outcome().event().payload().reference()))));
  }

  private static <C, E, S> EntityType<C, E, S> withFixedPoints(EntityType<C, E, S> type) {
    return type.withStates()
        .withDeleteEventsOnSnapshot()
        .revision(2)
        .migrateState(1, state -> state.put("points", state.path("points").asLong() / 2));
  }

  /** Returns what a version makes of a whole history with these sums. */
  static JsonNode expected(int version, long cents, long cardTips, long cashTips) {
    long tips = cardTips + (version >= WITH_CASH_TIPS ? cashTips : 0);
    long points = version >= WITH_FIXED_POINTS ? cents : 2 * cents;
    return version >= WITH_TIPS
        ? json("{'cents':%s,'points':%s,'tips':%s}", cents, points, tips)
        : json("{'cents':%s,'points':%s}", cents, points);
  }

  /** The first version, which gives twice as many points as it should. */
  static final class V0 extends ReplicatedEntity<V0.Entry, V0.Entry, V0.Balance> {
    sealed interface Entry extends Referenced {}

    record Post(int reference, long cents) implements Entry {}

    /** Mutable, without {@code equals}, and shared as the empty state. */
    static final class Balance {
      static final Balance EMPTY = new Balance();

      public long cents;
      public long points;
    }

    @Override
    public Balance emptyState() {
      return Balance.EMPTY;
    }

    @Override
    public Effect<Entry> onCommand(Balance state, Entry command) {
      return Effect.persist(command);
    }

    @Override
    public Balance onEvent(Balance state, Entry event, EventContext context) {
      long cents = ((Post) event).cents();
      state.cents += cents;
      state.points += 2 * cents;
      return state;
    }
  }

  /** The state and an event each gain a component. */
  static final class V1 extends ReplicatedEntity<V1.Entry, V1.Entry, V1.Balance> {
    sealed interface Entry extends Referenced {}

    record Post(int reference, long cents, Optional<Long> tip) implements Entry {}

    record Balance(long cents, long points, BigInteger tips) {}

    @Override
    public Balance emptyState() {
      return new Balance(0, 0, BigInteger.ZERO);
    }

    @Override
    public Effect<Entry> onCommand(Balance state, Entry command) {
      return Effect.persist(command);
    }

    @Override
    public Balance onEvent(Balance state, Entry event, EventContext context) {
      Post post = (Post) event;
      return new Balance(
          state.cents() + post.cents(),
          state.points() + 2 * post.cents(),
          state.tips().add(BigInteger.valueOf(post.tip().orElse(0L))));
    }
  }

  /** There is a new kind of event. */
  static final class V2 extends ReplicatedEntity<V2.Entry, V2.Entry, V2.Balance> {
    sealed interface Entry extends Referenced {}

    record Post(int reference, long cents, Optional<Long> tip) implements Entry {}

    record Refund(int reference, long cents) implements Entry {}

    /** Cannot be copied, so nodes and devices rebuild each earlier state. */
    static final class Balance {
      public long cents;
      public long points;
      public BigInteger tips = BigInteger.ZERO;
      final transient LongSummaryStatistics scratch = new LongSummaryStatistics();
    }

    @Override
    public Balance emptyState() {
      return new Balance();
    }

    @Override
    public Effect<Entry> onCommand(Balance state, Entry command) {
      return Effect.persist(command);
    }

    @Override
    public Balance onEvent(Balance state, Entry event, EventContext context) {
      long cents = event instanceof Post post ? post.cents() : -((Refund) event).cents();
      long tip = event instanceof Post post ? post.tip().orElse(0L) : 0;
      state.scratch.accept(cents);
      state.cents += cents;
      state.points += 2 * cents;
      state.tips = state.tips.add(BigInteger.valueOf(tip));
      return state;
    }
  }

  /** The handler is corrected. */
  static final class V3 extends ReplicatedEntity<V3.Entry, V3.Entry, V3.Balance> {
    sealed interface Entry extends Referenced {}

    record Post(int reference, long cents, Optional<Long> tip) implements Entry {}

    record Refund(int reference, long cents) implements Entry {}

    record Balance(long cents, long points, BigInteger tips) {}

    @Override
    public Balance emptyState() {
      return new Balance(0, 0, BigInteger.ZERO);
    }

    @Override
    public Effect<Entry> onCommand(Balance state, Entry command) {
      return Effect.persist(command);
    }

    @Override
    public Balance onEvent(Balance state, Entry event, EventContext context) {
      long cents = event instanceof Post post ? post.cents() : -((Refund) event).cents();
      long tip = event instanceof Post post ? post.tip().orElse(0L) : 0;
      return new Balance(
          state.cents() + cents, state.points() + cents, state.tips().add(BigInteger.valueOf(tip)));
    }
  }

  /** An event gains a component and the state does not, so older checkpoints stay readable. */
  static final class V4 extends ReplicatedEntity<V4.Entry, V4.Entry, V4.Balance> {
    sealed interface Entry extends Referenced {}

    record Post(int reference, long cents, Optional<Long> tip, Optional<Long> cashTip)
        implements Entry {}

    record Refund(int reference, long cents) implements Entry {}

    record Balance(long cents, long points, BigInteger tips) {}

    @Override
    public Balance emptyState() {
      return new Balance(0, 0, BigInteger.ZERO);
    }

    @Override
    public Effect<Entry> onCommand(Balance state, Entry command) {
      return Effect.persist(command);
    }

    @Override
    public Balance onEvent(Balance state, Entry event, EventContext context) {
      long cents = event instanceof Post post ? post.cents() : -((Refund) event).cents();
      long tip = event instanceof Post post ? post.tip().orElse(0L) + post.cashTip().orElse(0L) : 0;
      return new Balance(
          state.cents() + cents, state.points() + cents, state.tips().add(BigInteger.valueOf(tip)));
    }
  }
}
