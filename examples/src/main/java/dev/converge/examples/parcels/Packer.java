package dev.converge.examples.parcels;

import dev.converge.examples.JsonEvents;
import dev.converge.node.entity.CartEvent;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.FinalFeed.FeedEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/**
 * Packs a parcel for each cart that is checked out on any node. The actor consumes the feed of
 * final events, which are never revised, and persists its feed cursor together with the parcels.
 */
final class Packer extends EventSourcedBehavior<Packer.Command, Parcels, Parcels> {
  private static final int PAGE = 100;
  private static final int SNAPSHOT_EACH = 10;
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private static final JsonEvents<Parcels> JSON = new JsonEvents<>(Parcels.class);

  private final ActorContext<Command> context;
  private final FinalFeed feed;

  /** A message to the packer. */
  sealed interface Command {}

  /** Requests the packed parcels. */
  record Read(ActorRef<Parcels> replyTo) implements Command {}

  private enum Next implements Command {
    PAGE
  }

  /**
   * A page of the feed.
   *
   * @param moved completes when more events may be available
   */
  private record Got(FinalFeed.Page page, CompletionStage<Void> moved) implements Command {}

  private record Failed(Throwable error) implements Command {}

  private Packer(ActorContext<Command> context, FinalFeed feed) {
    super(PersistenceId.ofUniqueId("packer"));
    this.context = context;
    this.feed = feed;
  }

  static Behavior<Command> following(FinalFeed feed) {
    return Behaviors.setup(context -> new Packer(context, feed));
  }

  @Override
  public Parcels emptyState() {
    return Parcels.EMPTY;
  }

  @Override
  public SignalHandler<Parcels> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), parcels -> context.getSelf().tell(Next.PAGE))
        .build();
  }

  @Override
  public CommandHandler<Command, Parcels, Parcels> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Read.class, (parcels, read) -> Effect().none().thenRun(read.replyTo()::tell))
        .onCommand(Next.class, (parcels, next) -> Effect().none().thenRun(this::ask))
        .onCommand(Got.class, this::take)
        .onCommand(
            Failed.class,
            (parcels, failed) -> {
              context
                  .getLog()
                  .warn("cannot read the feed, retrying: {}", failed.error().toString());
              context.scheduleOnce(PAUSE, context.getSelf(), Next.PAGE);
              return Effect().none();
            })
        .build();
  }

  private void ask(Parcels parcels) {
    CompletionStage<Void> moved = feed.moved();
    context.pipeToSelf(
        feed.page(parcels.place(), PAGE),
        (page, error) -> error == null ? new Got(page, moved) : new Failed(error));
  }

  private Effect<Parcels, Parcels> take(Parcels parcels, Got got) {
    List<String> carts = new ArrayList<>();
    for (FeedEvent event : got.page().events()) {
      String cart = event.event().id();
      // Two nodes may have checked out the same cart concurrently.
      if (isCheckout(event.event()) && !parcels.carts().contains(cart) && !carts.contains(cart)) {
        carts.add(cart);
      }
    }
    Parcels more = new Parcels(got.page().next().text(), carts);
    return (more.cursor().equals(parcels.cursor()) ? Effect().none() : Effect().persist(more))
        .thenRun((Parcels after) -> {
          if (got.page().atEnd()) {
            context.pipeToSelf(got.moved(), (done, error) -> Next.PAGE);
          } else {
            ask(after);
          }
        });
  }

  private static boolean isCheckout(FinalEvent<?> event) {
    return event.type().equals("cart")
        && event.outcome().effect().filter(CartEvent.CheckedOut.class::isInstance).isPresent();
  }

  @Override
  public EventHandler<Parcels, Parcels> eventHandler() {
    return newEventHandlerBuilder().forAnyState().onAnyEvent(Parcels::with);
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(SNAPSHOT_EACH, 2).withDeleteEventsOnSnapshot();
  }

  @Override
  public EventAdapter<Parcels, String> eventAdapter() {
    return JSON;
  }

  @Override
  public SnapshotAdapter<Parcels> snapshotAdapter() {
    return new SnapshotAdapter<>() {
      @Override
      public Object toJournal(Parcels state) {
        return JSON.toJournal(state);
      }

      @Override
      public Parcels fromJournal(Object text) {
        return JSON.read((String) text);
      }
    };
  }
}
