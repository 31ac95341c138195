package dev.converge.replica.wire;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The bytes of an {@link EventRecord}: one CBOR array
 *
 * <pre>
 * [1, name, incarnation, sequence, packed time, schema version, origin id or null, hash,
 *  [name, incarnation, sequence, ...] (vector), [name, incarnation, sequence, ...] (cloud), payload]
 * </pre>
 *
 * <p>The first element is the format version. An event with {@linkplain EventFields fields} has
 * version 2, which ends with one more element, {@code [number, value as bytes, ...]} by number.
 * Input is untrusted: anything unexpected is a {@link WireException}. Thread-safe; O(bytes).
 */
public final class EventRecordCodec {
  private static final int PLAIN = 1;
  private static final int WITH_FIELDS = 2;
  private static final int MAX_CONTEXT = 100_000;
  private static final CBORFactory FACTORY = new CBORFactory();

  private EventRecordCodec() {}

  /** Returns whether this node reads events of a form, by its number. */
  public static boolean reads(int form) {
    return form == PLAIN || form == WITH_FIELDS;
  }

  /** Returns the bytes of {@code event}; equal records give equal bytes. */
  public static byte[] encode(EventRecord event) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(event.payload().length + 160);
    try (CBORGenerator g = FACTORY.createGenerator(out)) {
      EventFields fields = event.fields();
      g.writeStartArray(null, fields.isEmpty() ? 11 : 12);
      g.writeNumber(fields.isEmpty() ? PLAIN : WITH_FIELDS);
      writeDot(g, event.dot().replica(), event.dot().sequence());
      g.writeNumber(event.time().packed());
      g.writeNumber(event.schemaVersion());
      g.writeString(event.originId());
      g.writeBinary(event.hash());
      writeDots(g, event.context().vector().lastDots());
      writeDots(g, event.context().cloud());
      g.writeBinary(event.payload());
      if (!fields.isEmpty()) {
        g.writeStartArray(null, 2 * fields.values().size());
        for (Map.Entry<Integer, byte[]> field : fields.values().entrySet()) {
          g.writeNumber(field.getKey());
          g.writeBinary(field.getValue());
        }
        g.writeEndArray();
      }
      g.writeEndArray();
    } catch (IOException e) {
      throw new WireException("cannot encode event " + event.dot() + ": " + e, e);
    }
    return out.toByteArray();
  }

  private static void writeDots(CBORGenerator g, Collection<Dot> dots) throws IOException {
    g.writeStartArray(null, dots.size() * 3);
    for (Dot dot : dots) {
      writeDot(g, dot.replica(), dot.sequence());
    }
    g.writeEndArray();
  }

  private static void writeDot(CBORGenerator g, ReplicaId replica, long sequence)
      throws IOException {
    g.writeString(replica.name());
    g.writeNumber(replica.incarnation());
    g.writeNumber(sequence);
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws WireException if the bytes are anything else
   */
  public static EventRecord decode(byte[] bytes) {
    try (JsonParser p = FACTORY.createParser(bytes)) {
      expect(p.nextToken(), JsonToken.START_ARRAY, "an event");
      int form = (int) number(p, "the format version");
      if (!reads(form)) {
        throw new WireException(
            "the event has format version "
                + form
                + ", but this node reads versions up to "
                + WITH_FIELDS
                + "; upgrade this node",
            null);
      }
      Dot dot = new Dot(replica(p), number(p, "a sequence number"));
      HybridTimestamp time = HybridTimestamp.ofPacked(number(p, "a timestamp"));
      int schemaVersion = Math.toIntExact(number(p, "a schema version"));
      JsonToken token = p.nextToken();
      String originId = null;
      if (token != JsonToken.VALUE_NULL) {
        expect(token, JsonToken.VALUE_STRING, "an origin id or null");
        originId = p.getText();
      }
      byte[] hash = binary(p, "a hash");
      CausalContext context = CausalContext.of(VersionVector.ofLastDots(dots(p)), dots(p));
      byte[] payload = binary(p, "a payload");
      EventFields fields = form == PLAIN ? EventFields.NONE : fields(p);
      expect(p.nextToken(), JsonToken.END_ARRAY, "the end of an event");
      return new EventRecord(dot, time, context, schemaVersion, originId, fields, hash, payload);
    } catch (IOException | IllegalArgumentException | ArithmeticException e) {
      throw new WireException("invalid event: " + e.getMessage(), e);
    }
  }

  /**
   * Reads the event's time alone, without its context and payload.
   *
   * @throws WireException if the bytes do not begin as an event does
   */
  public static HybridTimestamp timeOf(byte[] bytes) {
    try (JsonParser p = FACTORY.createParser(bytes)) {
      expect(p.nextToken(), JsonToken.START_ARRAY, "an event");
      number(p, "the format version");
      replica(p);
      number(p, "a sequence number");
      return HybridTimestamp.ofPacked(number(p, "a timestamp"));
    } catch (IOException | IllegalArgumentException e) {
      throw new WireException("invalid event: " + e.getMessage(), e);
    }
  }

  /** Reads the version of the payload's form alone; errors as {@link #timeOf}. */
  static int schemaVersionOf(byte[] bytes) {
    try (JsonParser p = FACTORY.createParser(bytes)) {
      expect(p.nextToken(), JsonToken.START_ARRAY, "an event");
      number(p, "the format version");
      replica(p);
      number(p, "a sequence number");
      number(p, "a timestamp");
      return Math.toIntExact(number(p, "a schema version"));
    } catch (IOException | IllegalArgumentException | ArithmeticException e) {
      throw new WireException("invalid event: " + e.getMessage(), e);
    }
  }

  private static EventFields fields(JsonParser p) throws IOException {
    expect(p.nextToken(), JsonToken.START_ARRAY, "fields");
    TreeMap<Integer, byte[]> fields = new TreeMap<>();
    while (p.nextToken() != JsonToken.END_ARRAY) {
      expect(p.currentToken(), JsonToken.VALUE_NUMBER_INT, "the number of a field");
      int number = p.getIntValue();
      if (!fields.isEmpty() && number <= fields.lastKey()) {
        throw new WireException("field " + number + " is out of order", null);
      }
      fields.put(number, binary(p, "the value of a field"));
    }
    if (fields.isEmpty()) {
      throw new WireException("an event without fields must have format version " + PLAIN, null);
    }
    return EventFields.of(fields);
  }

  private static List<Dot> dots(JsonParser p) throws IOException {
    expect(p.nextToken(), JsonToken.START_ARRAY, "dots");
    List<Dot> dots = new ArrayList<>();
    while (p.nextToken() != JsonToken.END_ARRAY) {
      expect(p.currentToken(), JsonToken.VALUE_STRING, "a replica's name");
      ReplicaId replica =
          SharedReplicaIds.of(new ReplicaId(p.getText(), number(p, "an incarnation")));
      dots.add(new Dot(replica, number(p, "a sequence number")));
      if (dots.size() > MAX_CONTEXT) {
        throw new WireException("the causal context has more than " + MAX_CONTEXT + " dots", null);
      }
    }
    return dots;
  }

  private static ReplicaId replica(JsonParser p) throws IOException {
    expect(p.nextToken(), JsonToken.VALUE_STRING, "a replica's name");
    return SharedReplicaIds.of(new ReplicaId(p.getText(), number(p, "an incarnation")));
  }

  private static long number(JsonParser p, String what) throws IOException {
    expect(p.nextToken(), JsonToken.VALUE_NUMBER_INT, what);
    return p.getLongValue();
  }

  private static byte[] binary(JsonParser p, String what) throws IOException {
    expect(p.nextToken(), JsonToken.VALUE_EMBEDDED_OBJECT, what);
    return p.getBinaryValue();
  }

  private static void expect(JsonToken found, JsonToken wanted, String what) {
    if (found != wanted) {
      throw new WireException("expected " + what + ", found " + found, null);
    }
  }
}
