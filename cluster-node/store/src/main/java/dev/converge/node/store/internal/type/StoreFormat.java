package dev.converge.node.store.internal.type;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import java.util.function.Function;

/**
 * The format version header of store messages and buckets. From version 3 on, a second byte gives
 * the lowest version that a reader must support, and additions are appended at the end. A later
 * release can therefore extend the format without excluding nodes that are not upgraded yet.
 */
public final class StoreFormat {
  private static final int WRITTEN = 2;

  private StoreFormat() {}

  public static BinaryWriter write(BinaryWriter out) {
    return out.writeByte(WRITTEN);
  }

  /**
   * Reads the header, and then the content with {@code rest}.
   *
   * @param what describes the content in error messages
   * @throws WireFormatException if this node does not support the format version
   */
  public static <T> T read(BinaryReader in, String what, Function<BinaryReader, T> rest) {
    int version = in.readByte();
    int needed = version > WRITTEN ? in.readByte() : version;
    if (version < WRITTEN || needed > WRITTEN) {
      throw new WireFormatException(
          what
              + " requires format version "
              + needed
              + ", but this node supports version "
              + WRITTEN
              + "; upgrade this node");
    }
    T value = rest.apply(in);
    if (version == WRITTEN) {
      in.expectEnd();
    }
    return value;
  }
}
