package dev.converge.replica.membership.codec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.WireException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link VersionedWriter} wrote, as untrusted input: anything unexpected causes a {@link
 * WireException}, and a count alone never causes an allocation.
 */
public final class VersionedReader {
  /** More entries than any list has. */
  private static final int MAX_LIST = 100_000;

  private final JsonParser p;

  private VersionedReader(JsonParser p) {
    this.p = p;
  }

  /**
   * Reads one value.
   *
   * @param what names it in errors
   * @throws WireException if the bytes are invalid, or continue after the value
   */
  public static <T> T read(
      String what, int format, byte[] bytes, Function<VersionedReader, T> body) {
    try (JsonParser p = VersionedWriter.FACTORY.createParser(bytes)) {
      VersionedReader in = new VersionedReader(p);
      in.expect(JsonToken.START_ARRAY, what);
      long found = in.number();
      if (found != format) {
        throw new WireException(
            what
                + " has format version "
                + found
                + ", but this node reads version "
                + format
                + "; upgrade this node",
            null);
      }
      T value = body.apply(in);
      in.expect(JsonToken.END_ARRAY, "the end of " + what);
      if (p.nextToken() != null) {
        throw new WireException("unexpected bytes after " + what, null);
      }
      return value;
    } catch (IOException | IllegalArgumentException | ArithmeticException e) {
      throw new WireException("cannot decode " + what + ": " + e.getMessage(), e);
    }
  }

  /** Returns whether a value has a format version, which must be below 24. */
  public static boolean hasVersion(byte[] bytes, int format) {
    return bytes.length > 1 && bytes[1] == format;
  }

  private JsonToken next() {
    try {
      JsonToken token = p.nextToken();
      if (token == null) {
        throw new WireException("unexpected end of input", null);
      }
      return token;
    } catch (IOException e) {
      throw new WireException("invalid CBOR: " + e.getMessage(), e);
    }
  }

  private void expect(JsonToken wanted, String what) {
    JsonToken found = next();
    if (found != wanted) {
      throw new WireException("expected " + what + ", found " + found, null);
    }
  }

  public long number() {
    expect(JsonToken.VALUE_NUMBER_INT, "a number");
    try {
      return p.getLongValue();
    } catch (IOException e) {
      throw new WireException("number out of range: " + e.getMessage(), e);
    }
  }

  public boolean flag() {
    JsonToken token = next();
    if (token != JsonToken.VALUE_TRUE && token != JsonToken.VALUE_FALSE) {
      throw new WireException("expected true or false, found " + token, null);
    }
    return token == JsonToken.VALUE_TRUE;
  }

  public String text() {
    String text = textOrNull();
    if (text == null) {
      throw new WireException("expected a string, found null", null);
    }
    return text;
  }

  public @Nullable String textOrNull() {
    JsonToken token = next();
    if (token == JsonToken.VALUE_NULL) {
      return null;
    }
    if (token != JsonToken.VALUE_STRING) {
      throw new WireException("expected a string, found " + token, null);
    }
    try {
      return p.getText();
    } catch (IOException e) {
      throw new WireException("invalid string: " + e.getMessage(), e);
    }
  }

  byte[] bytes() {
    expect(JsonToken.VALUE_EMBEDDED_OBJECT, "bytes");
    try {
      return p.getBinaryValue();
    } catch (IOException e) {
      throw new WireException("invalid binary value: " + e.getMessage(), e);
    }
  }

  public HybridTimestamp time() {
    return HybridTimestamp.ofPacked(number());
  }

  public ReplicaId replica() {
    return new ReplicaId(text(), number());
  }

  public <T> @Nullable T maybe(Function<VersionedReader, T> format) {
    return flag() ? format.apply(this) : null;
  }

  public <T> List<T> list(Function<VersionedReader, T> format) {
    long size = number();
    if (size < 0 || size > MAX_LIST) {
      throw new WireException("invalid list size " + size, null);
    }
    List<T> list = new ArrayList<>();
    for (long i = 0; i < size; i++) {
      list.add(format.apply(this));
    }
    return list;
  }

  public TreeSet<ReplicaId> replicas() {
    TreeSet<ReplicaId> replicas = new TreeSet<>();
    for (ReplicaId replica : list(VersionedReader::replica)) {
      if (!replicas.add(replica)) {
        throw new WireException("a set contains " + replica + " twice", null);
      }
    }
    return replicas;
  }

  public VersionVector vector() {
    Map<ReplicaId, Long> entries = new TreeMap<>();
    for (Map.Entry<ReplicaId, Long> e : list(in -> Map.entry(in.replica(), in.number()))) {
      if (entries.put(e.getKey(), e.getValue()) != null) {
        throw new WireException("a version vector contains " + e.getKey() + " twice", null);
      }
    }
    return VersionVector.of(entries);
  }
}
