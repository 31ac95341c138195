package dev.converge.node.index.internal;

import dev.converge.replica.sql.IdOrder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;

/** The entries of an index that lie strictly between two positions. */
public record KeyRange(Position after, Position before) {
  /** Returns the range of the keys from {@code low} up to, but not including, {@code high}. */
  public static KeyRange of(byte[] low, byte[] high) {
    return new KeyRange(new Position(low, ""), new Position(high, ""));
  }

  /** Returns the {@linkplain IndexKeys#REPEATS markers of repeats} of a range of whole keys. */
  KeyRange repeats() {
    return of(
        IndexKeys.concat(IndexKeys.REPEATS, after.key()),
        IndexKeys.concat(IndexKeys.REPEATS, before.key()));
  }

  boolean isEmpty() {
    return Position.ORDER.compare(after, before) >= 0;
  }

  boolean contains(Position entry) {
    return Position.ORDER.compare(entry, after) > 0 && Position.ORDER.compare(entry, before) < 0;
  }

  /** Returns the part of this range that follows a position in the given direction. */
  public KeyRange following(Position last, boolean isDescending) {
    if (isDescending) {
      return Position.ORDER.compare(last, before) < 0 ? new KeyRange(after, last) : this;
    }
    return Position.ORDER.compare(last, after) > 0 ? new KeyRange(last, before) : this;
  }

  /**
   * A position in an index, which is the same on every node.
   *
   * <p>Its components define a message format between workers.
   *
   * @param key the encoded columns
   * @param id the entity; empty for the position before all entries with the key
   */
  @SuppressWarnings("ArrayRecordComponent") // compared by ORDER only
  public record Position(byte[] key, String id) {
    public static final Comparator<Position> ORDER =
        Comparator.comparing(Position::key, IndexKeys.ORDER)
            .thenComparing(Position::id, IdOrder.BY_CODE_POINT);

    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 3;

    /** Returns a stand-in for whichever entries an entity has at present. */
    static Position any(String id) {
      return new Position(new byte[0], id);
    }

    boolean isAny() {
      return key.length == 0;
    }

    /** Returns the version, the key's length, the key and the id, in base64url. */
    public String cursor() {
      byte[] name = id.getBytes(StandardCharsets.UTF_8);
      ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + key.length + name.length);
      bytes.put(VERSION).putShort((short) key.length).put(key).put(name);
      return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }

    /**
     * Parses a {@link #cursor}.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static Position parse(String cursor) {
      byte[] bytes;
      try {
        bytes = Base64.getUrlDecoder().decode(cursor);
      } catch (IllegalArgumentException e) {
        throw malformed();
      }
      if (bytes.length <= HEADER_BYTES || bytes[0] != VERSION) {
        throw malformed();
      }
      int length = ByteBuffer.wrap(bytes).getShort(1);
      int idStart = HEADER_BYTES + length;
      if (length < 1 || length > IndexKeys.MAX_BYTES || idStart >= bytes.length) {
        throw malformed();
      }
      byte[] key = new byte[length];
      System.arraycopy(bytes, HEADER_BYTES, key, 0, length);
      return new Position(
          key, new String(bytes, idStart, bytes.length - idStart, StandardCharsets.UTF_8));
    }

    private static IllegalArgumentException malformed() {
      return new IllegalArgumentException(
          "the cursor is not that of an index query; pass 'next' of the previous page unchanged");
    }
  }
}
