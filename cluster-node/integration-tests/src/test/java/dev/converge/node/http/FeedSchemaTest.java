package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;

class FeedSchemaTest {
  /** In a generated client, a field that becomes optional changes its type. */
  @Test
  void theRequiredFieldsOfAReleasedFeedEventStayRequired() {
    JsonNode required = ApiSpec.document().at("/components/schemas/FeedEvent/required");
    assertThat(required.valueStream().map(JsonNode::asText).toList())
        .contains("cursor", "type", "id", "dot", "time", "event", "decision", "reason");
  }
}
