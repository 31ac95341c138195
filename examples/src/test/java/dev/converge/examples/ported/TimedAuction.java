package dev.converge.examples.ported;

import dev.converge.pekko.Effect;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.ReplicaId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.ReplicationContext;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/** Timers and a recovery signal: each replica closes bidding on its own clock. */
public final class TimedAuction
    extends ReplicatedEventSourcedBehavior<
        TimedAuction.Command, TimedAuction.Event, TimedAuction.Lot> {
  public static final String TYPE = "TimedAuction";

  interface Command {}

  record Offer(String bidder, int amount, ActorRef<String> replyTo) implements Command {}

  record LastCall() implements Command {}

  record Show(ActorRef<Lot> replyTo) implements Command {}

  private enum Hammer implements Command {
    INSTANCE
  }

  interface Event {}

  record Offered(String bidder, int amount) implements Event {}

  record Closed(ReplicaId at) implements Event {}

  record Lot(String leader, int amount, List<String> closedAt) {}

  private final TimerScheduler<Command> timers;

  static Behavior<Command> create(Stage.Site site) {
    return Behaviors.withTimers(
        timers -> site.replicated(TYPE, "vase", it -> new TimedAuction(timers, it)));
  }

  private TimedAuction(TimerScheduler<Command> timers, ReplicationContext replication) {
    super(replication);
    this.timers = timers;
  }

  @Override
  public Lot emptyState() {
    return new Lot("nobody", 0, List.of());
  }

  @Override
  public SignalHandler<Lot> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(
            RecoveryCompleted.instance(),
            lot -> timers.startSingleTimer(Hammer.INSTANCE, Duration.ofDays(1)))
        .build();
  }

  @Override
  public CommandHandler<Command, Event, Lot> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(
            Offer.class,
            offer ->
                timers.isTimerActive(Hammer.INSTANCE)
                    ? Effect()
                        .persist(new Offered(offer.bidder(), offer.amount()))
                        .thenReply(offer.replyTo(), lot -> lot.leader() + " leads")
                    : Effect().reply(offer.replyTo(), "too late"))
        .onCommand(
            LastCall.class,
            () ->
                Effect()
                    .none()
                    .thenRun(() -> timers.startSingleTimer(Hammer.INSTANCE, Duration.ofMillis(20))))
        .onCommand(
            Hammer.class, () -> Effect().persist(new Closed(getReplicationContext().replicaId())))
        .onCommand(Show.class, (lot, show) -> Effect().reply(show.replyTo(), lot))
        .build();
  }

  @Override
  public EventHandler<Lot, Event> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onEvent(
            Offered.class,
            (lot, it) ->
                it.amount() > lot.amount()
                    ? new Lot(it.bidder(), it.amount(), lot.closedAt())
                    : lot)
        .onEvent(
            Closed.class,
            (lot, it) ->
                new Lot(
                    lot.leader(),
                    lot.amount(),
                    Stream.concat(lot.closedAt().stream(), Stream.of(it.at().id()))
                        .sorted()
                        .toList()))
        .build();
  }

  public static void run(Stage stage) {
    var a = stage.spawn(0, TimedAuction::create);
    var b = stage.spawn(1, TimedAuction::create);
    stage.partitioned(() -> {
      stage.ask(a, new Offer("ada", 20, stage.out()));
      stage.ask(b, new Offer("bob", 10, stage.out()));
    });
    a.tell(new LastCall());
    b.tell(new LastCall());
    stage.awaitReply(
        b, new Show(stage.out()), "Lot[leader=ada, amount=20, closedAt=[node-1, node-2]]");
    stage.ask(b, new Offer("bob", 30, stage.out()));
  }
}
