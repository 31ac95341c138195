package dev.converge.pekko.journal;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a journal's last return in place has removed, so that whatever was derived from the journal
 * before can be renewed instead of rebuilt.
 *
 * <p>For Converge's own modules; not part of the API.
 *
 * @param before the journal's id while it had the tail
 * @param after its id without the tail
 * @param cutOffs the last remaining LSN of each log that has lost rows
 * @param keys the entities that have lost events
 */
public record RemovedTail(
    ReplicaId before, ReplicaId after, Map<ReplicaId, Long> cutOffs, List<String> keys) {
  /** The name of the stored value. */
  public static final String STATE = "removed-tail";

  private static final int FORMAT_VERSION = 1;

  /** Reads the value; empty also if a newer release wrote it, which costs a rebuild. May block. */
  public static Optional<RemovedTail> in(ReplicaLog log) {
    return log.state(STATE).filter(bytes -> bytes[0] == FORMAT_VERSION).map(RemovedTail::decode);
  }

  /** Returns log positions without the removed rows. */
  public VersionVector cut(VersionVector positions) {
    Map<ReplicaId, Long> kept = new TreeMap<>(positions.entries());
    kept.replaceAll((origin, lsn) -> Math.min(lsn, cutOffs.getOrDefault(origin, lsn)));
    kept.values().removeIf(lsn -> lsn == 0);
    return VersionVector.of(kept);
  }

  public byte[] encode() {
    BinaryWriter out = new BinaryWriter().writeByte(FORMAT_VERSION);
    write(write(out, before), after).writeVarint(cutOffs.size());
    new TreeMap<>(cutOffs).forEach((origin, lsn) -> write(out, origin).writeVarint(lsn));
    out.writeVarint(keys.size());
    keys.forEach(out::writeString);
    return out.toByteArray();
  }

  private static BinaryWriter write(BinaryWriter out, ReplicaId replica) {
    return out.writeString(replica.name()).writeVarint(replica.incarnation());
  }

  static RemovedTail decode(byte[] bytes) {
    BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
    in.readByte();
    ReplicaId before = replica(in);
    ReplicaId after = replica(in);
    Map<ReplicaId, Long> cutOffs = new TreeMap<>();
    for (int left = in.readCount(3); left > 0; left--) {
      cutOffs.put(replica(in), in.readNatural());
    }
    List<String> keys = new ArrayList<>();
    for (int left = in.readCount(1); left > 0; left--) {
      keys.add(in.readString());
    }
    in.expectEnd();
    return new RemovedTail(before, after, cutOffs, keys);
  }

  private static ReplicaId replica(BinaryReader in) {
    return new ReplicaId(in.readString(), in.readNatural());
  }
}
