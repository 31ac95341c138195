package dev.converge.replica.journal.row;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A compact encoding of a row's dependencies: for each replica its number in this database and the
 * LSN, both in the variable length of LEB128 (seven bits a byte, low ones first).
 *
 * <p>Remembers the last vector, because rows of one commit have the same. Not thread-safe.
 */
public final class DependencyCodec {
  private VersionVector lastVector = VersionVector.empty();
  private byte[] lastBytes = new byte[0];

  /** Returns the bytes of {@code vector}; empty for an empty one. */
  public byte[] bytes(VersionVector vector, ToIntFunction<ReplicaId> numberOf) {
    if (vector != lastVector && !vector.equals(lastVector)) {
      BinaryWriter out = new BinaryWriter(32);
      vector.forEach(
          (replica, lsn) -> out.writeVarint(numberOf.applyAsInt(replica)).writeVarint(lsn));
      lastBytes = out.toByteArray();
      lastVector = vector;
    }
    return lastBytes;
  }

  /**
   * Returns the vector of {@code bytes}.
   *
   * @throws IllegalArgumentException if they are malformed, or name a replica that is not known
   */
  public VersionVector vector(byte[] bytes, IntFunction<@Nullable ReplicaId> replicaOf) {
    if (Arrays.equals(bytes, lastBytes)) {
      return lastVector;
    }
    Map<ReplicaId, Long> entries = new TreeMap<>();
    BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
    try {
      while (in.remaining() > 0) {
        int number = in.readInt(Integer.MAX_VALUE);
        ReplicaId replica = replicaOf.apply(number);
        if (replica == null) {
          throw new IllegalArgumentException("unknown replica number " + number);
        }
        entries.put(replica, in.readNatural());
      }
    } catch (DecodingException e) {
      throw new IllegalArgumentException(
          "a version vector of " + bytes.length + " bytes is truncated", e);
    }
    lastVector = VersionVector.of(entries);
    lastBytes = bytes;
    return lastVector;
  }
}
