package dev.converge.node.store.internal.type;

import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.CrdtCodec;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.binary.ElementCodec;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.sequence.RGA;
import dev.converge.crdt.sequence.Text;
import java.util.ArrayList;
import java.util.List;

/**
 * The operations in which lists and texts differ. Immutable and thread-safe.
 *
 * @param <S> the CRDT of values and deltas
 * @param <C> the content that is inserted and read
 */
public abstract class SequenceKind<S extends Crdt<S>, C> {
  public static final SequenceKind<Text, String> TEXT = new OfText();

  /** The type's name, as in HTTP. */
  public final String name;

  public final S empty;
  private final CrdtCodec<S> codec;

  private SequenceKind(String name, S empty, CrdtCodec<S> codec) {
    this.name = name;
    this.empty = empty;
    this.codec = codec;
  }

  /** Returns a new kind of list. Kinds are compared by identity, so create each one once. */
  public static <E> SequenceKind<RGA<E>, List<E>> listOf(ElementCodec<E> elements) {
    return new OfList<>(elements);
  }

  /** Returns the delta that inserts. */
  public abstract S insert(S value, ReplicaId id, int index, C content);

  /** Returns the delta that deletes. */
  public abstract S delete(S value, int index, int count);

  public abstract int size(S value);

  /** Concatenates the values' visible content. */
  public abstract C content(List<S> values);

  /** Returns the content from {@code from} to {@code to} (exclusive). */
  public abstract C part(S value, int from, int to);

  final byte[] encode(S delta) {
    BinaryWriter out = new BinaryWriter(64);
    codec.write(out, delta);
    return out.toByteArray();
  }

  /** Throws a {@code DecodingException} or an {@code IllegalArgumentException} for other bytes. */
  final S decode(byte[] bytes) {
    BinaryReader in = new BinaryReader(bytes, DecodingLimits.DEFAULT);
    S delta = codec.read(in);
    in.expectEnd();
    return delta;
  }

  private static final class OfText extends SequenceKind<Text, String> {
    OfText() {
      super("text", Text.empty(), Text.codec());
    }

    @Override
    public Text insert(Text value, ReplicaId id, int index, String content) {
      return value.insert(id, index, content);
    }

    @Override
    public Text delete(Text value, int index, int count) {
      return value.delete(index, count);
    }

    @Override
    public int size(Text value) {
      return value.length();
    }

    @Override
    public String content(List<Text> values) {
      if (values.size() == 1) {
        return values.get(0).toString();
      }
      StringBuilder all = new StringBuilder();
      values.forEach(all::append);
      return all.toString();
    }

    @Override
    public String part(Text value, int from, int to) {
      return value.substring(from, to);
    }
  }

  private static final class OfList<E> extends SequenceKind<RGA<E>, List<E>> {
    OfList(ElementCodec<E> elements) {
      super("rga", RGA.<E>empty(), RGA.codec(elements));
    }

    @Override
    public RGA<E> insert(RGA<E> value, ReplicaId id, int index, List<E> content) {
      return value.insertAll(id, index, content);
    }

    @Override
    public RGA<E> delete(RGA<E> value, int index, int count) {
      return value.delete(index, count);
    }

    @Override
    public int size(RGA<E> value) {
      return value.size();
    }

    @Override
    public List<E> content(List<RGA<E>> values) {
      List<E> all = new ArrayList<>();
      values.forEach(value -> value.forEach(all::add));
      return List.copyOf(all);
    }

    @Override
    public List<E> part(RGA<E> value, int from, int to) {
      return value.subList(from, to);
    }
  }
}
