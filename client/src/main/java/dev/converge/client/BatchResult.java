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
 *     command was committed, but on fewer replicas than requested. If {@link
 *     ProblemException#isOutcomeUnknown} is true, it may still take effect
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

  /**
   * Parses the results of a request.
   *
   * @param commands the commands as they were sent
   */
  static List<BatchResult> of(Request.Answer answer, JsonNode commands) {
    List<BatchResult> all = new ArrayList<>();
    for (JsonNode one : answer.body().path("results")) {
      if (!one.has("status")) {
        all.add(new BatchResult(Optional.of(Entity.of(one)), Optional.empty()));
        continue;
      }
      ProblemException problem = new ProblemException(one.path("status").asInt(), one);
      if (!problem.stands() && (answer.followsLostAttempt() || problem.isOutcomeUnknown())) {
        problem = problem.asUnknown(commands.path(all.size()).path("key").asText());
      }
      all.add(new BatchResult(Optional.empty(), Optional.of(problem)));
    }
    return all;
  }
}
