package depot;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.DerivedType;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.ArrayList;
import java.util.List;

/**
 * An entity type of ordinary classes, whose handler modifies its state. The amounts are only in
 * fields without a getter, until a count shows their sum.
 */
public final class Safe extends ReplicatedEntity<Safe.Command, Safe.Event, Safe.State> {
  public static final EntityType<Command, Event, State> TYPE =
      EntityType.of("safe", Safe::new).withStates();

  public sealed interface Command {}

  public sealed interface Event {}

  public record Deposit(int amount) implements Command {}

  public record Count() implements Command, Event {}

  public static final class Deposited implements Event {
    private int amount;
  }

  public static final class State {
    private List<Integer> amounts = new ArrayList<>();
    private int counted;

    public int getCounted() {
      return counted;
    }
  }

  /** The plugin. */
  public static final class Type extends DerivedType<Command, Event, State> {
    public Type() {
      super(TYPE);
    }
  }

  @Override
  public State emptyState() {
    return new State();
  }

  @Override
  public Effect<Event> onCommand(State safe, Command command) {
    if (command instanceof Deposit deposit) {
      Deposited deposited = new Deposited();
      deposited.amount = deposit.amount();
      return Effect.persist(deposited);
    }
    return Effect.persist(new Count());
  }

  @Override
  public State onEvent(State safe, Event event, EventContext context) {
    if (event instanceof Deposited deposited) {
      safe.amounts.add(deposited.amount);
    } else {
      safe.counted = safe.amounts.stream().mapToInt(it -> it).sum();
    }
    return safe;
  }
}
