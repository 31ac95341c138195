package dev.converge.replica.entity.storage;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.RepeatedEvent;
import dev.converge.replica.journal.history.ResultRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a fold has found for some consecutive events, without what their rows say. The format is in
 * replicated-es/FORMATS.md.
 *
 * @param before the dots of all earlier events
 * @param lsnsBefore the same as {origin → LSN}
 * @param isForStates whether its fold stored states, so that one is near
 * @param state the encoded state before the first event, or null
 * @param stateBytes the estimated heap of the states
 * @param duplicates those that an event handler can notice
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ResultBlock(
    VersionVector before,
    VersionVector lsnsBefore,
    boolean isFinal,
    boolean isForStates,
    byte @Nullable [] state,
    long stateBytes,
    List<RepeatedEvent> duplicates,
    List<Item> items) {
  private static final int FORMAT = 1;

  /** One event; see {@link OutcomeCodec} for its outcome. */
  record Item(Dot dot, long lsn, long position, byte[] outcome) {}

  /** Returns the number of events before the block. */
  long first() {
    return HistoryFold.Position.of(before).events();
  }

  long end() {
    return first() + items.size();
  }

  /** Returns the dots before an offset in the block. */
  VersionVector versionAt(int offset) {
    return advanced(before, offset, item -> item.dot().sequence());
  }

  VersionVector lsnsAt(int offset) {
    return advanced(lsnsBefore, offset, Item::lsn);
  }

  VersionVector after() {
    return versionAt(items.size());
  }

  private VersionVector advanced(VersionVector start, int offset, ToLongFunction<Item> number) {
    VersionVector vector = start;
    for (int i = offset - 1; i >= 0; i--) {
      Item item = items.get(i);
      if (vector.get(item.dot().replica()) < number.applyAsLong(item)) {
        vector = vector.with(item.dot().replica(), number.applyAsLong(item));
      }
    }
    return vector;
  }

  ResultRow toRow(long stamp) {
    List<ReplicaId> replicas = List.copyOf(after().entries().keySet());
    long[] lsns = replicas.stream().mapToLong(lsnsBefore::get).toArray();
    BinaryWriter out = new BinaryWriter().writeByte(FORMAT).writeVarint(replicas.size());
    for (ReplicaId replica : replicas) {
      OutcomeCodec.writeReplica(out, replica);
      out.writeVarint(before.get(replica)).writeVarint(lsnsBefore.get(replica));
    }
    out.writeVarint(items.size());
    long position = 0;
    for (Item item : items) {
      int replica = replicas.indexOf(item.dot().replica());
      out.writeVarint(replica).writeVarint(item.lsn() - lsns[replica]);
      out.writeZigZag(item.position() - position).writeBytes(item.outcome());
      lsns[replica] = item.lsn();
      position = item.position();
    }
    out.writeVarint(duplicates.size());
    for (RepeatedEvent one : duplicates) {
      OutcomeCodec.writeDot(out, one.dot());
      OutcomeCodec.writeDot(out, one.counted());
    }
    out.writeBoolean(isFinal).writeBoolean(isForStates).writeVarint(stateBytes);
    if (state != null) {
      out.writeBytes(state);
    }
    long lowest = items.stream().mapToLong(Item::position).min().orElseThrow();
    return new ResultRow(first(), lowest - 1, stamp, out.toByteArray());
  }

  static ResultBlock decode(byte[] bytes) {
    BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
    if (in.readByte() != FORMAT) {
      throw in.malformed("unknown format version");
    }
    ReplicaId[] replicas = new ReplicaId[in.readCount(1)];
    long[] sequences = new long[replicas.length];
    long[] lsns = new long[replicas.length];
    VersionVector before = VersionVector.empty();
    VersionVector lsnsBefore = VersionVector.empty();
    for (int i = 0; i < replicas.length; i++) {
      replicas[i] = OutcomeCodec.readReplica(in);
      sequences[i] = in.readNatural();
      lsns[i] = in.readNatural();
      before = before.with(replicas[i], sequences[i]);
      lsnsBefore = lsnsBefore.with(replicas[i], lsns[i]);
    }
    List<Item> items = new ArrayList<>();
    long position = 0;
    for (int left = in.readCount(1); left > 0; left--) {
      int i = in.readInt(replicas.length - 1);
      lsns[i] += in.readNatural();
      position += in.readZigZag();
      items.add(new Item(new Dot(replicas[i], ++sequences[i]), lsns[i], position, in.readBytes()));
    }
    List<RepeatedEvent> duplicates = new ArrayList<>();
    for (int left = in.readCount(1); left > 0; left--) {
      duplicates.add(new RepeatedEvent(OutcomeCodec.readDot(in), OutcomeCodec.readDot(in)));
    }
    boolean isFinal = in.readBoolean();
    boolean isForStates = in.readBoolean();
    long stateBytes = in.readNatural();
    byte[] state = in.remaining() > 0 ? in.readBytes() : null;
    return new ResultBlock(
        before, lsnsBefore, isFinal, isForStates, state, stateBytes, duplicates, items);
  }
}
