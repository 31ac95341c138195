package dev.converge.node.store.type;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import java.util.function.Function;

/**
 * The version header of store messages and buckets. From form 3 on a second byte says the least
 * form that a reader has to know; what it does not know stands at the end. So a later version can
 * add something without losing the nodes that are not upgraded yet.
 *
 * <p>Which nodes read this is known: all that read form 2 of the peers' protocol ({@link
 * dev.converge.pekko.wire.Forms}) do. Those of the first release read form 2 here and nothing else.
 */
public final class StoreForm {
  private static final int WRITTEN = 2;

  private StoreForm() {}

  public static BinaryWriter write(BinaryWriter out) {
    return out.writeByte(WRITTEN);
  }

  /**
   * Reads how it begins, then the rest.
   *
   * @param what it is, for errors
   * @throws WireFormatException if this version cannot read it
   */
  public static <T> T read(BinaryReader in, String what, Function<BinaryReader, T> rest) {
    int form = in.readByte();
    int needed = form > WRITTEN ? in.readByte() : form;
    if (form < WRITTEN || needed > WRITTEN) {
      throw new WireFormatException(
          what
              + " requires format version "
              + needed
              + ", but this node supports version "
              + WRITTEN
              + "; upgrade this node");
    }
    T value = rest.apply(in);
    if (form == WRITTEN) {
      in.expectEnd();
    }
    return value;
  }
}
