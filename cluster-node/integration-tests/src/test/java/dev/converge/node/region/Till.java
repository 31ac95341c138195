package dev.converge.node.region;

import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.Effect;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.util.List;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;

/** An entity whose commands have a {@code replyTo}. */
final class Till extends ReplicatedEventSourcedBehavior<Till.Command, Till.Paid, Long> {
  static final EntityType<Command, Paid, Long> TYPE =
      ReplicatedEventSourcing.entityType("till", Till::new);

  sealed interface Command {}

  record Pay(long amount, ActorRef<StatusReply<Receipt>> replyTo) implements Command {}

  record Count(ActorRef<Done> started, ActorRef<List<Long>> replyTo) implements Command {}

  record Rob(ActorRef<Done> replyTo) implements Command {}

  record Paid(long amount) {}

  record Receipt(long total) {}

  private Till(PersistenceId id) {
    super(id);
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<Command, Paid, Long> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(
            Pay.class,
            pay ->
                pay.amount() <= 0
                    ? Effect().reply(pay.replyTo(), StatusReply.error("not positive"))
                    : Effect()
                        .persist(new Paid(pay.amount()))
                        .thenReply(pay.replyTo(), total -> StatusReply.success(new Receipt(total))))
        .onCommand(
            Count.class,
            count ->
                Effect()
                    .none()
                    .thenRun(() -> count.started().tell(Done.getInstance()))
                    .thenReply(count.replyTo(), total -> List.of(total)))
        .onCommand(Rob.class, () -> Effect().refuse("no"))
        .build();
  }

  @Override
  public EventHandler<Long, Paid> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onAnyEvent((total, paid) -> total + paid.amount());
  }
}
