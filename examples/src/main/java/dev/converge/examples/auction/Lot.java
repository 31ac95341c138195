package dev.converge.examples.auction;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReactionContext;
import dev.converge.pekko.ReplicatedEntity;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An item at auction. The highest bid that is ordered before the close wins. */
final class Lot extends ReplicatedEntity<Lot.Action, Lot.Action, Lot.State> {
  /** Used as both the command and the event. */
  sealed interface Action {}

  record Open(long startPrice, Instant closesAt) implements Action {}

  record Bid(String bidder, long amount) implements Action {}

  record Close() implements Action {}

  /** {@code closesAt} is present while the lot accepts bids. */
  record State(long price, Optional<String> leader, Optional<Instant> closesAt, boolean closed) {}

  static EntityType<Action, Action, State> type(Mailbox receipts, Mailbox results) {
    return EntityType.of("lot", Lot::new)
        .withStates()
        .timer("close", State::closesAt, new Close())
        .internal(Close.class)
        // A receipt stays true whatever arrives later, so it does not have to wait for finality.
        .onStored(
            "receipt",
            Bid.class,
            (bid, at) -> receipts.send(at.key(), bid.bidder() + " bid on " + at.id()))
        // The winner can change until the close is final.
        .onFinal("result", Close.class, (close, at) -> results.send(at.key(), result(at)))
        .onFinal("charge", Close.class, (close, at) -> chargeWinner(at));
  }

  private static String result(ReactionContext<State> at) {
    State lot = at.state();
    return lot.leader()
        .map(winner -> winner + " wins " + at.id() + " for " + lot.price())
        .orElse(at.id() + " is unsold");
  }

  private static CompletionStage<?> chargeWinner(ReactionContext<State> at) {
    Optional<String> winner = at.state().leader();
    if (winner.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return at.run(Account.TYPE, winner.get(), new Account.Charge(at.id(), at.state().price()));
  }

  @Override
  public State emptyState() {
    return new State(0, Optional.empty(), Optional.empty(), false);
  }

  @Override
  public Effect<Action> onCommand(State lot, Action command) {
    Optional<String> objection = objection(lot, command);
    return objection.isPresent() ? Effect.refuse(objection.get()) : Effect.persist(command);
  }

  @Override
  public State onEvent(State lot, Action event, EventContext context) {
    // Another node may have accepted the event without knowing of a higher bid or the close.
    if (objection(lot, event).isPresent()) {
      return lot;
    }
    if (event instanceof Open open) {
      return new State(open.startPrice(), Optional.empty(), Optional.of(open.closesAt()), false);
    }
    if (event instanceof Bid bid) {
      return new State(bid.amount(), Optional.of(bid.bidder()), lot.closesAt(), false);
    }
    return new State(lot.price(), lot.leader(), Optional.empty(), true);
  }

  private static Optional<String> objection(State lot, Action action) {
    boolean isOpen = lot.closesAt().isPresent();
    if (action instanceof Open) {
      return isOpen || lot.closed() ? Optional.of("the lot already exists") : Optional.empty();
    }
    if (!isOpen) {
      return Optional.of("the lot is not open");
    }
    if (action instanceof Bid bid && bid.amount() <= lot.price()) {
      return Optional.of("the bid must exceed " + lot.price());
    }
    return Optional.empty();
  }
}
