package dev.converge.crdt.clock;

import dev.converge.crdt.algebra.Crdt;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A version vector, often called a vector clock: the highest contiguous sequence number observed
 * from each replica.
 *
 * <p>An absent replica has the value 0. Immutable and thread-safe. With {@code r} replicas, lookups
 * cost O(log r) and all other operations O(r). Operations that change nothing do not allocate. See
 * Parker et al., <em>Detection of Mutual Inconsistency in Distributed Systems</em> (1983).
 *
 * <pre>{@code
 * VersionVector mine = VersionVector.of(Map.of(phone, 3L));
 * VersionVector theirs = VersionVector.of(Map.of(laptop, 1L));
 * Causality how = mine.compare(theirs);                   // CONCURRENT
 * VersionVector both = mine.merge(theirs);                // {laptop=1, phone=3}
 * }</pre>
 */
public final class VersionVector implements Crdt<VersionVector> {
  private static final VersionVector EMPTY = new VersionVector(new ReplicaId[0], new long[0]);

  /** The replicas, sorted and distinct. */
  private final ReplicaId[] replicas;

  /** Never holds 0. */
  private final long[] sequences;

  private VersionVector(ReplicaId[] replicas, long[] sequences) {
    this.replicas = replicas;
    this.sequences = sequences;
  }

  /** Returns the empty vector. */
  public static VersionVector empty() {
    return EMPTY;
  }

  /**
   * Returns a vector with these entries; zeros are left out.
   *
   * @throws IllegalArgumentException if an entry is negative
   */
  public static VersionVector of(Map<ReplicaId, Long> entries) {
    TreeMap<ReplicaId, Long> copy = new TreeMap<>();
    entries.forEach((replica, sequence) -> {
      if (sequence < 0) {
        throw new IllegalArgumentException(
            "version vector entries must not be negative, but found " + replica + "=" + sequence);
      }
      if (sequence > 0) {
        copy.put(replica, sequence);
      }
    });
    return ofSorted(copy);
  }

  /**
   * Returns the vector with the given {@link #lastDots}, which may be in any order.
   *
   * @throws IllegalArgumentException if two dots belong to the same replica
   */
  public static VersionVector ofLastDots(Collection<Dot> dots) {
    Dot[] sorted = dots.toArray(new Dot[0]);
    Arrays.sort(sorted);
    ReplicaId[] replicas = new ReplicaId[sorted.length];
    long[] sequences = new long[sorted.length];
    for (int i = 0; i < sorted.length; i++) {
      replicas[i] = sorted[i].replica();
      sequences[i] = sorted[i].sequence();
      if (i > 0 && replicas[i].equals(replicas[i - 1])) {
        throw new IllegalArgumentException("the version vector has two entries for " + replicas[i]);
      }
    }
    return sorted.length == 0 ? EMPTY : new VersionVector(replicas, sequences);
  }

  private static VersionVector ofSorted(TreeMap<ReplicaId, Long> entries) {
    if (entries.isEmpty()) {
      return EMPTY;
    }
    ReplicaId[] replicas = new ReplicaId[entries.size()];
    long[] sequences = new long[replicas.length];
    int i = 0;
    for (Map.Entry<ReplicaId, Long> entry : entries.entrySet()) {
      replicas[i] = entry.getKey();
      sequences[i++] = entry.getValue();
    }
    return new VersionVector(replicas, sequences);
  }

  private int indexOf(ReplicaId replica) {
    // The ids of one process are mostly the same objects, and comparing objects is quick.
    for (int i = 0; i < replicas.length && i < 8; i++) {
      if (replicas[i] == replica) {
        return i;
      }
    }
    return Arrays.binarySearch(replicas, replica);
  }

  /** Returns the dot if just one has been seen. */
  @Nullable Dot only() {
    return replicas.length == 1 && sequences[0] == 1 ? new Dot(replicas[0], 1) : null;
  }

  /** Returns the highest contiguous sequence number observed from {@code replica}, or 0. */
  public long get(ReplicaId replica) {
    int i = indexOf(replica);
    return i < 0 ? 0 : sequences[i];
  }

  /** Returns whether this vector covers {@code dot}. */
  public boolean contains(Dot dot) {
    return dot.sequence() <= get(dot.replica());
  }

  /**
   * Returns the next dot of {@code replica}.
   *
   * @throws ArithmeticException if the sequence number would exceed 2<sup>63</sup>−1
   */
  public Dot next(ReplicaId replica) {
    return new Dot(replica, Math.addExact(get(replica), 1));
  }

  /** Returns this vector with the entry of {@code replica} raised to at least {@code sequence}. */
  public VersionVector with(ReplicaId replica, long sequence) {
    int i = indexOf(replica);
    if (sequence <= (i < 0 ? 0 : sequences[i])) {
      return this;
    }
    if (i >= 0) {
      long[] copy = sequences.clone();
      copy[i] = sequence;
      return new VersionVector(replicas, copy);
    }
    int at = -i - 1;
    ReplicaId[] ids = new ReplicaId[replicas.length + 1];
    long[] copy = new long[ids.length];
    System.arraycopy(replicas, 0, ids, 0, at);
    System.arraycopy(sequences, 0, copy, 0, at);
    ids[at] = replica;
    copy[at] = sequence;
    System.arraycopy(replicas, at, ids, at + 1, replicas.length - at);
    System.arraycopy(sequences, at, copy, at + 1, sequences.length - at);
    return new VersionVector(ids, copy);
  }

  /** Returns the pointwise maximum of the two vectors. */
  @Override
  public VersionVector merge(VersionVector other) {
    if (covers(other)) {
      return this;
    }
    if (other.covers(this)) {
      return other;
    }
    VersionVector merged = this;
    for (int i = 0; i < other.replicas.length; i++) {
      merged = merged.with(other.replicas[i], other.sequences[i]);
    }
    return merged;
  }

  /** Returns the pointwise minimum of the two vectors. */
  public VersionVector meet(VersionVector other) {
    if (other.covers(this)) {
      return this;
    }
    TreeMap<ReplicaId, Long> least = new TreeMap<>();
    for (int i = 0; i < replicas.length; i++) {
      long sequence = Math.min(sequences[i], other.get(replicas[i]));
      if (sequence > 0) {
        least.put(replicas[i], sequence);
      }
    }
    return ofSorted(least);
  }

  /** Returns whether every entry is at least the corresponding entry of {@code other}. */
  public boolean covers(VersionVector other) {
    if (this == other) {
      return true;
    }
    for (int i = 0; i < other.replicas.length; i++) {
      if (other.sequences[i] > get(other.replicas[i])) {
        return false;
      }
    }
    return true;
  }

  /** Returns the causal relation to {@code other}. */
  public Causality compare(VersionVector other) {
    boolean covers = covers(other);
    boolean covered = other.covers(this);
    if (covers) {
      return covered ? Causality.EQUAL : Causality.AFTER;
    }
    return covered ? Causality.BEFORE : Causality.CONCURRENT;
  }

  /** Returns whether the vector has no entries. */
  public boolean isEmpty() {
    return replicas.length == 0;
  }

  /** The callback of {@link #forEach}. */
  @FunctionalInterface
  public interface EntryConsumer {
    /** Receives a replica and its sequence number, which is positive. */
    void accept(ReplicaId replica, long sequence);
  }

  /** Calls {@code action} for each entry, in replica order, without allocating. */
  public void forEach(EntryConsumer action) {
    for (int i = 0; i < replicas.length; i++) {
      action.accept(replicas[i], sequences[i]);
    }
  }

  /**
   * Lists the last dot of each replica, in the order of the replicas; cheaper than {@link
   * #entries}.
   */
  public List<Dot> lastDots() {
    List<Dot> dots = new ArrayList<>(replicas.length);
    for (int i = 0; i < replicas.length; i++) {
      dots.add(new Dot(replicas[i], sequences[i]));
    }
    return dots;
  }

  /** Returns the non-zero entries by replica. Unmodifiable; rebuilt on each call. */
  public SortedMap<ReplicaId, Long> entries() {
    TreeMap<ReplicaId, Long> entries = new TreeMap<>();
    forEach(entries::put);
    return Collections.unmodifiableSortedMap(entries);
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof VersionVector other
        && Arrays.equals(sequences, other.sequences)
        && Arrays.equals(replicas, other.replicas);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(replicas) + Arrays.hashCode(sequences);
  }

  /** Formats as {@code {node-1=3, node-2=1}}. */
  @Override
  public String toString() {
    return entries().toString();
  }
}
