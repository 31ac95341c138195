package tally;

import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.Effect;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.ReplicationContext;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;

/**
 * A resettable counter, as a replicated event-sourced actor. Additions commute with each other but
 * not with a reset, so the type needs a conflict rule: additions that are concurrent with a reset
 * are applied on top of it.
 */
final class Tally extends ReplicatedEventSourcedBehavior<Tally.Command, Tally.Event, Long> {
  static final EntityType<Command, Event, Long> TYPE =
      ReplicatedEventSourcing.actorType("tally", Tally::new).withStates();

  /** A command, whose reply is the value on the node that has handled it. */
  sealed interface Command {}

  record Add(long by, ActorRef<StatusReply<Long>> replyTo) implements Command {}

  record ResetTo(long to, ActorRef<Long> replyTo) implements Command {}

  record GetValue(ActorRef<Long> replyTo) implements Command {}

  sealed interface Event {}

  record Added(long by) implements Event {}

  record Reset(long to) implements Event {}

  private Tally(ReplicationContext replication) {
    super(replication);
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<Command, Event, Long> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Add.class, this::onAdd)
        .onCommand(
            ResetTo.class,
            reset ->
                Effect().persist(new Reset(reset.to())).thenReply(reset.replyTo(), value -> value))
        .onCommand(GetValue.class, (value, get) -> Effect().reply(get.replyTo(), value))
        .build();
  }

  private Effect<Event, Long> onAdd(Add add) {
    if (add.by() <= 0) {
      return Effect()
          .reply(
              add.replyTo(), StatusReply.error("the amount must be positive, but was " + add.by()));
    }
    return Effect().persist(new Added(add.by())).thenReply(add.replyTo(), StatusReply::success);
  }

  @Override
  public EventHandler<Long, Event> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onEvent(Added.class, (value, added) -> value + added.by())
        .onEvent(Reset.class, reset -> reset.to())
        .build();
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
