package dev.converge.examples.ported;

import dev.converge.pekko.Effect;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.crdt.Counter;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.ReplicationContext;

/** A mutable state of counters, and plain classes under open interfaces. */
public final class CountedCart
    extends ReplicatedEventSourcedBehavior<
        CountedCart.Command, CountedCart.Event, CountedCart.Items> {
  public static final String TYPE = "CountedCart";

  interface Command {}

  public static final class Change implements Command {
    public final String item;
    public final int by;

    public Change(String item, int by) {
      this.item = item;
      this.by = by;
    }
  }

  record Show(ActorRef<Map<String, Integer>> replyTo) implements Command {}

  interface Event {}

  static final class Changed implements Event {
    private final String item;
    private final Counter.Updated update;

    Changed(String item, Counter.Updated update) {
      this.item = item;
      this.update = update;
    }
  }

  static final class Items {
    final Map<String, Counter> counters = new HashMap<>();
  }

  static Behavior<Command> create(Stage.Site site) {
    return site.replicated(TYPE, "c1", CountedCart::new);
  }

  private CountedCart(ReplicationContext replication) {
    super(replication);
  }

  @Override
  public Items emptyState() {
    return new Items();
  }

  @Override
  public CommandHandler<Command, Event, Items> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(
            Change.class, it -> Effect().persist(new Changed(it.item, new Counter.Updated(it.by))))
        .onCommand(
            Show.class,
            (items, show) -> {
              Map<String, Integer> counts = new TreeMap<>();
              items.counters.forEach(
                  (item, counter) -> counts.put(item, counter.value().intValue()));
              return Effect().reply(show.replyTo(), counts);
            })
        .build();
  }

  @Override
  public EventHandler<Items, Event> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onEvent(
            Changed.class,
            (items, it) -> {
              items.counters.put(
                  it.item,
                  items.counters.getOrDefault(it.item, Counter.empty()).applyOperation(it.update));
              return items;
            })
        .build();
  }

  public static void run(Stage stage) {
    var a = stage.spawn(0, CountedCart::create);
    var b = stage.spawn(1, CountedCart::create);
    Show show = new Show(stage.out());
    stage.partitioned(() -> {
      a.tell(new Change("tea", 12));
      a.tell(new Change("tea", -2));
      stage.ask(a, show);
      b.tell(new Change("tea", 5));
      stage.ask(b, show);
    });
    stage.awaitReply(a, show, "{tea=15}");
    stage.awaitReply(b, show, "{tea=15}");
  }
}
