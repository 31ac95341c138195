package dev.converge.examples.ported;

import dev.converge.pekko.Effect;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.ReplicationContext;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/** A future that is piped to the actor, a child that is asked and watched, and late replies. */
public final class Shipment
    extends ReplicatedEventSourcedBehavior<Shipment.Command, Shipment.Step, String> {
  public static final String TYPE = "Shipment";

  interface Command {}

  record Send(int grams, ActorRef<String> replyTo) implements Command {}

  private record Quoted(Integer price, Throwable failure) implements Command {}

  private record Labeled(String label) implements Command {}

  record Step(String text) {}

  private final ActorContext<Command> context;
  private final ActorRef<ActorRef<String>> labeler;
  private ActorRef<String> customer;

  static Behavior<Command> create(Stage.Site site) {
    return Behaviors.setup(context -> site.replicated(TYPE, "s1", it -> new Shipment(context, it)));
  }

  private Shipment(ActorContext<Command> context, ReplicationContext replication) {
    super(replication);
    this.context = context;
    this.labeler =
        context.spawnAnonymous(
            Behaviors.receiveMessage(replyTo -> {
              replyTo.tell("L-7");
              return Behaviors.same();
            }));
    context.watch(labeler);
  }

  @Override
  public String emptyState() {
    return "new";
  }

  @Override
  public SignalHandler<String> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(Terminated.class, (steps, signal) -> customer.tell("done: " + steps))
        .build();
  }

  @Override
  public CommandHandler<Command, Step, String> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(
            Send.class,
            send -> {
              customer = send.replyTo();
              context.pipeToSelf(
                  CompletableFuture.supplyAsync(() -> 1_000 / send.grams()), Quoted::new);
              return Effect().none();
            })
        .onCommand(
            Quoted.class,
            quote ->
                quote.failure() != null
                    ? Effect().reply(customer, "no quote")
                    : Effect()
                        .persist(new Step("costs " + quote.price()))
                        .thenRun(this::askForLabel))
        .onCommand(
            Labeled.class,
            it -> Effect().persist(new Step(it.label())).thenRun(() -> context.stop(labeler)))
        .build();
  }

  private void askForLabel() {
    context.ask(
        String.class,
        labeler,
        Duration.ofMinutes(1),
        replyTo -> replyTo,
        (label, failure) -> new Labeled(label));
  }

  @Override
  public EventHandler<String, Step> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onAnyEvent((steps, it) -> steps + ", " + it.text());
  }

  public static void run(Stage stage) {
    var shipment = stage.spawn(0, Shipment::create);
    stage.ask(shipment, new Send(0, stage.out()));
    stage.ask(shipment, new Send(250, stage.out()));
  }
}
