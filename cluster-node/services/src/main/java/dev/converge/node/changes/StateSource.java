package dev.converge.node.changes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.VersionVector;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The states against which a {@link ChangeRouter} tests conditions. Nothing blocks. */
public interface StateSource {
  /**
   * Returns a state as HTTP shows it, with exactly the events up to a position; empty if unknown.
   */
  CompletionStage<Optional<JsonNode>> at(String key, VersionVector position);
}
