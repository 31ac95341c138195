package dev.converge.pekko;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.codec.StateTrees;
import dev.converge.entity.internal.types.WireException;
import java.util.function.UnaryOperator;

/**
 * Converts the payload of an event from one schema version to the next when it is read; stored
 * events are not rewritten. Implementations must be pure, deterministic and thread-safe, so that
 * all replicas get the same result.
 */
@FunctionalInterface
public interface Upcaster {
  /**
   * Returns the payload in the format of the next version.
   *
   * @throws WireException if the bytes are not a valid payload of this version
   */
  byte[] upcast(byte[] payload);

  /**
   * Returns an upcaster that transforms the JSON tree of a payload written by {@link
   * EventCodec#cbor}.
   *
   * @param change returns the converted tree; it may modify its argument
   */
  static Upcaster json(UnaryOperator<JsonNode> change) {
    return payload -> StateTrees.write(change.apply(StateTrees.read(payload)));
  }
}
