package seats;

import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.ReplicatedEntity;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A hall whose seats can be booked on any node. A node checks availability against its local state
 * only. If two nodes book the same seat concurrently, the first booking in the total order wins,
 * and every node discards the other and records the reason.
 *
 * <p>A booking is therefore guaranteed only once its event is final. Until then it is tentative and
 * can be discarded, as in any system that accepts bookings during a network partition.
 */
public final class Hall extends ReplicatedEntity<SeatEvent, SeatEvent, Hall.State> {
  /**
   * The current bookings.
   *
   * @param seats the person who holds each seat, keyed by seat
   */
  public record State(SortedMap<String, String> seats) {
    /** Copies the map, because states must be immutable. */
    public State {
      seats = new TreeMap<>(seats);
    }
  }

  @Override
  public State emptyState() {
    return new State(new TreeMap<>());
  }

  /** Validates the command against the local state only. */
  @Override
  public Effect<SeatEvent> onCommand(State state, SeatEvent command) {
    String holder = state.seats().get(command.seat());
    boolean isOwn = command.person().equals(holder);
    if (command instanceof SeatEvent.Booked) {
      if (isOwn) {
        return Effect.none();
      }
      return holder == null
          ? Effect.persist(command)
          : Effect.refuse("seat " + command.seat() + " is taken");
    }
    return isOwn
        ? Effect.persist(command)
        : Effect.refuse(command.person() + " does not hold seat " + command.seat());
  }

  /**
   * Applies an event. This method must be pure: it must return the same result on every node, and
   * it runs again when an event arrives late.
   */
  @Override
  public State onEvent(State state, SeatEvent event, EventContext context) {
    SortedMap<String, String> seats = new TreeMap<>(state.seats());
    if (event instanceof SeatEvent.Booked) {
      seats.put(event.seat(), event.person());
    } else {
      seats.remove(event.seat(), event.person());
    }
    return new State(seats);
  }

  /** Declares concurrent bookings of the same seat as conflicts. A release never conflicts. */
  @Override
  public ConflictResolver<State, SeatEvent> conflicts() {
    return Resolvers.among(SeatEvent.Booked.class, Resolvers.firstWriterWins(SeatEvent::seat));
  }
}
