package dev.converge.examples.ported;

import dev.converge.pekko.Effect;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.crdt.ORSet;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.ReplicationContext;

/** An observed-remove set of records, whose operations are the events. */
public final class WatchList
    extends ReplicatedEventSourcedBehavior<
        WatchList.Command, ORSet.DeltaOp, ORSet<WatchList.Film>> {
  public static final String TYPE = "WatchList";

  record Film(String title) {}

  interface Command {}

  record Add(String title) implements Command {}

  record Clear() implements Command {}

  record Show(ActorRef<List<String>> replyTo) implements Command {}

  static Behavior<Command> create(Stage.Site site) {
    return site.replicated(TYPE, "ada", WatchList::new);
  }

  private WatchList(ReplicationContext replication) {
    super(replication);
  }

  @Override
  public ORSet<Film> emptyState() {
    return ORSet.empty(getReplicationContext().replicaId());
  }

  @Override
  public CommandHandler<Command, ORSet.DeltaOp, ORSet<Film>> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Add.class, (films, add) -> Effect().persist(films.add(new Film(add.title()))))
        .onCommand(Clear.class, (films, clear) -> Effect().persist(films.clear()))
        .onCommand(
            Show.class,
            (films, show) -> {
              show.replyTo().tell(films.getElements().stream().map(Film::title).sorted().toList());
              return Effect().none();
            })
        .build();
  }

  @Override
  public EventHandler<ORSet<Film>, ORSet.DeltaOp> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onAnyEvent((films, change) -> films.applyOperation(change));
  }

  public static void run(Stage stage) {
    var a = stage.spawn(0, WatchList::create);
    var b = stage.spawn(1, WatchList::create);
    Show show = new Show(stage.out());
    a.tell(new Add("Alien"));
    a.tell(new Add("Heat"));
    stage.awaitReply(b, show, "[Alien, Heat]");
    stage.partitioned(() -> {
      a.tell(new Add("Heat"));
      stage.ask(a, show);
      b.tell(new Clear());
      stage.ask(b, show);
    });
    stage.awaitReply(a, show, "[Heat]");
    stage.awaitReply(b, show, "[Heat]");
  }
}
