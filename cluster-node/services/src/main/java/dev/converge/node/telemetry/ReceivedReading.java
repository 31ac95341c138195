package dev.converge.node.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.telemetry.Reading;
import java.time.Instant;

/**
 * A reading in the cluster.
 *
 * @param received when a gateway took its segment, in milliseconds since 1970
 */
record ReceivedReading(Reading reading, long received) {
  ObjectNode json() {
    return reading.json().put("received", Instant.ofEpochMilli(received).toString());
  }

  static ReceivedReading of(JsonNode json) {
    return new ReceivedReading(
        Reading.of(json), Instant.parse(json.required("received").asText()).toEpochMilli());
  }
}
