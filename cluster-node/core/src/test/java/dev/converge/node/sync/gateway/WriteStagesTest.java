package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.WriteItem;
import dev.converge.edge.protocol.WriteName;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.AccessRules;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WriteStagesTest {
  private static final AccessRules RULES =
      new AccessRules() {
        @Override
        public Set<String> grantingTypes() {
          return Set.of("member");
        }
      };

  private static WriteItem item(String type) {
    return new WriteItem(
        new WriteName("r", 1),
        type,
        "id",
        Json.object(),
        "",
        List.of(),
        0,
        WriteItem.Corrected.STEADY,
        1,
        0,
        "");
  }

  @Test
  void aGrantRunsAloneSoThatAnUndecidedEarlierWritePutsItOff() {
    List<WriteItem> batch =
        Stream.of("job", "job", "member", "job").map(WriteStagesTest::item).toList();
    assertThat(WriteStages.of(batch, RULES)).extracting(List::size).containsExactly(2, 1, 1);
  }
}
