package dev.converge.node.store;

import dev.converge.crdt.Deltas;
import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.binary.Codecs;
import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.crdt.sequence.RGA;
import dev.converge.node.store.internal.type.SequenceKind;
import dev.converge.node.store.internal.type.SequencePart;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A list or text in the store. It consists of deltas of {@link dev.converge.crdt.sequence.RGA} or
 * {@link dev.converge.crdt.sequence.Text}, each stored at a dot; the value is their join.
 *
 * <p><b>Parts.</b> Each edit creates a part. As in a log-structured merge-tree, a writer merges its
 * most recent parts into the new one when they are no larger than it, up to about 32 KiB. For
 * {@code e} edits totaling {@code n} bytes, each writer therefore has O(log e + n / 32 KiB) parts,
 * and each edit is written O(log e) times.
 *
 * <p><b>Generations.</b> The first edit creates a root, and every part refers to the root of the
 * sequence that it edits. Deleting the key removes the root, so a deletion wins over concurrent
 * edits of the sequence that it observed: parts without a root are invisible and are garbage
 * collected. A write after the deletion creates a new root. Two sequences that are created
 * concurrently under one key also have separate roots, and are concatenated in the order of their
 * roots.
 *
 * <p><b>Element ids</b> include the writer's name and process run, so a node that has lost its
 * state never reuses an id.
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas. The join of the parts is cached in their root and reused by later states, so an
 * edit or a read takes O(parts + new parts · log n), and reading the entire content takes O(n).
 *
 * @param <S> the CRDT of a generation
 * @param <C> the content: a {@code String}, or a {@code List} of JSON values
 */
public final class SequenceValue<S extends Crdt<S>, C> implements CausalCrdt<SequenceValue<S, C>> {
  /** The maximum size up to which parts are merged. */
  private static final int MAX_JOINED_BYTES = 32 << 10;

  static final int PART = 8 << 10;

  @InternalApi
  public static final SequenceKind<RGA<JsonValue>, List<JsonValue>> LIST =
      SequenceKind.listOf(Codecs.as("json", Codecs.string(), JsonValue::text, JsonValue::parse));

  private final SequenceKind<S, C> kind;
  private final Causal<DotFun<SequencePart<S>>> causal;

  /** True for a delta that only deletes. */
  private final boolean isDeletion;

  /**
   * True for a state of the store. Only these share the cache in their roots, because the edits in
   * any other value may never be committed.
   */
  private final boolean isStored;

  /** The last joins of this value or of one that it includes, by root. Replaced, never modified. */
  private volatile Map<Dot, SequencePart.Memory<S>> joins = Map.of();

  private record Generation<S>(Dot root, S value) {}

  private SequenceValue(
      SequenceKind<S, C> kind,
      Causal<DotFun<SequencePart<S>>> causal,
      boolean isDeletion,
      boolean isStored) {
    this.kind = kind;
    this.causal = causal;
    this.isDeletion = isDeletion;
    this.isStored = isStored;
  }

  static <S extends Crdt<S>, C> CausalType<SequenceValue<S, C>> type(SequenceKind<S, C> kind) {
    return CausalType.of(
        kind.name,
        DotFun.<SequencePart<S>>none(),
        causal -> new SequenceValue<>(kind, causal, false, true),
        store -> check(kind, store));
  }

  private static void check(SequenceKind<?, ?> kind, DotFun<?> store) {
    for (Map.Entry<Dot, ?> e : store) {
      if (!(e.getValue() instanceof SequencePart<?> part) || part.kind() != kind) {
        throw new IllegalArgumentException(
            "the value at " + e.getKey() + " is not a part of a " + kind.name);
      }
    }
  }

  @Override
  @InternalApi
  public Causal<DotFun<SequencePart<S>>> causal() {
    return causal;
  }

  @Override
  public SequenceValue<S, C> merge(SequenceValue<S, C> other) {
    Causal<DotFun<SequencePart<S>>> merged = causal.merge(other.causal);
    SequenceValue<S, C> result = this;
    if (merged != causal) {
      result = new SequenceValue<>(kind, merged, isDeletion && other.isDeletion, false);
      result.joins = joins.isEmpty() ? other.joins : joins;
    }
    return Deltas.merged(this, other, result);
  }

  /**
   * Returns whether this is a delta that only deletes. Such a delta still adds a few bytes, and the
   * deleted content occupies space until the key is deleted.
   */
  public boolean isDeletion() {
    return isDeletion;
  }

  /** Restores {@link #isDeletion} of a delta that was decoded, since the encoding lacks it. */
  @SuppressWarnings("unchecked") // the result has the class and the kind of the argument
  @InternalApi
  public static <V> V markedIf(boolean isDeletion, V delta) {
    return isDeletion && delta instanceof SequenceValue<?, ?> edit ? (V) edit.asDeletion() : delta;
  }

  private SequenceValue<S, C> asDeletion() {
    return new SequenceValue<>(kind, causal, true, false);
  }

  // Reading

  /** Returns whether the root was removed; false for a root that has not arrived yet. */
  private boolean isRemoved(Dot root) {
    return isRemoved(root, causal.store(), causal.context());
  }

  private static boolean isRemoved(Dot root, DotFun<?> store, CausalContext context) {
    return !store.contains(root) && context.contains(root);
  }

  /** Returns the live generations with their parts joined, in the order of their roots. */
  private List<Generation<S>> generations() {
    DotFun<SequencePart<S>> store = causal.store();
    TreeMap<Dot, List<Map.Entry<Dot, SequencePart<S>>>> parts = new TreeMap<>();
    for (Map.Entry<Dot, SequencePart<S>> e : store) {
      parts.computeIfAbsent(e.getValue().generation(e.getKey()), _ -> new ArrayList<>()).add(e);
    }
    List<Generation<S>> generations = new ArrayList<>(1);
    Map<Dot, SequencePart.Memory<S>> latest = new HashMap<>(2);
    parts.forEach((root, own) -> {
      if (!isRemoved(root)) {
        SequencePart.Memory<S> join = joined(root, own);
        latest.put(root, join);
        generations.add(new Generation<>(root, join.value()));
      }
    });
    joins = latest;
    return generations;
  }

  /**
   * Returns the join of the parts. SUBTLE: while its root exists a generation only grows, because a
   * part is removed only when another includes it. A cached join therefore stays valid.
   */
  private SequencePart.Memory<S> joined(
      Dot generation, List<Map.Entry<Dot, SequencePart<S>>> parts) {
    SequencePart<S> root = isStored ? causal.store().get(generation) : null;
    SequencePart.Memory<S> known = joins.get(generation);
    if (known == null && root != null) {
      known = root.memory();
    }
    if (known != null && known.store() == causal.store()) {
      return known;
    }
    List<Map.Entry<Dot, SequencePart<S>>> more = new ArrayList<>();
    for (Map.Entry<Dot, SequencePart<S>> part : parts) {
      if (!part.getValue().isRoot() && (known == null || !known.store().contains(part.getKey()))) {
        more.add(part);
      }
    }
    // Approximates the order of creation, so that few elements have to wait for others.
    more.sort(Comparator.comparingLong(part -> part.getKey().sequence()));
    S value = known == null ? kind.empty : known.value();
    for (Map.Entry<Dot, SequencePart<S>> part : more) {
      value = value.merge(part.getValue().delta());
    }
    SequencePart.Memory<S> join = new SequencePart.Memory<>(causal.store(), value);
    if (root != null) {
      root.remember(join);
    }
    return join;
  }

  /** Returns the entire text or list. O(n). */
  public C content() {
    List<S> values = new ArrayList<>(1);
    generations().forEach(generation -> values.add(generation.value()));
    return kind.content(values);
  }

  /**
   * Returns the content as it is now, in parts of at most {@link #PART} code points or elements,
   * each made when it is asked for.
   */
  List<Supplier<C>> parts() {
    List<Supplier<C>> parts = new ArrayList<>();
    for (Generation<S> generation : generations()) {
      int size = kind.size(generation.value());
      for (int from = 0; from < size; from += PART) {
        int begin = from;
        int end = Math.min(size, from + PART);
        parts.add(() -> kind.part(generation.value(), begin, end));
      }
    }
    return parts;
  }

  /** Returns the number of code points or elements. */
  public int size() {
    int size = 0;
    for (Generation<S> generation : generations()) {
      size += kind.size(generation.value());
    }
    return size;
  }

  // Editing

  /**
   * Returns the delta that inserts {@code content} before the element or code point at {@code
   * index}.
   *
   * @throws IndexOutOfBoundsException if {@code index} is negative or greater than {@link #size}
   * @throws IllegalArgumentException if a string contains an unpaired surrogate
   */
  public SequenceValue<S, C> insert(Writer writer, int index, C content) {
    var whole = Deltas.whole(this);
    List<Generation<S>> generations = whole.generations();
    int before = 0;
    for (Generation<S> generation : generations) {
      int size = kind.size(generation.value());
      if (index <= before + size) {
        S delta = kind.insert(generation.value(), writer.elements(), index - before, content);
        return whole.delta(
            writer, List.of(new Generation<>(generation.root(), delta)), Edit.INSERT);
      }
      before += size;
    }
    if (!generations.isEmpty() || index != 0) {
      throw new IndexOutOfBoundsException(
          "index " + index + " is out of bounds for length " + before);
    }
    S delta = kind.insert(kind.empty, writer.elements(), 0, content);
    return whole.delta(
        writer, List.of(new Generation<>(whole.causal.next(writer.replica()), delta)), Edit.BEGIN);
  }

  /** Returns the whole sequence after {@link #insert}. */
  public SequenceValue<S, C> withInserted(Writer writer, int index, C content) {
    return merge(insert(writer, index, content));
  }

  /**
   * Returns the delta that deletes {@code count} elements or code points, starting at {@code
   * index}. Elements that are concurrently inserted into that range are not deleted.
   *
   * @throws IndexOutOfBoundsException if the range is out of bounds
   */
  public SequenceValue<S, C> delete(Writer writer, int index, int count) {
    if (index < 0 || count < 0) {
      throw new IndexOutOfBoundsException("index and count must not be negative");
    }
    List<Generation<S>> deltas = new ArrayList<>(1);
    int before = 0;
    int left = count;
    var whole = Deltas.whole(this);
    for (Generation<S> generation : whole.generations()) {
      int size = kind.size(generation.value());
      int from = Math.max(index - before, 0);
      int here = Math.min(left, size - from);
      if (here > 0) {
        deltas.add(
            new Generation<>(generation.root(), kind.delete(generation.value(), from, here)));
        left -= here;
      }
      before += size;
    }
    if (left > 0 || index > before) {
      throw new IndexOutOfBoundsException(
          "count " + count + " at index " + index + " is out of bounds for length " + before);
    }
    return whole.delta(writer, deltas, Edit.DELETE);
  }

  /** Returns the whole sequence after {@link #delete}. */
  public SequenceValue<S, C> withDeleted(Writer writer, int index, int count) {
    return merge(delete(writer, index, count));
  }

  private enum Edit {
    /** The first one, which makes the root. */
    BEGIN,
    INSERT,
    DELETE
  }

  private SequenceValue<S, C> delta(Writer writer, List<Generation<S>> deltas, Edit edit) {
    ReplicaId replica = writer.replica();
    long next = causal.next(replica).sequence();
    Map<Dot, SequencePart<S>> written = new HashMap<>();
    List<Dot> replaced = new ArrayList<>(garbage(causal.store(), causal.context()));
    if (edit == Edit.BEGIN) {
      written.put(new Dot(replica, next++), SequencePart.root(kind));
    }
    for (Generation<S> change : deltas) {
      if (!change.value().equals(kind.empty)) {
        SequencePart<S> part = SequencePart.of(kind, change.root(), change.value());
        written.put(new Dot(replica, next++), withEarlier(replica, change, part, replaced));
      }
    }
    return Deltas.mutated(
        this,
        new SequenceValue<>(
            kind, Causal.delta(DotFun.of(written), replaced), edit == Edit.DELETE, false));
  }

  /**
   * Merges the writer's most recent parts into a new one, as long as each is no heavier than the
   * result so far. Joins are idempotent, so a gap between process runs does not matter.
   */
  private SequencePart<S> withEarlier(
      ReplicaId replica, Generation<S> change, SequencePart<S> part, List<Dot> replaced) {
    List<Map.Entry<Dot, SequencePart<S>>> own = new ArrayList<>();
    for (Map.Entry<Dot, SequencePart<S>> e : causal.store()) {
      if (e.getKey().replica().equals(replica)
          && !e.getValue().isRoot()
          && e.getValue().generation(e.getKey()).equals(change.root())) {
        own.add(e);
      }
    }
    own.sort(Comparator.comparingLong(e -> -e.getKey().sequence()));
    long weight = part.weight();
    long bytes = part.size();
    S joined = change.value();
    int count = 0;
    for (Map.Entry<Dot, SequencePart<S>> earlier : own) {
      SequencePart<S> last = earlier.getValue();
      bytes += last.size();
      if (last.weight() > weight || bytes > MAX_JOINED_BYTES) {
        break;
      }
      joined = last.delta().merge(joined);
      weight = Math.min(weight + last.weight(), Integer.MAX_VALUE);
      replaced.add(earlier.getKey());
      count++;
    }
    return count == 0 ? part : SequencePart.joined(kind, change.root(), joined, weight);
  }

  // Garbage after removals

  /** Returns the dots of the parts whose generation was deleted. */
  public static List<Dot> garbage(DotFun<?> store, CausalContext context) {
    List<Dot> garbage = new ArrayList<>(0);
    for (Map.Entry<Dot, ?> e : store) {
      Dot root = ((SequencePart<?>) e.getValue()).generation(e.getKey());
      if (isRemoved(root, store, context)) {
        garbage.add(e.getKey());
      }
    }
    return garbage;
  }

  /** Returns the roots that received parts refer to but that have not arrived yet. */
  public static List<Dot> missingRoots(DotFun<?> store, CausalContext context) {
    List<Dot> missing = new ArrayList<>(0);
    for (Map.Entry<Dot, ?> e : store) {
      Dot root = ((SequencePart<?>) e.getValue()).generation(e.getKey());
      if (!context.contains(root)) {
        missing.add(root);
      }
    }
    return missing;
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof SequenceValue<?, ?> other
        && kind == other.kind
        && causal.equals(other.causal);
  }

  @Override
  public int hashCode() {
    return causal.hashCode();
  }

  /** Returns the content. */
  @Override
  public String toString() {
    return String.valueOf(content());
  }
}
