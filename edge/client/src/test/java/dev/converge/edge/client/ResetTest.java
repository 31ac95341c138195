package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A reset keeps the states until their replacements have arrived. */
@Timeout(60)
class ResetTest {
  @TempDir Path folder;

  private EdgeClient open(ScriptedGateway gateway) {
    return EdgeClient.open(EdgeConfig.in(folder.toFile()).documents("card"), gateway);
  }

  private static ScriptedGateway gateway() {
    return new ScriptedGateway(item -> Verdict.applied(item.name(), NodeStates.token(4)));
  }

  private static List<String> titles(EdgeClient phone) {
    return phone.query(Query.of("card")).stream()
        .map(row -> row.view().value().at("/fields/title").asText())
        .toList();
  }

  @ParameterizedTest
  @CsvSource({", false", "3, false", "3, true"})
  void aDeviceThatLosesItsLinkAfterAResetStaysUsable(@Nullable Long kept, boolean isRemoved) {
    ScriptedGateway first = gateway();
    first.states =
        List.of(
            NodeStates.document("card", "a", 8, Map.of("title", "lost")),
            NodeStates.document("card", "b", 9, Map.of("title", "gone")));
    try (EdgeClient phone = open(first)) {
      phone.want("card", "");
      phone.sync().join();
      first.reset = new Frame.Reset("h", kept == null ? null : NodeStates.token(kept), isRemoved);
      phone.sync().handle((result, offline) -> true).join();
      assertThat(titles(phone)).containsExactly("lost", "gone");
    }
    ScriptedGateway second = gateway();
    second.isThere = false;
    try (EdgeClient phone = open(second)) {
      assertThat(titles(phone)).containsExactly("lost", "gone");
      assertThat(phone.document("card", "a").view().isFinal()).isFalse();
      phone.document("card", "a").patch(Map.of("likes", 1));
      second.states = List.of(NodeStates.document("card", "a", 4, Map.of("title", "older")));
      second.sendsUnwritten = true;
      second.isThere = true;
      // The first sync may join an attempt that began while the gateway was unreachable.
      if (phone.sync().join().error() != null) {
        assertThat(phone.sync().join().error()).isNull();
      }
      assertThat(titles(phone)).containsExactly("older");
      assertThat(second.taken.get(0).seen()).isEqualTo(NodeStates.token(kept == null ? 8 : kept));
    }
  }
}
