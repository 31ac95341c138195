package room;

import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A room that can be booked by the hour on any node. */
public final class Room
    extends ReplicatedEntity<Room.Booked, Room.Booked, Map<String, Room.Booked>> {
  /** A booking, used as both the command and the event. */
  public record Booked(String hour, String name, int people) {}

  public static final EntityType<Booked, Booked, Map<String, Booked>> TYPE =
      EntityType.of("room", Room::new).withStates();

  @Override
  public Map<String, Booked> emptyState() {
    return Map.of();
  }

  /** Validates the booking against the local state only. */
  @Override
  public Effect<Booked> onCommand(Map<String, Booked> hours, Booked wanted) {
    Booked present = hours.get(wanted.hour());
    return present == null || present.people() < wanted.people()
        ? Effect.persist(wanted)
        : Effect.refuse(present.name() + " has " + wanted.hour());
  }

  @Override
  public Map<String, Booked> onEvent(
      Map<String, Booked> hours, Booked event, EventContext context) {
    Map<String, Booked> next = new TreeMap<>(hours);
    next.put(event.hour(), event);
    return next;
  }

  /** If two groups book the same hour concurrently, the larger group wins. */
  @Override
  public ConflictResolver<Map<String, Booked>, Booked> conflicts() {
    return Resolvers.custom(
        booked -> Set.of(booked.hour()),
        conflict ->
            conflict.rivals().stream()
                    .flatMap(rival -> rival.effect().stream())
                    .anyMatch(rival -> rival.people() >= conflict.event().payload().people())
                ? Decision.discard("a larger group has this hour")
                : Decision.apply());
  }
}
