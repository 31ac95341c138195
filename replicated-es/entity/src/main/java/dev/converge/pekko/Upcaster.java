package dev.converge.pekko;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.pekko.wire.WireException;
import java.util.function.UnaryOperator;

/**
 * Brings the payload of an event from one schema version to the next. Pure, deterministic and
 * thread-safe: all replicas must get the same. What is stored stays as it was written.
 */
@FunctionalInterface
public interface Upcaster {
  /**
   * Returns the payload in the form of the next version.
   *
   * @throws WireException if the bytes are no payload of this version
   */
  byte[] upcast(byte[] payload);

  /**
   * Returns an upcaster that transforms the tree of a payload written by {@link EventCodec#cbor}.
   *
   * @param change may change the tree it is given, and returns what is to be read
   */
  static Upcaster json(UnaryOperator<JsonNode> change) {
    return payload -> StateTrees.write(change.apply(StateTrees.read(payload)));
  }
}
