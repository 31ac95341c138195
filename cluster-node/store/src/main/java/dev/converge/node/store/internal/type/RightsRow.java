package dev.converge.node.store.internal.type;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.ReplicaId;
import java.math.BigInteger;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One writer's operations on a bounded counter, stored at its dot. Immutable.
 *
 * <p>Invariant: a row's increments and received rights are at least its decrements and transfers.
 * No row therefore contributes less than 0, whichever other rows are present.
 *
 * @param births the sequence numbers of the first dots of the rows that this one continues. A new
 *     row begins after a removal, and in a new process run of the writer
 * @param added the sum of all increments
 * @param taken the sum of all decrements
 * @param given the total transferred, by receiver and by the birth that it came from
 * @param received the total received, by giver and the birth of its row, as far as it was known
 *     when this row was written. It is recorded so that the invariant holds
 */
public record RightsRow(
    SortedSet<Long> births,
    BigInteger added,
    BigInteger taken,
    SortedMap<Side, BigInteger> given,
    SortedMap<Side, BigInteger> received) {
  /**
   * One side of a transfer.
   *
   * @param replica the other replica
   * @param birth of the giver's row
   */
  public record Side(ReplicaId replica, long birth) implements Comparable<Side> {
    @Override
    public int compareTo(Side other) {
      int byReplica = replica.compareTo(other.replica);
      return byReplica != 0 ? byReplica : Long.compare(birth, other.birth);
    }
  }

  /**
   * Validates the row and copies its collections.
   *
   * @throws IllegalArgumentException if the row is malformed or violates the invariant
   */
  public RightsRow {
    births = Collections.unmodifiableSortedSet(new TreeSet<>(births));
    given = Collections.unmodifiableSortedMap(new TreeMap<>(given));
    received = Collections.unmodifiableSortedMap(new TreeMap<>(received));
    boolean isPositive =
        added.signum() >= 0
            && taken.signum() >= 0
            && given.values().stream().allMatch(amount -> amount.signum() > 0)
            && received.values().stream().allMatch(amount -> amount.signum() > 0);
    SortedSet<Long> own = births;
    boolean isOwn = given.keySet().stream().allMatch(side -> own.contains(side.birth()));
    if (births.isEmpty() || births.first() < 1 || !isPositive || !isOwn) {
      throw new IllegalArgumentException("invalid bounded counter row");
    }
    if (sum(given.values()).add(taken).compareTo(sum(received.values()).add(added)) > 0) {
      throw new IllegalArgumentException(
          "the amounts transferred and decremented exceed the amounts added and received");
    }
  }

  /** Returns an empty row. */
  public static RightsRow begun(long birth) {
    return new RightsRow(
        new TreeSet<>(java.util.List.of(birth)),
        BigInteger.ZERO,
        BigInteger.ZERO,
        new TreeMap<>(),
        new TreeMap<>());
  }

  private static BigInteger sum(Collection<BigInteger> amounts) {
    return amounts.stream().reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Returns the increments less decrements. */
  public BigInteger net() {
    return added.subtract(taken);
  }

  public BigInteger receivedInAll() {
    return sum(received.values());
  }

  /** Combines two disjoint rows of the same writer. */
  public RightsRow and(RightsRow other) {
    TreeSet<Long> all = new TreeSet<>(births);
    all.addAll(other.births);
    return new RightsRow(
        all,
        added.add(other.added),
        taken.add(other.taken),
        greater(given, other.given),
        greater(received, other.received));
  }

  private static TreeMap<Side, BigInteger> greater(
      Map<Side, BigInteger> some, Map<Side, BigInteger> more) {
    TreeMap<Side, BigInteger> all = new TreeMap<>(some);
    more.forEach((side, amount) -> all.merge(side, amount, BigInteger::max));
    return all;
  }

  public RightsRow adding(BigInteger by) {
    return new RightsRow(births, added.add(by), taken, given, received);
  }

  public RightsRow taking(BigInteger by) {
    return new RightsRow(births, added, taken.add(by), given, received);
  }

  public RightsRow giving(ReplicaId to, BigInteger by) {
    TreeMap<Side, BigInteger> more = new TreeMap<>(given);
    more.merge(new Side(to, births.last()), by, BigInteger::add);
    return new RightsRow(births, added, taken, more, received);
  }

  public RightsRow receiving(Map<Side, BigInteger> known) {
    return new RightsRow(births, added, taken, given, greater(received, known));
  }

  /** Records rights that were taken over from a retired replica; see {@link RightsLedger}. */
  public RightsRow takingOver(ReplicaId from, BigInteger amount) {
    return amount.signum() == 0 ? this : receivingMore(new Side(from, RightsLedger.TAKEN), amount);
  }

  /** Advances the number of the claim on a retired replica's rights. */
  public RightsRow claiming(ReplicaId from, BigInteger steps) {
    return receivingMore(new Side(from, RightsLedger.CLAIM), steps).taking(steps);
  }

  private RightsRow receivingMore(Side side, BigInteger amount) {
    return receiving(Map.of(side, received.getOrDefault(side, BigInteger.ZERO).add(amount)));
  }

  // Bytes

  public void write(BinaryWriter out) {
    out.writeVarint(births.size());
    births.forEach(out::writeVarint);
    out.writeBigInteger(added).writeBigInteger(taken);
    write(out, given);
    write(out, received);
  }

  private static void write(BinaryWriter out, SortedMap<Side, BigInteger> sides) {
    out.writeVarint(sides.size());
    sides.forEach((side, amount) -> {
      out.writeString(side.replica().name()).writeVarint(side.replica().incarnation());
      out.writeVarint(side.birth()).writeBigInteger(amount);
    });
  }

  /** Reads what {@link #write} wrote. */
  public static RightsRow read(BinaryReader in) {
    TreeSet<Long> births = new TreeSet<>();
    int count = in.readCount(1);
    for (int i = 0; i < count; i++) {
      births.add(in.readNatural());
    }
    return new RightsRow(
        births, in.readBigInteger(), in.readBigInteger(), readSides(in), readSides(in));
  }

  private static TreeMap<Side, BigInteger> readSides(BinaryReader in) {
    TreeMap<Side, BigInteger> sides = new TreeMap<>();
    int count = in.readCount(4);
    for (int i = 0; i < count; i++) {
      Side side = new Side(new ReplicaId(in.readString(), in.readNatural()), in.readNatural());
      sides.put(side, in.readBigInteger());
    }
    return sides;
  }

  /** Estimates the size in bytes. */
  public long size() {
    return 8L
        + 9L * births.size()
        + (added.bitLength() + taken.bitLength()) / 8
        + 32L * (given.size() + received.size());
  }
}
