package dev.converge.examples.ported;

import dev.converge.pekko.Effect;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.ReplicationContext;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/**
 * The log and instance fields, under a supervisor that resumes and restarts; a stop and its
 * signals.
 */
public final class Likes
    extends ReplicatedEventSourcedBehavior<Likes.Command, Likes.Liked, Integer> {
  public static final String TYPE = "Likes";

  interface Command {}

  record Like() implements Command {}

  record Stumble() implements Command {}

  record Crash() implements Command {}

  record Leave() implements Command {}

  record Liked(int count) {}

  private final ActorContext<Command> context;
  private final ActorRef<String> out;
  private int sinceStart;

  static Behavior<Command> create(Stage.Site site, ActorRef<String> out) {
    Behavior<Command> plain =
        Behaviors.setup(
            context -> site.replicated(TYPE, "photo", it -> new Likes(context, it, out)));
    return Behaviors.supervise(
            Behaviors.supervise(plain)
                .onFailure(ArithmeticException.class, SupervisorStrategy.resume()))
        .onFailure(IllegalStateException.class, SupervisorStrategy.restart());
  }

  private Likes(
      ActorContext<Command> context, ReplicationContext replication, ActorRef<String> out) {
    super(replication);
    this.context = context;
    this.out = out;
    context.getLog().debug("created {}", replication.entityId());
  }

  @Override
  public Integer emptyState() {
    return 0;
  }

  @Override
  public SignalHandler<Integer> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.class, (likes, signal) -> out.tell("recovered " + likes))
        .onSignal(PreRestart.instance(), likes -> out.tell("restarting " + likes))
        .onSignal(PostStop.class, (likes, signal) -> out.tell("stopped " + likes))
        .build();
  }

  @Override
  public CommandHandler<Command, Liked, Integer> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(
            Like.class,
            () ->
                Effect()
                    .persist(new Liked(1))
                    .thenRun(likes -> {
                      context.getLog().debug("liked");
                      out.tell(++sinceStart + " of " + likes);
                    }))
        .onCommand(
            Stumble.class,
            () -> {
              throw new ArithmeticException("expected");
            })
        .onCommand(
            Crash.class,
            () -> {
              throw new IllegalStateException("expected");
            })
        .onCommand(Leave.class, () -> Effect().none().thenStop().thenRun(() -> out.tell("bye")))
        .build();
  }

  @Override
  public EventHandler<Integer, Liked> eventHandler() {
    return newEventHandlerBuilder().forAnyState().onAnyEvent((likes, it) -> likes + it.count());
  }

  public static void run(Stage stage) {
    var likes = stage.spawn(0, site -> create(site, stage.out()));
    stage.receive(1);
    stage.ask(likes, new Like());
    likes.tell(new Stumble());
    stage.ask(likes, new Like());
    likes.tell(new Crash());
    likes.tell(new Like());
    stage.receive(3);
    likes.tell(new Leave());
    likes.tell(new Like());
    stage.receive(2);
    stage.awaitStop(likes);
    var unused = stage.spawn(0, site -> create(site, stage.out()));
    stage.receive(1);
  }
}
