package dev.converge.examples.auction;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;

/** The amount that a bidder owes. It needs no check for duplicates: reactions charge it once. */
final class Account extends ReplicatedEntity<Account.Charge, Account.Charge, Long> {
  static final EntityType<Charge, Charge, Long> TYPE =
      EntityType.of("account", Account::new).withStates();

  /** Used as both the command and the event. */
  record Charge(String lot, long amount) {}

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public Effect<Charge> onCommand(Long owed, Charge command) {
    return Effect.persist(command);
  }

  @Override
  public Long onEvent(Long owed, Charge event, EventContext context) {
    return owed + event.amount();
  }
}
