package dev.converge.pekko.batch;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.Collections;

/** A balance that starts at 100, and that one node never lets fall below 0. */
final class Account extends ReplicatedEntity<Account.Add, Account.Added, Long> {
  static final EntityType<Add, Added, Long> TYPE =
      EntityType.<Add, Added, Long>of("account", Added.class, id -> new Account())
          .withStates(Long.class);

  /** An amount that is accepted as a command, but on which the event handler throws. */
  static final long UNFOLDABLE = 666;

  /** Adds an amount in each of so many events. */
  record Add(long amount, int events) {
    Add(long amount) {
      this(amount, 1);
    }
  }

  record Added(long amount) {}

  @Override
  public Long emptyState() {
    return 100L;
  }

  @Override
  public Effect<Added> onCommand(Long balance, Add add) {
    if (balance + add.amount() * add.events() < 0) {
      return Effect.refuse("the balance is too low");
    }
    return add.events() == 0
        ? Effect.none()
        : Effect.persist(Collections.nCopies(add.events(), new Added(add.amount())));
  }

  @Override
  public Long onEvent(Long balance, Added added, EventContext context) {
    if (added.amount() == UNFOLDABLE) {
      throw new IllegalStateException("unfoldable");
    }
    return balance + added.amount();
  }
}
