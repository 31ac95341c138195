package dev.converge.examples.replicatedcounter;

import dev.converge.examples.replicatedcounter.Tally.Add;
import dev.converge.examples.replicatedcounter.Tally.Added;
import dev.converge.examples.replicatedcounter.Tally.Command;
import dev.converge.examples.replicatedcounter.Tally.Event;
import dev.converge.examples.replicatedcounter.Tally.GetValue;
import dev.converge.examples.replicatedcounter.Tally.Reset;
import dev.converge.examples.replicatedcounter.Tally.ResetTo;
import java.util.Map;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.persistence.typed.ReplicaId;
import org.apache.pekko.persistence.typed.ReplicationId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcing;
import org.apache.pekko.persistence.typed.javadsl.ReplicationContext;

/**
 * {@link Tally} on Pekko's own Replicated Event Sourcing. The handlers are the same, but Pekko has
 * no conflict resolver, and each replica applies events in the order of their arrival.
 */
final class StockTally extends ReplicatedEventSourcedBehavior<Command, Event, Long> {
  /** Creates one replica, which follows the others through their read journals. */
  static Behavior<Command> create(ReplicationId id, Map<ReplicaId, String> readJournals) {
    return ReplicatedEventSourcing.perReplicaJournalConfig(id, readJournals, StockTally::new);
  }

  private StockTally(ReplicationContext replication) {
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
}
