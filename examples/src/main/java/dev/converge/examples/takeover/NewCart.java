package dev.converge.examples.takeover;

import dev.converge.examples.takeover.OldCart.Event;
import dev.converge.examples.takeover.OldCart.Take;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.util.Collections;
import java.util.SortedMap;

/** The {@link OldCart} as a replicated entity, with the same commands, events and state. */
final class NewCart
    extends ReplicatedEventSourcedBehavior<Take, Event, SortedMap<String, Integer>> {
  static final EntityType<Take, Event, SortedMap<String, Integer>> TYPE =
      ReplicatedEventSourcing.entityType("basket", NewCart::new);

  private NewCart(PersistenceId id) {
    super(id);
  }

  @Override
  public SortedMap<String, Integer> emptyState() {
    return Collections.emptySortedMap();
  }

  @Override
  public CommandHandler<Take, Event, SortedMap<String, Integer>> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onAnyCommand(
            (items, take) -> Effect().persist(take.event()).thenRun(take.replyTo()::tell));
  }

  @Override
  public EventHandler<SortedMap<String, Integer>, Event> eventHandler() {
    return newEventHandlerBuilder().forAnyState().onAnyEvent(OldCart::after);
  }
}
