package dev.converge.crdt.binary;

import dev.converge.crdt.internal.ByteArrays;
import java.util.ArrayList;
import java.util.List;

/**
 * A binary codec for plain immutable values, such as set elements, map keys and register values.
 *
 * <p>A custom codec writes the fields of its class and reads them in the same order. It must encode
 * equal values identically, and {@link #read} must throw a {@code RuntimeException} for input that
 * {@link #write} never produces. Implementations are immutable and thread-safe.
 *
 * @param <E> the element type, which must be immutable and implement {@code equals} and {@code
 *     hashCode}
 */
public interface ElementCodec<E> {
  /** Returns the type's name in the format, such as {@code string}; it never changes. */
  String name();

  /** Writes one value, using at least one byte. */
  void write(BinaryWriter out, E value);

  /**
   * Reads a value written by {@link #write}.
   *
   * @throws DecodingException if the input is not a valid encoding
   */
  E read(BinaryReader in);

  /**
   * Compares in a total order that is the same on every machine, used for elements without dots.
   * The default compares the encoded bytes.
   */
  default int compare(E a, E b) {
    BinaryWriter first = new BinaryWriter();
    BinaryWriter second = new BinaryWriter();
    write(first, a);
    write(second, b);
    return ByteArrays.compareUnsigned(first.buffer(), first.size(), second.buffer(), second.size());
  }

  /**
   * Writes a list of values without its length. A value may be encoded relative to earlier ones.
   */
  default void writeAll(BinaryWriter out, List<? extends E> values) {
    for (E value : values) {
      write(out, value);
    }
  }

  /**
   * Reads values written by {@link #writeAll}.
   *
   * @param count the number of values
   */
  default List<E> readAll(BinaryReader in, int count) {
    in.checkCount(count, 1);
    List<E> values = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      values.add(read(in));
    }
    return values;
  }
}
