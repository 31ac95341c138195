package dev.converge.node.entity;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.builtin.Decisions;
import dev.converge.entity.internal.builtin.NotLoaded;
import dev.converge.entity.internal.builtin.SortedTree;
import dev.converge.entity.internal.types.BuiltInEntity;
import dev.converge.node.entity.CartEvent.Added;
import dev.converge.node.entity.CartEvent.CheckedOut;
import dev.converge.node.entity.CartEvent.Decided;
import dev.converge.node.entity.CartEvent.Expired;
import dev.converge.node.entity.CartEvent.PartRemoved;
import dev.converge.node.entity.CartEvent.Purged;
import dev.converge.node.entity.CartEvent.QuantitySet;
import dev.converge.node.entity.CartEvent.Removed;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.StaleCommands;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A shopping cart that survives being used at two nodes at once.
 *
 * <p>An item's quantity is the sum of contributions, each named by the event that made it. A
 * removal takes away the contributions that its author had seen, so a concurrent addition survives.
 * A set quantity takes the place of what its author had seen and of concurrent set quantities that
 * come before it in the total order, so the last writer's stands. What changes the cart
 * concurrently with a checkout is kept, and escalated to a person, who may
 *
 * <ul>
 *   <li>leave it as it is: checked out, with the change;
 *   <li>choose the checkout: the quantities are those that it had seen;
 *   <li>choose the change: the cart is open again, as far as its checkouts are known to the person;
 *   <li>give a command in place of both, which may change a cart that is checked out.
 * </ul>
 *
 * <p>An expired cart is shown as empty. Its contents remain until they are purged, so that a
 * concurrent change brings all of them back.
 */
public final class Cart extends ReplicatedEntity<CartEvent, CartEvent, Cart.State>
    implements StaleCommands<CartEvent, CartEvent, Cart.State>, BuiltInEntity {
  /** The most distinct items in a cart. */
  static final int MAX_ITEMS = 10_000;

  /** The most contributions to one item. */
  static final int MAX_CONTRIBUTIONS = 1_000;

  /**
   * A cart.
   *
   * @param items contributions by item, sorted; no item without any
   * @param checkouts the checkouts that stand
   * @param expiries the events by which it has expired; unless this is empty, the rest is hidden
   */
  public record State(
      SortedMap<String, Map<Dot, Contribution>> items,
      SortedSet<Dot> checkouts,
      SortedSet<Dot> expiries) {
    @InternalApi
    public static final State EMPTY =
        new State(Collections.emptySortedMap(), Collections.emptySortedSet());

    /** Copies the items, unless they are those of another state. */
    public State {
      items = SortedTree.of(items);
    }

    /** Creates a cart that has not expired. */
    public State(SortedMap<String, Map<Dot, Contribution>> items, SortedSet<Dot> checkouts) {
      this(items, checkouts, Collections.emptySortedSet());
    }

    public boolean isExpired() {
      return !expiries.isEmpty();
    }

    /** Returns the cart as its users see it. */
    public State visible() {
      return isExpired() ? EMPTY : this;
    }

    @InternalApi
    public boolean isEmpty() {
      return items.isEmpty() && checkouts.isEmpty();
    }

    /**
     * Returns the cart that a change applies to, which is a new one if its author saw an expiry.
     */
    private State continued(boolean hasSeenExpiry) {
      return hasSeenExpiry ? EMPTY : new State(items, checkouts);
    }

    /** Returns whether it is checked out. */
    public boolean checkedOut() {
      return !checkouts.isEmpty();
    }

    /** Returns the quantity by item, sorted. */
    public SortedMap<String, BigInteger> quantities() {
      SortedMap<String, BigInteger> sums = new TreeMap<>();
      items.forEach((item, contributions) -> sums.put(item, sum(contributions)));
      return sums;
    }

    /** Returns the quantity of one item. */
    BigInteger quantity(String item) {
      return sum(items.getOrDefault(item, Map.of()));
    }

    static BigInteger sum(Map<Dot, Contribution> contributions) {
      return contributions.values().stream()
          .map(Contribution::quantity)
          .reduce(BigInteger.ZERO, BigInteger::add);
    }
  }

  /**
   * A part of an item's quantity.
   *
   * @param quantity above 0
   * @param set whether it was set, not added
   */
  public record Contribution(BigInteger quantity, boolean set) {}

  @Override
  public State emptyState() {
    return State.EMPTY;
  }

  /** Decides a command, which has the form of the event that it becomes. */
  @Override
  public Effect<CartEvent> onCommand(State state, CartEvent command) {
    return onCommand(state, command, () -> state);
  }

  /** Decides a command; a checkout covers the items that its author saw. */
  @Override
  public Effect<CartEvent> onCommand(State state, CartEvent command, CommandAuthor<State> author) {
    if (command instanceof Expired || command instanceof Purged) {
      boolean applies = state.isExpired() == (command instanceof Purged) && !state.isEmpty();
      return applies ? Effect.persist(command) : Effect.none();
    }
    return change(
        state.isExpired() ? state.continued(author.state().isExpired()) : state, command, author);
  }

  private static Effect<CartEvent> change(
      State state, CartEvent command, CommandAuthor<State> author) {
    if (state.checkedOut()) {
      return Effect.refuse("checked-out", "the cart is checked out and cannot be changed");
    }
    if (command instanceof CheckedOut) {
      return Effect.persist(new CheckedOut(author.state().visible().quantities()));
    }
    String item = command.item().get();
    boolean noEffect =
        !state.items().containsKey(item)
            && (command instanceof Removed
                || (command instanceof QuantitySet set && set.quantity().signum() == 0));
    if (noEffect) {
      return Effect.none();
    }
    if (!author.hasLoaded()
        && isOutweighed(state, command, item)
        && !author.state().items().containsKey(item)) {
      return NotLoaded.refusal("the cart already has '" + item + "'", "cart", "change the item");
    }
    requireRoom(state, item);
    if (command instanceof Added
        && state.items().getOrDefault(item, Map.of()).size() >= MAX_CONTRIBUTIONS) {
      return Effect.refuse(
          "item '"
              + item
              + "' has reached the limit of "
              + MAX_CONTRIBUTIONS
              + " additions; set its quantity to merge them into one");
    }
    return Effect.persist(command);
  }

  /** Returns whether a command removes or sets an item, but keeps contributions it has not seen. */
  private static boolean isOutweighed(State state, CartEvent command, String item) {
    return !(command instanceof Added)
        && state.items().getOrDefault(item, Map.of()).values().stream()
            .anyMatch(other -> command instanceof Removed || !other.set());
  }

  @Override
  public Collection<Dot> namedEvents(State state) {
    List<Dot> dots = new ArrayList<>();
    state.items().values().forEach(contributions -> dots.addAll(contributions.keySet()));
    return dots;
  }

  /**
   * Additions and removals merge at any age. A checkout, or a quantity that would replace unseen
   * contributions, is left to the application. So is any change to an expired cart, which would
   * bring back only a part of it.
   */
  @Override
  public Optional<Effect<CartEvent>> onStaleCommand(
      State state, CartEvent command, Predicate<Dot> seen) {
    if (state.isExpired()) {
      return Optional.empty();
    }
    if (state.checkedOut() || command instanceof Added) {
      return Optional.of(onCommand(state, command));
    }
    if (command instanceof CheckedOut) {
      return Optional.empty();
    }
    String item = command.item().get();
    Set<Dot> all = new TreeSet<>(state.items().getOrDefault(item, Map.of()).keySet());
    List<String> observed = listOf(all.stream().filter(seen).map(Dot::toString));
    if (observed.size() == all.size()) {
      return Optional.of(onCommand(state, command));
    }
    if (!(command instanceof Removed)) {
      return Optional.empty();
    }
    return Optional.of(
        observed.isEmpty() ? Effect.none() : Effect.persist(new PartRemoved(item, observed)));
  }

  private static void requireRoom(State state, String item) {
    if (state.items().size() >= MAX_ITEMS && !state.items().containsKey(item)) {
      throw new IllegalArgumentException(
          "a cart can hold at most " + MAX_ITEMS + " distinct items");
    }
  }

  @Override
  public Effect<CartEvent> onDecision(
      State state, OpenConflict<CartEvent> conflict, Choice<CartEvent> choice) {
    SortedMap<String, BigInteger> quantities = new TreeMap<>();
    Boolean checkedOut = null;
    if (choice instanceof Choice.Side<CartEvent> side) {
      if (Decisions.event(conflict, side.side()) instanceof CheckedOut checkout) {
        state.items().keySet().forEach(item -> quantities.put(item, BigInteger.ZERO));
        quantities.putAll(checkout.items());
        checkedOut = true;
      } else {
        checkedOut = false;
      }
    } else if (choice instanceof Choice.Instead<CartEvent> instead) {
      CartEvent command = instead.command();
      if (command instanceof CheckedOut) {
        checkedOut = true;
      } else {
        String item = command.item().get();
        requireRoom(state, item);
        quantities.put(item, wanted(state, command));
      }
    }
    return Effect.persist(
        new Decided(
            Decisions.conflict(conflict), Decisions.sides(conflict), quantities, checkedOut));
  }

  /** Returns the quantity that a change leads to in this cart. */
  private static BigInteger wanted(State state, CartEvent change) {
    if (change instanceof Added added) {
      return state.quantity(added.what()).add(added.quantity());
    }
    return change instanceof QuantitySet set ? set.quantity() : BigInteger.ZERO;
  }

  @Override
  public State onEvent(State state, CartEvent event, EventContext context) {
    if (event instanceof Expired) {
      return new State(state.items(), state.checkouts(), with(state.expiries(), context.dot()));
    }
    if (!state.isExpired()) {
      return event instanceof Purged ? state : changed(state, event, context);
    }
    Predicate<Dot> isSeen = context.dependencies()::contains;
    if (event instanceof Purged) {
      return state.expiries().stream().allMatch(isSeen)
          ? new State(State.EMPTY.items(), State.EMPTY.checkouts(), state.expiries())
          : state;
    }
    return changed(state.continued(state.expiries().stream().anyMatch(isSeen)), event, context);
  }

  private static State changed(State state, CartEvent event, EventContext context) {
    if (event instanceof CheckedOut) {
      return new State(state.items(), with(state.checkouts(), context.dot()));
    }
    if (event instanceof Decided decided) {
      return decided(state, decided, context);
    }
    String item = event.item().get();
    Map<Dot, Contribution> contributions =
        new LinkedHashMap<>(state.items().getOrDefault(item, Map.of()));
    if (event instanceof Added added) {
      contributions.put(context.dot(), new Contribution(added.quantity(), false));
    } else if (event instanceof Removed) {
      contributions.keySet().removeIf(context.dependencies()::contains);
    } else if (event instanceof PartRemoved part) {
      part.additions().forEach(dot -> contributions.remove(Dot.parse(dot)));
    } else if (event instanceof QuantitySet set) {
      set(contributions, set.quantity(), context);
    }
    return new State(withItem(state.items(), item, contributions), state.checkouts());
  }

  private static State decided(State state, Decided decided, EventContext context) {
    SortedMap<String, Map<Dot, Contribution>> items = state.items();
    for (Map.Entry<String, BigInteger> item : decided.quantities().entrySet()) {
      Map<Dot, Contribution> contributions =
          new LinkedHashMap<>(items.getOrDefault(item.getKey(), Map.of()));
      set(contributions, item.getValue(), context);
      items = withItem(items, item.getKey(), contributions);
    }
    SortedSet<Dot> checkouts = new TreeSet<>(state.checkouts());
    if (decided.checkedOut() != null) {
      checkouts.removeIf(context.dependencies()::contains);
      if (decided.checkedOut()) {
        checkouts.add(context.dot());
      }
    }
    return new State(items, Collections.unmodifiableSortedSet(checkouts));
  }

  private static void set(
      Map<Dot, Contribution> contributions, BigInteger quantity, EventContext context) {
    contributions
        .entrySet()
        .removeIf(e -> e.getValue().set() || context.dependencies().contains(e.getKey()));
    if (quantity.signum() > 0) {
      contributions.put(context.dot(), new Contribution(quantity, true));
    }
  }

  private static SortedMap<String, Map<Dot, Contribution>> withItem(
      SortedMap<String, Map<Dot, Contribution>> items,
      String item,
      Map<Dot, Contribution> contributions) {
    return SortedTree.of(items)
        .with(item, contributions.isEmpty() ? null : Collections.unmodifiableMap(contributions));
  }

  private static SortedSet<Dot> with(Set<Dot> dots, Dot dot) {
    SortedSet<Dot> more = new TreeSet<>(dots);
    more.add(dot);
    return Collections.unmodifiableSortedSet(more);
  }

  @Override
  public ConflictResolver<State, CartEvent> conflicts() {
    return new CartRules();
  }
}
