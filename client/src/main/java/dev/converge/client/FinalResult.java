package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * The outcome of a final write.
 *
 * @param entity the entity immediately after the command's events
 * @param decision {@code applied}, {@code discarded}, {@code replaced} or {@code escalated}; empty
 *     if the command stored no events, or if the access rules do not let the caller read the entity
 * @param reason the resolver's reason for the decision, if it gave one
 */
public record FinalResult(Entity entity, Optional<String> decision, Optional<String> reason) {
  static FinalResult of(Request.Answer answer) {
    JsonNode body = answer.body();
    return new FinalResult(
        Entity.of(answer),
        Optional.ofNullable(body.path("decision").textValue()),
        Optional.ofNullable(body.path("reason").textValue()));
  }
}
