package dev.converge.node.entity;

import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Resolution;
import dev.converge.engine.conflict.Rival;
import dev.converge.entity.internal.builtin.Decisions;
import dev.converge.entity.internal.builtin.RecoveredChange;
import dev.converge.node.entity.CartEvent.CheckedOut;
import dev.converge.node.entity.CartEvent.Decided;
import java.util.Optional;
import java.util.Set;

/** The conflict rules of a cart: every change conflicts with a checkout that has not seen it. */
final class CartRules implements ConflictResolver<Cart.State, CartEvent> {
  /** The conflict key of all events; and a kind. */
  private static final Set<String> CHECKOUT = Set.of("checkout");

  private static final Set<String> CHANGE = Set.of("change");
  private static final Set<String> EXPIRY = Set.of("expiry");

  /**
   * Returns an event's conflict keys. A decision follows a checkout, as does everything that could
   * conflict with it, and such events already meet the checkout itself. A purge affects only a cart
   * that is still expired.
   */
  @Override
  public Set<String> conflictKeys(CartEvent event) {
    return event instanceof Decided || event instanceof CartEvent.Purged ? Set.of() : CHECKOUT;
  }

  @Override
  public Set<String> kinds(CartEvent event) {
    if (event instanceof CartEvent.Expired) {
      return EXPIRY;
    }
    return event instanceof CheckedOut ? CHECKOUT : CHANGE;
  }

  @Override
  public boolean readsState() {
    return false;
  }

  @Override
  public Optional<Resolution> resolution(CartEvent event) {
    return event instanceof Decided decided
        ? Optional.of(Decisions.resolution(decided.conflict(), decided.sides()))
        : Optional.empty();
  }

  @Override
  public Decision<CartEvent> decide(Conflict<Cart.State, CartEvent> conflict) {
    if (conflict.event().payload() instanceof CartEvent.Expired) {
      Optional<Rival<CartEvent>> change = first(conflict, CHANGE);
      return (change.isPresent() ? change : first(conflict, CHECKOUT))
          .map(use -> Decision.<CartEvent>discard("the expiry had not seen " + described(use)))
          .orElseGet(Decision::apply);
    }
    if (conflict.event().payload() instanceof CheckedOut) {
      return first(conflict, CHANGE)
          .map(change ->
              Decision.<CartEvent>escalateAndApply(
                  "the cart was checked out without having seen " + described(change)))
          .orElseGet(() ->
              first(conflict, CHECKOUT).isPresent()
                  ? Decision.apply("checked out twice")
                  : Decision.apply());
    }
    if (conflict.event().payload() instanceof CartEvent.QuantitySet set) {
      Optional<Rival<CartEvent>> newer =
          conflict
              .among()
              .newerThan(
                  conflict.event(),
                  other -> !(other instanceof CartEvent.Added) && other.item().equals(set.item()));
      if (newer.isPresent()) {
        // It still replaces the additions that only its author had seen.
        return Decision.replace(
            new CartEvent.Removed(set.what()), RecoveredChange.superseded(newer.get()));
      }
    }
    return first(conflict, CHECKOUT)
        .map(checkout ->
            Decision.<CartEvent>escalateAndApply(
                "not seen by the checkout "
                    + checkout.dot()
                    + ", which was made at the same time; it is kept"))
        .orElseGet(Decision::apply);
  }

  private static Optional<Rival<CartEvent>> first(
      Conflict<Cart.State, CartEvent> conflict, Set<String> kind) {
    return conflict.among().ofKind(kind.iterator().next()).earliest();
  }

  private static String described(Rival<CartEvent> rival) {
    return rival.event().payload().described() + " (" + rival.dot() + ")";
  }
}
