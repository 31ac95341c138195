package dev.converge.benchmarks;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.time.Instant;
import java.util.Optional;

/** The entity of {@link TimerReport}. It counts every firing, so that a second effect shows. */
final class TimedAlarm
    extends ReplicatedEntity<TimedAlarm.Change, TimedAlarm.Change, TimedAlarm.State> {
  static final EntityType<Change, Change, State> TYPE =
      EntityType.<Change, Change, State>of("alarm", TimedAlarm::new)
          .withStates()
          .timer("ring", State::ringsAt, new Ring());

  sealed interface Change {}

  record Arm(long at) implements Change {}

  record Ring() implements Change {}

  /** The due time and the timestamp of the firing, in milliseconds. */
  record State(long at, int rings, long rangAt) {
    Optional<Instant> ringsAt() {
      return at == 0 || rings > 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(at));
    }
  }

  @Override
  public State emptyState() {
    return new State(0, 0, 0);
  }

  @Override
  public Effect<Change> onCommand(State state, Change command) {
    return Effect.persist(command);
  }

  @Override
  public State onEvent(State state, Change event, EventContext context) {
    return event instanceof Arm arm
        ? new State(arm.at(), state.rings(), state.rangAt())
        : new State(state.at(), state.rings() + 1, context.time().millis());
  }
}
