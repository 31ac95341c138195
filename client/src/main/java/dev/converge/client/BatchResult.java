package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of one command in a batch: either an entity or a problem.
 *
 * @param entity the entity after the command; see {@link #isStateOmitted}
 * @param problem the reason why the command failed. If {@link ProblemException#stands} is true, the
 *     command was committed, but on fewer replicas than requested
 */
public record BatchResult(Optional<Entity> entity, Optional<ProblemException> problem) {
  /**
   * Returns whether the command succeeded but the entity has no state here, because the states in
   * the response would have exceeded the node's limit of 4 to 16 MiB, or because the access rules
   * do not let the caller read it. In the first case, read the entity to get it.
   */
  public boolean isStateOmitted() {
    return entity.isPresent() && entity.get().state().isMissingNode();
  }

  static List<BatchResult> of(JsonNode results) {
    List<BatchResult> all = new ArrayList<>();
    for (JsonNode one : results) {
      all.add(
          one.has("status")
              ? new BatchResult(
                  Optional.empty(),
                  Optional.of(new ProblemException(one.path("status").asInt(), one)))
              : new BatchResult(Optional.of(Entity.of(one)), Optional.empty()));
    }
    return all;
  }
}
