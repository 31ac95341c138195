package depot;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.DerivedType;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An entity type with a timer per item. A due time stays set after its timer has fired, so only
 * what a node has stored keeps a seat from expiring twice.
 */
public final class Seats extends ReplicatedEntity<Seats.Action, Seats.Action, Seats.State> {
  public static final EntityType<Action, Action, State> TYPE =
      EntityType.of("seats", Seats::new)
          .withStates()
          .timerPerItem("expire", State::holds, (seat, due) -> new Expire(seat))
          .internal(Expire.class);

  public sealed interface Action {}

  public record Hold(String seat, Instant until) implements Action {}

  public record Expire(String seat) implements Action {}

  public record State(Map<String, Instant> holds, List<String> expired) {}

  /** The plugin. */
  public static final class Type extends DerivedType<Action, Action, State> {
    public Type() {
      super(TYPE);
    }
  }

  /** The fixtures get older each day, and firings and batches must stay deduplicated. */
  @Override
  public long rememberRequestsMillis() {
    return Duration.ofDays(36_500).toMillis();
  }

  @Override
  public State emptyState() {
    return new State(Map.of(), List.of());
  }

  @Override
  public Effect<Action> onCommand(State seats, Action command) {
    return Effect.persist(command);
  }

  @Override
  public State onEvent(State seats, Action event, EventContext context) {
    Map<String, Instant> holds = new TreeMap<>(seats.holds());
    List<String> expired = new ArrayList<>(seats.expired());
    if (event instanceof Hold hold) {
      holds.put(hold.seat(), hold.until());
    } else if (event instanceof Expire expire) {
      expired.add(expire.seat());
    }
    return new State(holds, expired);
  }
}
