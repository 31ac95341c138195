package dev.converge.engine.event;

import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Writes the form that {@link ContentHash} documents. Changing it changes every hash. */
final class CanonicalForm {
  private final BinaryWriter out = new BinaryWriter(160);

  CanonicalForm u8(int value) {
    out.writeByte(value);
    return this;
  }

  CanonicalForm i32(int value) {
    out.writeFixed32(value);
    return this;
  }

  CanonicalForm i64(long value) {
    out.writeLong(value);
    return this;
  }

  CanonicalForm bytes(byte[] value) {
    out.writeRaw(value, 0, value.length);
    return this;
  }

  CanonicalForm text(String value) {
    byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
    out.writeFixed16(utf8.length);
    return bytes(utf8);
  }

  CanonicalForm replica(ReplicaId replica) {
    return text(replica.name()).i64(replica.incarnation());
  }

  CanonicalForm dot(Dot dot) {
    return replica(dot.replica()).i64(dot.sequence());
  }

  CanonicalForm context(CausalContext context) {
    List<Dot> last = context.vector().lastDots();
    i32(last.size());
    last.forEach(this::dot);
    i32(context.cloud().size());
    context.cloud().forEach(this::dot);
    return this;
  }

  byte[] toByteArray() {
    return out.toByteArray();
  }
}
