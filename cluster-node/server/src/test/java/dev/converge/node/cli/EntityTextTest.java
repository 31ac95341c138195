package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.json.Json;
import org.junit.jupiter.api.Test;

class EntityTextTest {
  @Test
  void anEventShowsItsCallerItsUserAndTheTimeOfItsDevice() {
    var entry = Json.object().put("time", "1800000000000.0").put("decision", "applied");
    entry.put("by", "shop").put("onBehalfOf", "ada").put("deviceTime", "2027-01-07T08:00:00Z");
    assertThat(EntityText.event(entry))
        .containsSubsequence(
            "by=\"shop\"", "onBehalfOf=\"ada\"", "deviceTime=\"2027-01-07T08:00:00Z\"");
  }
}
