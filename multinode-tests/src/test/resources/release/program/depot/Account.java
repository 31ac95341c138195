package depot;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.DerivedType;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;

/** An entity type whose event handler throws for an overdraft, as a class for one writer may. */
public final class Account extends ReplicatedEntity<Account.Change, Account.Change, Long> {
  /** A deposit, or a withdrawal if it is negative. */
  public record Change(long amount) {}

  /** The plugin. */
  public static final class Type extends DerivedType<Change, Change, Long> {
    public Type() {
      super(EntityType.of("account", Account::new).withStates());
    }
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public Effect<Change> onCommand(Long balance, Change change) {
    return Effect.persist(change);
  }

  @Override
  public Long onEvent(Long balance, Change change, EventContext context) {
    if (balance + change.amount() < 0) {
      throw new IllegalStateException("overdrawn");
    }
    return balance + change.amount();
  }
}
