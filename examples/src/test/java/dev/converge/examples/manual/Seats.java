package dev.converge.examples.manual;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

final class Seats extends ReplicatedEntity<Seats.Action, Seats.Action, Seats.State> {
  sealed interface Action {}

  record Hold(String seat, Instant until) implements Action {}

  record Expire(String seat, Instant until) implements Action {}

  record State(Map<String, Instant> holds) {}

  static final EntityType<Action, Action, State> TYPE =
      EntityType.of("seats", Seats::new)
          .withStates()
          .timerPerItem("expire", State::holds, Expire::new)
          .internal(Expire.class);

  @Override
  public State emptyState() {
    return new State(Map.of());
  }

  @Override
  public Effect<Action> onCommand(State state, Action command) {
    return Effect.persist(command);
  }

  @Override
  public State onEvent(State state, Action event, EventContext context) {
    Map<String, Instant> holds = new TreeMap<>(state.holds());
    if (event instanceof Hold hold) {
      holds.put(hold.seat(), hold.until());
    } else if (event instanceof Expire expire) {
      // Another node may have extended the hold at the same time.
      holds.remove(expire.seat(), expire.until());
    }
    return new State(holds);
  }
}
