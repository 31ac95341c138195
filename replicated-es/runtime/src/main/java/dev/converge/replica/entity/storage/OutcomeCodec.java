package dev.converge.replica.entity.storage;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.StoredEvents;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.Schema;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Encodes an outcome without its event. One that was applied without a conflict has no bytes. */
final class OutcomeCodec {
  private static final byte[] PLAIN = {};
  private static final int APPLY = 0;
  private static final int APPLY_WITH_REASON = 1;
  private static final int DISCARD = 2;
  private static final int REPLACE = 3;
  private static final int ESCALATE = 4;

  private OutcomeCodec() {}

  static <E> byte[] encode(EntityKind<?, E, ?> kind, Folded<E> outcome) {
    if (outcome.concurrentWith().isEmpty() && Decision.<E>apply().equals(outcome.decision())) {
      return PLAIN;
    }
    BinaryWriter out = new BinaryWriter();
    writeDecision(out, kind, outcome.decision());
    Dot original = outcome.duplicateOf();
    out.writeBoolean(original != null);
    if (original != null) {
      writeDot(out, original);
    }
    writeDots(out, outcome.concurrentWith());
    return out.toByteArray();
  }

  static <E> Folded<E> decode(
      Schema<E> schema, ReplicatedEvent<E> event, byte[] bytes, boolean isFinal) {
    if (bytes.length == 0) {
      return new Folded<>(event, Decision.apply(), List.of(), null, isFinal);
    }
    BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
    Decision<E> decision = readDecision(in, schema);
    Dot original = in.readBoolean() ? readDot(in) : null;
    return new Folded<>(event, decision, readDots(in), original, isFinal);
  }

  private static <E> void writeDecision(
      BinaryWriter out, EntityKind<?, E, ?> kind, Decision<E> decision) {
    switch (decision) {
      case Decision.Discard<E> discard -> out.writeByte(DISCARD).writeString(discard.reason());
      case Decision.Escalate<E> escalate ->
          out.writeByte(ESCALATE).writeString(escalate.reason()).writeBoolean(escalate.applied());
      case Decision.Replace<E> replace -> {
        Schema<E> schema = kind.schema();
        byte[] payload = schema.encode(replace.event());
        // Unlike a command's events, a replacement has never passed through the codec.
        StoredEvents.exact(
            kind.type(), replace.event(), schema.decode(payload, schema.schemaVersion()));
        out.writeByte(REPLACE).writeBytes(payload).writeString(replace.reason());
      }
      case Decision.Apply<E> apply -> {
        String reason = apply.reason();
        out.writeByte(reason == null ? APPLY : APPLY_WITH_REASON);
        if (reason != null) {
          out.writeString(reason);
        }
      }
    }
  }

  private static <E> Decision<E> readDecision(BinaryReader in, Schema<E> schema) {
    return switch (in.readByte()) {
      case APPLY -> Decision.apply();
      case APPLY_WITH_REASON -> new Decision.Apply<>(in.readString());
      case DISCARD -> new Decision.Discard<>(in.readString());
      case REPLACE ->
          new Decision.Replace<>(
              schema.decode(in.readBytes(), schema.schemaVersion()), in.readString());
      case ESCALATE -> new Decision.Escalate<>(in.readString(), in.readBoolean());
      default -> throw in.malformed("unknown decision");
    };
  }

  /** Writes each replica's dots as runs of equal distances, because there can be thousands. */
  private static void writeDots(BinaryWriter out, List<Dot> dots) {
    Map<ReplicaId, List<Dot>> byReplica = new LinkedHashMap<>();
    dots.forEach(dot -> byReplica.computeIfAbsent(dot.replica(), _ -> new ArrayList<>()).add(dot));
    byReplica.forEach((replica, own) -> {
      writeReplica(out, replica);
      out.writeVarint(own.size());
      out.writeSteps(own.stream().mapToLong(Dot::sequence).toArray(), own.size());
    });
  }

  private static List<Dot> readDots(BinaryReader in) {
    List<Dot> dots = new ArrayList<>();
    while (in.remaining() > 0) {
      ReplicaId replica = readReplica(in);
      for (long sequence : in.readSteps(in.readInt(Integer.MAX_VALUE))) {
        dots.add(new Dot(replica, sequence));
      }
    }
    return Collections.unmodifiableList(dots);
  }

  static void writeReplica(BinaryWriter out, ReplicaId replica) {
    out.writeString(replica.name()).writeVarint(replica.incarnation());
  }

  static ReplicaId readReplica(BinaryReader in) {
    return new ReplicaId(in.readString(), in.readNatural());
  }

  static void writeDot(BinaryWriter out, Dot dot) {
    writeReplica(out, dot.replica());
    out.writeVarint(dot.sequence());
  }

  static Dot readDot(BinaryReader in) {
    return new Dot(readReplica(in), in.readNatural());
  }
}
