package dev.converge.examples.ported;

import dev.converge.pekko.Effect;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/** The stash: jobs wait for the present one, and are stashed again in their order. */
public final class Printer extends EventSourcedBehavior<Printer.Command, Printer.Loaded, String> {
  public static final String TYPE = "Printer";

  interface Command {}

  record Print(String job, ActorRef<String> replyTo) implements Command {}

  record Finish(ActorRef<String> replyTo) implements Command {}

  record Loaded(String job) {}

  static Behavior<Command> create(String id) {
    return new Printer(PersistenceId.of(TYPE, id));
  }

  private Printer(PersistenceId id) {
    super(id);
  }

  @Override
  public String emptyState() {
    return "";
  }

  @Override
  public Optional<Integer> stashCapacity() {
    return Optional.of(10);
  }

  @Override
  public CommandHandler<Command, Loaded, String> commandHandler() {
    var cases = newCommandHandlerBuilder();
    cases
        .forState(String::isEmpty)
        .onCommand(
            Print.class,
            it ->
                Effect()
                    .persist(new Loaded(it.job()))
                    .thenReply(it.replyTo(), job -> "start " + job));
    cases
        .forAnyState()
        .onCommand(Print.class, () -> Effect().stash())
        .onCommand(
            Finish.class,
            (job, it) ->
                Effect()
                    .persist(new Loaded(""))
                    .thenReply(it.replyTo(), idle -> "end " + job)
                    .thenUnstashAll());
    return cases.build();
  }

  @Override
  public EventHandler<String, Loaded> eventHandler() {
    return newEventHandlerBuilder().forAnyState().onAnyEvent(Loaded::job);
  }

  public static void run(Stage stage) {
    var printer = stage.spawn(0, site -> create("p1"));
    for (String step : "a b c - d - - -".split(" ")) {
      printer.tell(step.equals("-") ? new Finish(stage.out()) : new Print(step, stage.out()));
    }
    stage.receive(8);
  }
}
