package dev.converge.replica.membership.codec;

import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.WireException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes small values as one CBOR array that begins with the format version. Equal values give
 * equal bytes. For one thread; {@link VersionedReader} reads it.
 */
public final class VersionedWriter {
  static final CBORFactory FACTORY = new CBORFactory();

  private final CBORGenerator g;

  private VersionedWriter(CBORGenerator g) {
    this.g = g;
  }

  @FunctionalInterface
  private interface Writing {
    void run() throws IOException;
  }

  /** Returns the bytes of what {@code body} writes. */
  public static byte[] write(int format, Consumer<VersionedWriter> body) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(128);
    try (CBORGenerator g = FACTORY.createGenerator(out)) {
      g.writeStartArray();
      g.writeNumber(format);
      body.accept(new VersionedWriter(g));
      g.writeEndArray();
    } catch (IOException e) {
      throw new WireException("cannot encode: " + e, e);
    }
    return out.toByteArray();
  }

  private VersionedWriter run(Writing writing) {
    try {
      writing.run();
    } catch (IOException e) {
      throw new WireException("cannot encode: " + e, e);
    }
    return this;
  }

  public VersionedWriter number(long number) {
    return run(() -> g.writeNumber(number));
  }

  public VersionedWriter flag(boolean flag) {
    return run(() -> g.writeBoolean(flag));
  }

  public VersionedWriter text(@Nullable String text) {
    return run(() -> g.writeString(text));
  }

  public VersionedWriter bytes(byte[] bytes) {
    return run(() -> g.writeBinary(bytes));
  }

  public VersionedWriter time(HybridTimestamp time) {
    return number(time.packed());
  }

  public VersionedWriter replica(ReplicaId replica) {
    return text(replica.name()).number(replica.incarnation());
  }

  /** Writes an optional value. */
  public <T> VersionedWriter maybe(@Nullable T value, BiConsumer<VersionedWriter, T> format) {
    flag(value != null);
    if (value != null) {
      format.accept(this, value);
    }
    return this;
  }

  public <T> VersionedWriter list(Collection<T> values, BiConsumer<VersionedWriter, T> format) {
    number(values.size());
    values.forEach(value -> format.accept(this, value));
    return this;
  }

  public VersionedWriter replicas(Collection<ReplicaId> replicas) {
    return list(replicas, VersionedWriter::replica);
  }

  public VersionedWriter vector(VersionVector vector) {
    Map<ReplicaId, Long> entries = vector.entries();
    return list(entries.entrySet(), (out, e) -> out.replica(e.getKey()).number(e.getValue()));
  }
}
