package dev.converge.crdt;

import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.persistent.PersistentMap;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A counter that never drops below 0, although replicas decrement it without coordination. Each
 * replica may consume only the <em>rights</em> that it holds, and replicas can transfer rights to
 * each other.
 *
 * <p>Use it for stock, seats, credit or quotas. An increment gives the writing replica that many
 * rights. A decrement consumes them and is rejected if the replica has too few, even if other
 * replicas have enough. {@link #value} is the sum of all rights observed locally; the amount that a
 * replica can safely consume is {@link #rights(ReplicaId)} for its own id. For a lower bound other
 * than 0, count from that bound. For an upper bound, count the remaining capacity.
 *
 * <pre>{@code
 * BoundedCounter seats = BoundedCounter.empty();
 * seats = seats.withIncrement(phone, 10);
 * seats = seats.withTransfer(phone, laptop, 4);
 * seats = seats.withDecrement(laptop, 3);
 * BigInteger left = seats.value();                        // 7
 * BigInteger atLaptop = seats.rights(laptop);             // 1
 * boolean enough = seats.rights(laptop).intValueExact() >= 2;   // false: decrement would throw
 * }</pre>
 *
 * <p><b>Guarantees.</b> The laws of {@link Crdt} hold. In addition, rights and the value are never
 * negative on any replica, regardless of the order in which deltas arrive, because the delta of a
 * decrement or transfer includes the origin of the rights that it consumes.
 *
 * <p><b>Recovering rights.</b> Each replica id must have a single writer that retains its own
 * writes. Rights belong to the id, so a new incarnation does not inherit the rights of the old one.
 * Recover them with {@code transfer(old, new, amount)}, but only when the old incarnation has
 * stopped permanently, all of its writes have been merged locally, and no other replica performs
 * the same transfer. A premature or duplicate transfer spends rights twice, as does a replica that
 * loses its state and keeps its id. A merge detects this only if rights become negative, and then
 * throws an {@code IllegalStateException}.
 *
 * <p>A bounded counter cannot be nested in an {@link ORMap}, because a removal that observed an
 * increment but not a concurrent decrement would leave a negative value.
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas. With {@code r} replicas and {@code t} pairs of replicas that have made transfers,
 * an increment costs O(log r); merges and all other operations cost O(r + t). Values have arbitrary
 * precision. See Balegas et al., <em>Extending Eventually Consistent Cloud Databases for Enforcing
 * Numeric Invariants</em> (2015), section IV; O'Neil, <em>The Escrow Transactional Method</em>
 * (1986).
 */
public final class BoundedCounter implements Crdt<BoundedCounter> {
  private static final BoundedCounter EMPTY =
      new BoundedCounter(PersistentMap.empty(), GCounter.empty());

  /** Total rights transferred, by giver and then receiver. Transfers to oneself are increments. */
  private final PersistentMap<ReplicaId, GCounter> given;

  /** Total decrements of each replica. Invariant: no rights are negative. */
  private final GCounter taken;

  private BoundedCounter(PersistentMap<ReplicaId, GCounter> given, GCounter taken) {
    this.given = given;
    this.taken = taken;
  }

  /** Returns the initial counter, with value 0. */
  public static BoundedCounter empty() {
    return EMPTY;
  }

  /**
   * Creates a counter from its parts. O(r²).
   *
   * @param given the total rights transferred, by sender and then by receiver. A replica's entry
   *     for itself is the sum of its increments
   * @param taken the total decrements of each replica
   * @throws IllegalArgumentException if a replica has transferred or consumed more rights than it
   *     had
   */
  public static BoundedCounter of(Map<ReplicaId, GCounter> given, GCounter taken) {
    Map<ReplicaId, GCounter> filled = new HashMap<>(given);
    filled.values().removeIf(row -> row.equals(GCounter.empty()));
    BoundedCounter counter = new BoundedCounter(PersistentMap.copyOf(filled), taken);
    ReplicaId overdrawn = counter.overdrawn();
    Shapes.require(
        overdrawn == null,
        () -> "replica " + overdrawn + " has transferred or consumed more rights than it had");
    return counter;
  }

  private GCounter givenBy(ReplicaId giver) {
    GCounter row = given.get(giver);
    return row == null ? GCounter.empty() : row;
  }

  /** Returns each replica's balance: rights received, less transfers to others and decrements. */
  private Map<ReplicaId, BigInteger> balances() {
    Map<ReplicaId, BigInteger> balances = new HashMap<>();
    given.forEach((giver, row) ->
        row.counts()
            .forEach((receiver, amount) -> {
              balances.merge(receiver, amount, BigInteger::add);
              if (!receiver.equals(giver)) {
                balances.merge(giver, amount.negate(), BigInteger::add);
              }
            }));
    taken.counts().forEach((r, amount) -> balances.merge(r, amount.negate(), BigInteger::add));
    return balances;
  }

  /** Returns a replica whose rights are negative; null if there is none. */
  private @Nullable ReplicaId overdrawn() {
    for (Map.Entry<ReplicaId, BigInteger> e : balances().entrySet()) {
      if (e.getValue().signum() < 0) {
        return e.getKey();
      }
    }
    return null;
  }

  /** Returns the amount that {@code replica} may decrement or transfer; never negative. */
  public BigInteger rights(ReplicaId replica) {
    return balances().getOrDefault(replica, BigInteger.ZERO);
  }

  /** Returns the rights of each replica that has any. Unmodifiable; rebuilt on each call. */
  public SortedMap<ReplicaId, BigInteger> rights() {
    TreeMap<ReplicaId, BigInteger> rights = new TreeMap<>(balances());
    rights.values().removeIf(amount -> amount.signum() == 0);
    return Collections.unmodifiableSortedMap(rights);
  }

  /** Returns the sum of all increments minus all decrements, which equals the sum of all rights. */
  public BigInteger value() {
    return balances().values().stream().reduce(BigInteger.ZERO, BigInteger::add);
  }

  /**
   * Returns the delta that adds {@code by} and grants {@code replica} that many rights.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public BoundedCounter increment(ReplicaId replica, long by) {
    return increment(replica, BigInteger.valueOf(by));
  }

  /** Returns the whole counter after {@link #increment(ReplicaId, long)}. */
  public BoundedCounter withIncrement(ReplicaId replica, long by) {
    return merge(increment(replica, by));
  }

  /**
   * Returns the delta that adds {@code by} and grants {@code replica} that many rights.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public BoundedCounter increment(ReplicaId replica, BigInteger by) {
    GCounter increment = givenBy(replica).increment(replica, by);
    return new BoundedCounter(PersistentMap.of(replica, increment), GCounter.empty());
  }

  /** Returns the whole counter after {@link #increment(ReplicaId, BigInteger)}. */
  public BoundedCounter withIncrement(ReplicaId replica, BigInteger by) {
    return merge(increment(replica, by));
  }

  /**
   * Returns the delta that subtracts {@code by}, on behalf of {@code replica}. Because the counter
   * is immutable, {@link #rights(ReplicaId)} reliably predicts whether this call succeeds.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   * @throws InsufficientRightsException if {@code replica} has fewer than {@code by} rights
   */
  public BoundedCounter decrement(ReplicaId replica, long by) {
    return decrement(replica, BigInteger.valueOf(by));
  }

  /** Returns the whole counter after {@link #decrement(ReplicaId, long)}. */
  public BoundedCounter withDecrement(ReplicaId replica, long by) {
    return merge(decrement(replica, by));
  }

  /**
   * Returns the delta that subtracts {@code by}, on behalf of {@code replica}. Because the counter
   * is immutable, {@link #rights(ReplicaId)} reliably predicts whether this call succeeds.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   * @throws InsufficientRightsException if {@code replica} has fewer than {@code by} rights
   */
  public BoundedCounter decrement(ReplicaId replica, BigInteger by) {
    requireRights(replica, by);
    BoundedCounter evidence = evidence(replica);
    return new BoundedCounter(evidence.given, evidence.taken.merge(taken.increment(replica, by)));
  }

  /** Returns the whole counter after {@link #decrement(ReplicaId, BigInteger)}. */
  public BoundedCounter withDecrement(ReplicaId replica, BigInteger by) {
    return merge(decrement(replica, by));
  }

  /**
   * Returns the delta that transfers {@code amount} rights from one replica to another. The caller
   * must be the writer for {@code from}.
   *
   * @throws IllegalArgumentException if {@code amount} is not positive, or {@code from} equals
   *     {@code to}
   * @throws InsufficientRightsException if {@code from} has fewer than {@code amount} rights
   */
  public BoundedCounter transfer(ReplicaId from, ReplicaId to, long amount) {
    return transfer(from, to, BigInteger.valueOf(amount));
  }

  /** Returns the whole counter after {@link #transfer(ReplicaId, ReplicaId, long)}. */
  public BoundedCounter withTransfer(ReplicaId from, ReplicaId to, long amount) {
    return merge(transfer(from, to, amount));
  }

  /**
   * Returns the delta that transfers {@code amount} rights from one replica to another. The caller
   * must be the writer for {@code from}.
   *
   * @throws IllegalArgumentException if {@code amount} is not positive, or {@code from} equals
   *     {@code to}
   * @throws InsufficientRightsException if {@code from} has fewer than {@code amount} rights
   */
  public BoundedCounter transfer(ReplicaId from, ReplicaId to, BigInteger amount) {
    Shapes.require(!from.equals(to), () -> "replica " + to + " cannot transfer rights to itself");
    requireRights(from, amount);
    BoundedCounter evidence = evidence(from);
    GCounter row = givenBy(from).merge(givenBy(from).increment(to, amount));
    return new BoundedCounter(evidence.given.put(from, row), evidence.taken);
  }

  /** Returns the whole counter after {@link #transfer(ReplicaId, ReplicaId, BigInteger)}. */
  public BoundedCounter withTransfer(ReplicaId from, ReplicaId to, BigInteger amount) {
    return merge(transfer(from, to, amount));
  }

  private void requireRights(ReplicaId replica, BigInteger wanted) {
    BigInteger rights = rights(replica);
    if (rights.compareTo(Contributions.positive(wanted)) < 0) {
      throw new InsufficientRightsException(replica, wanted, rights);
    }
  }

  /**
   * Returns the part of this counter that justifies {@code replica}'s rights: its row and,
   * transitively, the rows of its givers. Deltas include it, so that no state sees a right used
   * without also seeing its source.
   */
  private BoundedCounter evidence(ReplicaId replica) {
    Set<ReplicaId> involved = new HashSet<>(Set.of(replica));
    Deque<ReplicaId> open = new ArrayDeque<>(involved);
    while (!open.isEmpty()) {
      ReplicaId receiver = open.remove();
      given.forEach((giver, row) -> {
        if (row.count(receiver).signum() > 0 && involved.add(giver)) {
          open.add(giver);
        }
      });
    }
    Map<ReplicaId, GCounter> rows = new HashMap<>();
    Map<ReplicaId, BigInteger> used = new HashMap<>();
    for (ReplicaId id : involved) {
      if (given.containsKey(id)) {
        rows.put(id, givenBy(id));
      }
      if (taken.count(id).signum() > 0) {
        used.put(id, taken.count(id));
      }
    }
    return new BoundedCounter(PersistentMap.copyOf(rows), GCounter.of(used));
  }

  /**
   * Returns a copy of the total rights transferred, by sender and then by receiver. A replica's
   * entry for itself is the sum of its increments.
   */
  public SortedMap<ReplicaId, GCounter> given() {
    TreeMap<ReplicaId, GCounter> sorted = new TreeMap<>();
    given.forEach(sorted::put);
    return Collections.unmodifiableSortedMap(sorted);
  }

  /** Returns the total decrements of each replica. */
  public GCounter taken() {
    return taken;
  }

  /**
   * Merges by taking the maximum of each entry.
   *
   * @throws IllegalStateException if the merge leaves a replica with negative rights. Rights were
   *     then spent twice, because two writers shared a replica id or a writer lost its state
   */
  @Override
  public BoundedCounter merge(BoundedCounter other) {
    PersistentMap<ReplicaId, GCounter> mergedGiven = given.merge(other.given, GCounter::merge);
    GCounter mergedTaken = taken.merge(other.taken);
    if (mergedGiven == given && mergedTaken == taken) {
      return this;
    }
    BoundedCounter merged = new BoundedCounter(mergedGiven, mergedTaken);
    ReplicaId overdrawn = merged.overdrawn();
    if (overdrawn != null) {
      throw new IllegalStateException(
          "replica "
              + overdrawn
              + " has transferred or consumed more rights than it had: two writers shared its"
              + " id, or it lost its state and kept its id");
    }
    return merged;
  }

  /** Compares the counts of each replica. */
  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof BoundedCounter other
        && given.equals(other.given)
        && taken.equals(other.taken);
  }

  @Override
  public int hashCode() {
    return 31 * given.hashCode() + taken.hashCode();
  }

  /** Formats the value and the rights as {@code 7 {laptop=1, phone=6}}. */
  @Override
  public String toString() {
    return value() + " " + rights();
  }
}
