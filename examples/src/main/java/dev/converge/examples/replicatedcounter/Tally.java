package dev.converge.examples.replicatedcounter;

import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.Set;

/**
 * A resettable counter. Additions commute with each other but not with a reset, so the type needs a
 * conflict rule: additions that are concurrent with a reset are applied on top of it.
 */
final class Tally extends ReplicatedEntity<Tally.Event, Tally.Event, Long> {
  static final EntityType<Event, Event, Long> TYPE =
      EntityType.of("tally", Tally::new).withStates();

  /** A change to the counter, used as both the command and the event. */
  sealed interface Event {}

  record Added(long by) implements Event {}

  record Reset(long to) implements Event {}

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public Effect<Event> onCommand(Long state, Event command) {
    if (command instanceof Added added && added.by() <= 0) {
      return Effect.refuse("the amount must be positive, but was " + added.by());
    }
    return Effect.persist(command);
  }

  @Override
  public Long onEvent(Long state, Event event, EventContext context) {
    return event instanceof Added added ? state + added.by() : ((Reset) event).to();
  }

  @Override
  public ConflictResolver<Long, Event> conflicts() {
    return new ConflictResolver<>() {
      @Override
      public Set<String> conflictKeys(Event event) {
        return Set.of("total");
      }

      @Override
      public Decision<Event> decide(Conflict<Long, Event> conflict) {
        if (!(conflict.event().payload() instanceof Reset reset)) {
          return Decision.apply();
        }
        long unseen =
            conflict.rivals().stream()
                .flatMap(rival -> rival.effect().stream())
                .mapToLong(event -> event instanceof Added added ? added.by() : 0)
                .sum();
        return unseen == 0
            ? Decision.apply()
            : Decision.replace(
                new Reset(reset.to() + unseen), "preserves " + unseen + " added concurrently");
      }
    };
  }
}
