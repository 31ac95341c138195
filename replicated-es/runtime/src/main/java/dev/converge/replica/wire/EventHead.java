package dev.converge.replica.wire;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import java.io.IOException;

/**
 * The first elements of an encoded event, which are all that the journal needs of it. O(1), where
 * decoding is O(bytes).
 *
 * @param dot the event's name
 * @param time its time
 * @param schemaVersion the version of its payload's form
 */
public record EventHead(Dot dot, HybridTimestamp time, int schemaVersion) {
  private static final CBORFactory FACTORY = new CBORFactory();

  /**
   * Reads them.
   *
   * @throws IllegalArgumentException if the bytes are no event of a form that this node knows
   */
  public static EventHead of(byte[] encoded) {
    try (JsonParser p = FACTORY.createParser(encoded)) {
      if (p.nextToken() != JsonToken.START_ARRAY || !EventRecordCodec.reads(p.nextIntValue(0))) {
        throw new IllegalArgumentException("not an event in a format that this node supports");
      }
      String name = p.nextTextValue();
      if (name == null) {
        throw new IllegalArgumentException("the event has no replica name");
      }
      ReplicaId replica = new ReplicaId(name, number(p));
      Dot dot = new Dot(replica, number(p));
      HybridTimestamp time = HybridTimestamp.ofPacked(number(p));
      return new EventHead(dot, time, Math.toIntExact(number(p)));
    } catch (IOException | ArithmeticException e) {
      throw new IllegalArgumentException("invalid event: " + e.getMessage(), e);
    }
  }

  private static long number(JsonParser p) throws IOException {
    if (p.nextToken() != JsonToken.VALUE_NUMBER_INT) {
      throw new IllegalArgumentException("invalid event: expected a number");
    }
    return p.getLongValue();
  }
}
