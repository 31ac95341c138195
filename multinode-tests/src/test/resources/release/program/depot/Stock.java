package depot;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.DerivedType;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.List;

/** A linearizable type. A change has two events, one for the units and one for the count. */
public final class Stock extends ReplicatedEntity<Stock.Change, Stock.Event, Stock.State> {
  public static final EntityType<Change, Event, State> TYPE =
      EntityType.of("stock", Stock::new).withStates().linearizable().warnOnLossyEvents();

  public record Change(long units) {}

  public sealed interface Event {}

  public record Changed(long units) implements Event {}

  public record Counted() implements Event {}

  public record State(long units, long changes) {}

  /** The plugin. */
  public static final class Type extends DerivedType<Change, Event, State> {
    public Type() {
      super(TYPE);
    }
  }

  @Override
  public State emptyState() {
    return new State(0, 0);
  }

  @Override
  public Effect<Event> onCommand(State stock, Change change) {
    return stock.units() + change.units() < 0
        ? Effect.refuse("out of stock")
        : Effect.persist(List.of(new Changed(change.units()), new Counted()));
  }

  @Override
  public State onEvent(State stock, Event event, EventContext context) {
    return event instanceof Changed it
        ? new State(stock.units() + it.units(), stock.changes())
        : new State(stock.units(), stock.changes() + 1);
  }
}
