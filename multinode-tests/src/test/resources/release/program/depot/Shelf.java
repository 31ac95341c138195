package depot;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.entity.DerivedType;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.JacksonMigration;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.Effect;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.ReplicaId;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.ReplicationContext;
import dev.converge.pekko.javadsl.crdt.Counter;
import dev.converge.pekko.javadsl.crdt.LwwTime;
import dev.converge.pekko.javadsl.crdt.ORSet;

/** An actor type with a set, a counter and a time in its state and in a versioned event. */
public final class Shelf
    extends ReplicatedEventSourcedBehavior<Shelf.Command, Shelf.Event, Shelf.State> {
  public static final EntityType<Command, Event, State> TYPE =
      ReplicatedEventSourcing.actorType("shelf", Shelf::new)
          .withStates()
          .withMigration(Changed.class.getName(), new SecondVersion());

  public sealed interface Command {}

  public record Put(String item) implements Command {}

  public record Take(String item) implements Command {}

  public sealed interface Event {}

  public record Changed(ORSet.DeltaOp items, Counter.Updated moves, LwwTime at) implements Event {}

  public record State(ORSet<String> items, Counter moves, LwwTime at) {}

  /** Fails if a stored event is taken for one of version 1, of which there are none. */
  private static final class SecondVersion extends JacksonMigration {
    @Override
    public int currentVersion() {
      return 2;
    }

    @Override
    public JsonNode transform(int fromVersion, JsonNode json) {
      throw new IllegalStateException("an event of version " + fromVersion);
    }
  }

  /** The plugin. */
  public static final class Type extends DerivedType<Command, Event, State> {
    public Type() {
      super(TYPE);
    }
  }

  private Shelf(ReplicationContext context) {
    super(context);
  }

  @Override
  public State emptyState() {
    ReplicaId nobody = new ReplicaId("");
    return new State(ORSet.empty(nobody), Counter.empty(), new LwwTime(0, nobody));
  }

  @Override
  public CommandHandler<Command, Event, State> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Put.class, (shelf, put) -> change(shelf, shelf.items().add(put.item())))
        .onCommand(Take.class, (shelf, take) -> change(shelf, shelf.items().remove(take.item())))
        .build();
  }

  private Effect<Event, State> change(State shelf, ORSet.DeltaOp items) {
    ReplicationContext context = getReplicationContext();
    LwwTime at = shelf.at().increase(context.currentTimeMillis(), context.replicaId());
    return Effect().persist(new Changed(items, new Counter.Updated(1), at));
  }

  @Override
  public EventHandler<State, Event> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onEvent(
            Changed.class,
            (shelf, changed) ->
                new State(
                    shelf.items().applyOperation(changed.items()),
                    shelf.moves().applyOperation(changed.moves()),
                    changed.at().isAfter(shelf.at()) ? changed.at() : shelf.at()))
        .build();
  }
}
