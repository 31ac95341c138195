package dev.converge.replica.journal;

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
import java.util.stream.Stream;

/**
 * What a return in place has removed from a journal, so that whatever was derived from the journal
 * before can be renewed instead of rebuilt.
 *
 * @param before the journal's id while it had the tail
 * @param after its id without the tail
 * @param cutOffs the last remaining LSN of each log that has lost rows
 * @param keys the entities that have lost events
 */
public record RemovedTail(
    ReplicaId before, ReplicaId after, Map<ReplicaId, Long> cutOffs, List<String> keys) {
  /** The name of the value with the last return. */
  public static final String STATE = "removed-tail";

  /** The name of the value with the returns before that one. */
  public static final String EARLIER = "earlier-removed-tails";

  private static final int FORMAT_VERSION = 1;

  /**
   * Reads the last returns that followed each other directly, oldest first. It omits what a newer
   * release wrote, which costs a rebuild. May block.
   */
  public static List<RemovedTail> in(ReplicaLog log) {
    List<RemovedTail> tails = new ArrayList<>();
    readable(log, STATE).map(RemovedTail::decode).ifPresent(tails::add);
    for (RemovedTail it :
        readable(log, EARLIER).map(RemovedTail::decodeAll).orElse(List.of()).reversed()) {
      if (!tails.isEmpty() && it.after.equals(tails.getFirst().before)) {
        tails.addFirst(it);
      }
    }
    return tails;
  }

  private static Optional<byte[]> readable(ReplicaLog log, String state) {
    return log.state(state).filter(bytes -> bytes[0] == FORMAT_VERSION);
  }

  /** Returns what this return and the next one have removed together. */
  public RemovedTail then(RemovedTail next) {
    Map<ReplicaId, Long> lowest = new TreeMap<>(cutOffs);
    next.cutOffs.forEach((origin, lsn) -> lowest.merge(origin, lsn, Math::min));
    List<String> both = Stream.concat(keys.stream(), next.keys.stream()).distinct().toList();
    return new RemovedTail(before, next.after, lowest, both);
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

  /** Returns the value of {@link #EARLIER}. */
  public static byte[] encodeAll(List<RemovedTail> tails) {
    BinaryWriter out = new BinaryWriter().writeByte(FORMAT_VERSION).writeVarint(tails.size());
    tails.forEach(tail -> out.writeBytes(tail.encode()));
    return out.toByteArray();
  }

  private static List<RemovedTail> decodeAll(byte[] bytes) {
    BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
    in.readByte();
    List<RemovedTail> tails = new ArrayList<>();
    for (int left = in.readCount(1); left > 0; left--) {
      tails.add(decode(in.readBytes()));
    }
    in.expectEnd();
    return tails;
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
