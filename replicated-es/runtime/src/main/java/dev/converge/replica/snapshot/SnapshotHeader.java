package dev.converge.replica.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.crdt.internal.Sha256;
import dev.converge.entity.internal.types.WireException;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The part of a stored snapshot that is readable without its entity's type, for compaction and
 * repair.
 *
 * @param schemaVersion the schema version of its events
 * @param stateVersion the version of its state
 * @param position a journal position that precedes all rows of the entity that it does not cover
 * @param covered {origin → LSN} of the last event that it covers from each origin
 * @param size the number of events that it covers
 * @param dropped the dots of the events of which only the effect remains. A future event that has
 *     not seen one of them needs an older snapshot
 */
public record SnapshotHeader(
    int schemaVersion,
    int stateVersion,
    long position,
    VersionVector covered,
    long size,
    VersionVector dropped) {
  /** The form of a checkpoint of events without fields. */
  static final int PLAIN = 1;

  /** The form of others, if it has no numbered requests. */
  static final int WITH_FIELDS = 2;

  /** The form of those that have. */
  static final int WITH_NUMBERS = 3;

  /** The form of those that are tentative or omit rivals, and the newest that this code reads. */
  static final int WITH_OMISSIONS = 4;

  private static final int HASH_LENGTH = 32;
  private static final ObjectMapper MAPPER = CBORMapper.builder().build();

  /**
   * Reads the header; checks the hash over all bytes.
   *
   * @throws WireException if the bytes are damaged, or of a newer form than this node knows
   */
  public static SnapshotHeader read(byte[] checkpoint) {
    return of(open(checkpoint));
  }

  /**
   * Returns the time of the last event that a checkpoint covers; zero if there is none.
   *
   * @throws WireException as above
   */
  public static HybridTimestamp timeOf(byte[] checkpoint) {
    return Parts.time(open(checkpoint), 7);
  }

  /**
   * Returns the dots of the events that a checkpoint covers.
   *
   * @throws WireException as above
   */
  public static VersionVector dotsOf(byte[] checkpoint) {
    return Parts.vector(open(checkpoint), 9);
  }

  /**
   * Rewrites a checkpoint for a journal in which the entity's rows have other positions.
   *
   * @param position no row of the entity that is not covered is at it or before
   * @throws WireException as above
   */
  public static byte[] movedTo(long position, byte[] checkpoint) {
    ArrayNode body = (ArrayNode) open(checkpoint);
    body.set(3, LongNode.valueOf(position));
    byte[] moved = seal(body);
    return isSealed(checkpoint) ? moved : shortened(moved);
  }

  /**
   * Returns a small checkpoint in a shorter format, which releases up to 0.6.0 cannot read, and any
   * other unchanged.
   */
  public static byte[] shortened(byte[] checkpoint) {
    byte[] packed = ShortForm.pack(bodyOf(checkpoint));
    return packed == null ? checkpoint : packed;
  }

  static SnapshotHeader of(JsonNode body) {
    return new SnapshotHeader(
        Parts.integer(body, 1),
        Parts.integer(body, 2),
        Parts.number(body, 3),
        Parts.vector(body, 4),
        Parts.number(body, 5),
        Parts.vector(body, 6));
  }

  ArrayNode start(int form) {
    ArrayNode body = MAPPER.createArrayNode();
    body.add(form).add(schemaVersion).add(stateVersion).add(position);
    return body.add(Parts.of(covered)).add(size).add(Parts.of(dropped));
  }

  /** Returns the bytes of a body: its SHA-256, then itself. */
  static byte[] seal(ArrayNode body) {
    try {
      byte[] bytes = MAPPER.writeValueAsBytes(body);
      byte[] sealed = Arrays.copyOf(sha256(bytes, 0), HASH_LENGTH + bytes.length);
      System.arraycopy(bytes, 0, sealed, HASH_LENGTH, bytes.length);
      return sealed;
    } catch (IOException e) {
      throw new WireException("cannot encode a snapshot: " + e.getMessage(), e);
    }
  }

  /** Returns the body of what {@link #seal} or {@link #shortened} wrote. */
  static JsonNode open(byte[] sealed) {
    try {
      JsonNode body =
          isSealed(sealed)
              ? MAPPER.readTree(sealed, HASH_LENGTH, sealed.length - HASH_LENGTH)
              : MAPPER.readTree(bodyOf(sealed));
      int form = Parts.integer(body, 0);
      if (form < PLAIN || form > WITH_OMISSIONS) {
        throw new WireException(
            "the snapshot has format version "
                + form
                + ", but this node reads versions up to "
                + WITH_OMISSIONS,
            null);
      }
      return body;
    } catch (IOException e) {
      throw new WireException("invalid snapshot: " + e.getMessage(), e);
    }
  }

  private static byte[] bodyOf(byte[] checkpoint) {
    if (isSealed(checkpoint)) {
      return Arrays.copyOfRange(checkpoint, HASH_LENGTH, checkpoint.length);
    }
    if (ShortForm.matches(checkpoint)) {
      return ShortForm.unpack(checkpoint);
    }
    throw new WireException("the snapshot is damaged: it does not match its hash", null);
  }

  private static boolean isSealed(byte[] bytes) {
    return bytes.length > HASH_LENGTH
        && Arrays.equals(bytes, 0, HASH_LENGTH, sha256(bytes, HASH_LENGTH), 0, HASH_LENGTH);
  }

  private static byte[] sha256(byte[] bytes, int from) {
    MessageDigest digest = Sha256.digest();
    digest.update(bytes, from, bytes.length - from);
    return digest.digest();
  }
}
