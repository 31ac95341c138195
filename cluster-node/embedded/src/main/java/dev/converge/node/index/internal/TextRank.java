package dev.converge.node.index.internal;

import dev.converge.node.index.internal.KeyRange.Position;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The order of the matches of a search: by their <em>tier</em>, which is the last column that the
 * match needs, then by their <em>rank</em>, then by id. Pure.
 *
 * <p>Both depend on nothing but the query and the entity itself. BM25 would weigh words by their
 * frequency in all documents, which reveals those that a user may not read, differs between
 * partitions and nodes, and must score every match. The rank does not even depend on the query, so
 * it can be part of the row id, in whose order FTS5 finds matches.
 */
public final class TextRank {
  static final int BITS = 36;

  private static final int HASH_BITS = 24;
  private static final int LENGTH_BITS = 7;
  private static final int MAX_FIRST_COLUMN = 31;
  private static final int EXACT_LENGTHS = 64;
  private static final int KEY_BYTES = 2 + Long.BYTES;

  private TextRank() {}

  /**
   * Returns the length of the first column, the length of all columns, and a hash of the id. The
   * hash keeps ties few, as a page must read all of a tie.
   */
  public static long of(String id, String words) {
    int first = 0;
    int all = 0;
    int joined = words.indexOf(Words.JOINED);
    for (int i = 0; i < (joined < 0 ? words.length() : joined); i++) {
      if ((i == 0 || words.charAt(i - 1) == ' ') && !words.startsWith(Words.GAP, i)) {
        first += words.charAt(i) == '0' ? 1 : 0;
        all++;
      }
    }
    long length = all < EXACT_LENGTHS ? all : EXACT_LENGTHS + (all - EXACT_LENGTHS) / 32;
    long lengths =
        ((long) Math.min(first, MAX_FIRST_COLUMN) << LENGTH_BITS)
            | Math.min(length, (1 << LENGTH_BITS) - 1);
    return (lengths << HASH_BITS) | hash(id);
  }

  private static int hash(String id) {
    try {
      byte[] sha = MessageDigest.getInstance("SHA-256").digest(id.getBytes(StandardCharsets.UTF_8));
      return ByteBuffer.wrap(sha).getInt() >>> (Integer.SIZE - HASH_BITS);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM lacks SHA-256", e);
    }
  }

  static Position position(int tier, long rank, String id) {
    ByteBuffer key = ByteBuffer.allocate(KEY_BYTES);
    return new Position(key.put((byte) IndexKeys.TEXT).put((byte) tier).putLong(rank).array(), id);
  }

  /** Returns whether {@link #position} can have made this position. */
  public static boolean isValid(Position position) {
    byte[] key = position.key();
    return key.length == KEY_BYTES
        && key[0] == IndexKeys.TEXT
        && tierOf(position) >= 0
        && rankOf(position) >>> BITS == 0;
  }

  static int tierOf(Position position) {
    return position.key()[1];
  }

  static long rankOf(Position position) {
    return ByteBuffer.wrap(position.key()).getLong(2);
  }
}
