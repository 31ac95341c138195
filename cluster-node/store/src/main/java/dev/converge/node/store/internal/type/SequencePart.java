package dev.converge.node.store.internal.type;

import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import java.lang.ref.SoftReference;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The value at a dot of a {@code SequenceValue}: the root of a generation, or the encoded delta of
 * some edits. Thread-safe, and immutable except for a root's cache.
 *
 * <pre>
 * part := 0                                            a root
 *       | 1 replica incarnation sequence weight bytes  the root's dot; a delta in its binary form
 * </pre>
 *
 * @param <S> the CRDT of the delta
 */
public final class SequencePart<S extends Crdt<S>> {
  private static final byte[] NONE = {};

  /**
   * The joined value of a generation's parts, and the store it was computed from.
   *
   * @param <S> the CRDT
   */
  public record Memory<S extends Crdt<S>>(DotFun<SequencePart<S>> store, S value) {}

  private final SequenceKind<S, ?> kind;
  private final @Nullable Dot root;
  private final long weight;
  private final byte[] bytes;

  /**
   * A root's cached join. It is not part of the value, and may be dropped under memory pressure.
   */
  private volatile @Nullable SoftReference<Memory<S>> memory;

  private SequencePart(SequenceKind<S, ?> kind, @Nullable Dot root, long weight, byte[] bytes) {
    this.kind = kind;
    this.root = root;
    this.weight = weight;
    this.bytes = bytes;
  }

  /** Returns the beginning of a generation: its dot is the generation's name. */
  public static <S extends Crdt<S>> SequencePart<S> root(SequenceKind<S, ?> kind) {
    return new SequencePart<>(kind, null, 0, NONE);
  }

  /** Returns the delta of one edit. */
  public static <S extends Crdt<S>> SequencePart<S> of(SequenceKind<S, ?> kind, Dot root, S delta) {
    byte[] bytes = kind.encode(delta);
    return new SequencePart<>(kind, root, 1 + bytes.length / 128, bytes);
  }

  /** Returns the delta of the edits of several parts. */
  public static <S extends Crdt<S>> SequencePart<S> joined(
      SequenceKind<S, ?> kind, Dot root, S delta, long weight) {
    return new SequencePart<>(kind, root, weight, kind.encode(delta));
  }

  public SequenceKind<S, ?> kind() {
    return kind;
  }

  public boolean isRoot() {
    return root == null;
  }

  /** Returns the generation that the part at {@code own} belongs to. */
  public Dot generation(Dot own) {
    return root == null ? own : root;
  }

  /** Returns the number of edits, counting long ones as several. */
  public long weight() {
    return weight;
  }

  public int size() {
    return bytes.length;
  }

  public S delta() {
    return root == null ? kind.empty : kind.decode(bytes);
  }

  public @Nullable Memory<S> memory() {
    SoftReference<Memory<S>> present = memory;
    return present == null ? null : present.get();
  }

  public void remember(Memory<S> latest) {
    memory = new SoftReference<>(latest);
  }

  /** Drops the remembered value; returns whether there was one. */
  public boolean forget() {
    boolean wasThere = memory() != null;
    memory = null;
    return wasThere;
  }

  public void write(BinaryWriter out) {
    Dot of = root;
    if (of == null) {
      out.writeByte(0);
    } else {
      out.writeByte(1).writeString(of.replica().name()).writeVarint(of.replica().incarnation());
      out.writeVarint(of.sequence()).writeVarint(weight).writeBytes(bytes);
    }
  }

  /** Reads what {@link #write} wrote, and validates the delta by decoding it once. */
  public static <S extends Crdt<S>> SequencePart<S> read(SequenceKind<S, ?> kind, BinaryReader in) {
    if (!in.readBoolean()) {
      return root(kind);
    }
    Dot root = new Dot(new ReplicaId(in.readString(), in.readNatural()), in.readNatural());
    long weight = in.readInt(Integer.MAX_VALUE);
    if (weight == 0) {
      throw in.malformed("a sequence part contains no edits");
    }
    byte[] bytes = in.readBytes();
    kind.decode(bytes);
    return new SequencePart<>(kind, root, weight, bytes);
  }

  @Override
  public boolean equals(@Nullable Object o) {
    if (this == o) {
      return true;
    }
    return o instanceof SequencePart<?> other
        && kind == other.kind
        && weight == other.weight
        && (root == null ? other.root == null : root.equals(other.root))
        && Arrays.equals(bytes, other.bytes);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(bytes) + (root == null ? 0 : root.hashCode());
  }

  /** Formats as {@code root}, or {@code n bytes of root's dot}. */
  @Override
  public String toString() {
    return root == null ? "root" : bytes.length + " bytes of " + root;
  }
}
