package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.AccessRules;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

        @Override
        public Optional<Parent> parent(String type) {
          Map<String, String> parents = Map.of("card", "board", "comment", "card", "text", "card");
          return Optional.ofNullable(parents.get(type))
              .map(parent -> new Parent(List.of(parent), type.equals("text"), false));
        }

        @Override
        public Set<String> ancestorTypes(String type) {
          Set<String> all = new HashSet<>();
          Optional<Parent> above = parent(type);
          while (above.isPresent() && all.addAll(above.get().types())) {
            above = parent(above.get().types().get(0));
          }
          return all;
        }
      };

  private static WriteItem item(String name) {
    String[] parts = (name + "/id").split("/", -1);
    return new WriteItem(
        new WriteName("r", 1),
        parts[0],
        parts[1],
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
  void aChildKeepsItsOrderWithItsAncestorsAndWithItselfButNotWithItsSiblings() {
    List<WriteItem> batch =
        Stream.of(
                "board",
                "job",
                "card/1",
                "card/2",
                "text/3",
                "text/1",
                "comment/1",
                "comment/2",
                "comment/1",
                "board")
            .map(WriteStagesTest::item)
            .toList();
    assertThat(WriteStages.of(batch, RULES)).extracting(List::size).containsExactly(2, 3, 3, 1, 1);
  }

  @Test
  void aGrantRunsAloneSoThatAnUndecidedEarlierWritePutsItOff() {
    List<WriteItem> batch =
        Stream.of("job", "job", "member", "job").map(WriteStagesTest::item).toList();
    assertThat(WriteStages.of(batch, RULES)).extracting(List::size).containsExactly(2, 1, 1);
  }
}
