package dev.converge.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.converge.engine.fold.EventContext;
import dev.converge.engine.internal.replica.TimerItem;
import dev.converge.engine.testkit.ReplicatedEntityTestKit;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TimerTestKitTest {
  private static final long MINUTE = 60_000;

  sealed interface Change {}

  /** Sets the next tick, or cancels it with 0. A period of 0 keeps the time; -1 rejects ticks. */
  record Schedule(long at, long period) implements Change {}

  record Tick() implements Change {}

  record Ticks(long at, long period, int count, long lastMillis) {
    Optional<Instant> next() {
      return at == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(at));
    }
  }

  static final class Metronome extends ReplicatedEntity<Change, Change, Ticks> {
    private final AtomicInteger attempts;
    private final long window;

    Metronome(AtomicInteger attempts, long window) {
      this.attempts = attempts;
      this.window = window;
    }

    @Override
    public Ticks emptyState() {
      return new Ticks(0, 0, 0, 0);
    }

    @Override
    public Effect<Change> onCommand(Ticks state, Change command) {
      if (command instanceof Tick) {
        attempts.incrementAndGet();
        if (state.period() < 0) {
          return Effect.refuse("stopped");
        }
      }
      return Effect.persist(command);
    }

    @Override
    public Ticks onEvent(Ticks state, Change event, EventContext context) {
      if (event instanceof Schedule next) {
        return new Ticks(next.at(), next.period(), state.count(), state.lastMillis());
      }
      return new Ticks(
          state.at() + state.period(), state.period(), state.count() + 1, context.time().millis());
    }

    @Override
    public long rememberRequestsMillis() {
      return window;
    }
  }

  private final AtomicInteger attempts = new AtomicInteger();
  private final EntityType<Change, Change, Ticks> type =
      plain(60 * MINUTE).timer("tick", Ticks::next, new Tick());
  private final ReplicatedEntityTestKit<Ticks, Change, Change> kit =
      EntityTestKit.of(type, "a", "b");

  private EntityType<Change, Change, Ticks> plain(long window) {
    return EntityType.<Change, Change, Ticks>of("metronome", () -> new Metronome(attempts, window));
  }

  @Test
  void advanceFiresEachDueTimeInOrderAndAtItsTime() {
    kit.at("a").run(new Schedule(MINUTE, MINUTE));
    Instant start = kit.now();

    kit.advance(Duration.ofSeconds(30));
    assertThat(kit.at("a").state().count()).isZero();

    kit.advance(Duration.ofMinutes(3));
    assertThat(kit.at("a").state().count()).isEqualTo(3);
    assertThat(kit.at("a").state().lastMillis()).isBetween(3 * MINUTE, 3 * MINUTE + 10);
    assertThat(kit.now()).isEqualTo(start.plusSeconds(210));
    assertThat(kit.at("b").history()).isEmpty();
  }

  @Test
  void firingsOnTwoReplicasAreDeduplicatedUnderTheRequestIdThatNodesUse() {
    kit.at("a").run(new Schedule(MINUTE, 10 * MINUTE));
    kit.deliverAll().advance(Duration.ofMinutes(2)).deliverAll().assertConverged();

    assertThat(kit.at("b").state().count()).isEqualTo(1);
    assertThat(kit.at("b").history()).hasSize(3);
    assertThat(kit.at("b").history().get(2).event().originId())
        .isEqualTo(new TimerItem<>("tick", "", Instant.ofEpochMilli(MINUTE)).request(1))
        .hasToString("timer/tick/1970-01-01T00:01:00Z");
  }

  @Test
  void aReplicaThatHasTheCancellationDoesNotFire() {
    kit.at("a").run(new Schedule(MINUTE, 10 * MINUTE));
    kit.deliverAll().at("a").run(new Schedule(0, 0));
    kit.advance(Duration.ofMinutes(2));

    assertThat(kit.at("a").state().count()).isZero();
    assertThat(kit.at("b").state().count()).isEqualTo(1);
  }

  @Test
  void aFastClockFiresEarly() {
    kit.at("a").run(new Schedule(2 * MINUTE, 10 * MINUTE));
    kit.deliverAll().at("b").clockAhead(MINUTE);
    kit.advance(Duration.ofMinutes(1));

    assertThat(kit.at("a").state().count()).isZero();
    assertThat(kit.at("b").state().count()).isEqualTo(1);
  }

  @Test
  void aRejectedCommandIsTriedAgainOnlyWhenTheEntityChanges() {
    kit.at("a").run(new Schedule(MINUTE, -1));
    kit.advance(Duration.ofMinutes(2)).advance(Duration.ofMinutes(2));
    assertThat(attempts.get()).isEqualTo(1);

    kit.at("a").run(new Schedule(MINUTE, 10 * MINUTE));
    kit.advance(Duration.ZERO);
    assertThat(kit.at("a").state().count()).isEqualTo(1);
  }

  @Test
  void aCommandThatKeepsTheDueTimeTakesEffectOnce() {
    kit.at("a").run(new Schedule(MINUTE, 0));
    kit.advance(Duration.ofDays(1)).advance(Duration.ofDays(1));
    assertThat(kit.at("a").state().count()).isEqualTo(1);
  }

  @Test
  void aCommandThatKeepsTheDueTimeIsNotRepeatedForOtherEvents() {
    kit.at("a").run(new Schedule(MINUTE, 0));
    kit.advance(Duration.ofMinutes(2)).at("a").run(new Schedule(MINUTE, 0));
    kit.advance(Duration.ofMinutes(2));
    assertThat(kit.at("a").state().count()).isEqualTo(1);
  }

  @Test
  void aDueTimeThatIsSetAgainFiresAgainAndOnceOnBothReplicas() {
    kit.at("a").run(new Schedule(MINUTE, 10 * MINUTE));
    kit.deliverAll().advance(Duration.ofMinutes(2)).deliverAll();
    kit.at("b").run(new Schedule(MINUTE, 10 * MINUTE));
    kit.deliverAll().advance(Duration.ZERO).deliverAll().assertConverged();

    assertThat(kit.at("a").state().count()).isEqualTo(2);
    assertThat(kit.at("a").history().get(5).event().originId())
        .hasToString("timer/tick/1970-01-01T00:01:00Z/2");
  }

  @Test
  void timersThatSetEachOtherDoNotLoop() {
    Optional<Instant> first = Optional.of(Instant.ofEpochMilli(MINUTE));
    ReplicatedEntityTestKit<Ticks, Change, Change> toggle =
        EntityTestKit.of(
            plain(60 * MINUTE)
                .timer("on", it -> it.count() % 2 == 0 ? first : Optional.empty(), new Tick())
                .timer("off", it -> it.count() % 2 == 1 ? first : Optional.empty(), new Tick()),
            "a");
    toggle.at("a").run(new Schedule(0, 0));
    toggle.advance(Duration.ofMinutes(2)).at("a").run(new Schedule(0, 0));
    toggle.advance(Duration.ofMinutes(2));
    assertThat(toggle.at("a").state().count()).isEqualTo(2);
  }

  @Test
  void timersSurviveTheOtherOptionsOfAType() {
    assertThat(
            type.withStates()
                .revision(2)
                .withDeleteEventsOnSnapshot()
                .withEscalation()
                .options()
                .timers())
        .isEqualTo(type.options().timers())
        .hasSize(1);
  }

  @Test
  void invalidDeclarationsAreRejectedWithTheirCause() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> type.timer("tick", Ticks::next, new Tick()))
        .withMessageContaining("two timers named 'tick'");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> type.timer("a/b", Ticks::next, new Tick()))
        .withMessageContaining("timer name");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> plain(1_000).timer("tick", Ticks::next, new Tick()))
        .withMessageContaining("rememberRequestsMillis");
  }
}
