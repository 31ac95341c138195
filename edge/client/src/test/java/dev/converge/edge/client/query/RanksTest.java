package dev.converge.edge.client.query;

import static dev.converge.edge.client.query.Ranks.rankBetween;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.edge.client.internal.query.JsonOrder;
import dev.converge.edge.protocol.internal.FrameCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class RanksTest {
  @TestFactory
  Stream<DynamicTest> vectors() throws IOException {
    return FrameCodec.json(Files.readAllBytes(Path.of("..", "vectors", "ranks.json")))
        .valueStream()
        .map(vector -> DynamicTest.dynamicTest(vector.get("name").asText(), () -> check(vector)));
  }

  private static void check(JsonNode vector) {
    String a = vector.path("a").textValue();
    String b = vector.path("b").textValue();
    if (vector.has("refused")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> rankBetween(a, b))
          .withMessageContaining(vector.get("refused").asText());
    } else if (vector.has("rank")) {
      assertThat(rankBetween(a, b)).isEqualTo(vector.get("rank").asText());
    } else {
      repeat(
          vector.get("run").asText(), vector.get("times").asInt(), vector.get("longest").asInt());
    }
  }

  private static void repeat(String run, int times, int longest) {
    String low = run.equals("prepend") ? null : "V";
    String high = run.equals("append") ? null : "W";
    for (int step = 0; step < times; step++) {
      String next = rankBetween(low, high);
      if ((low != null && low.compareTo(next) >= 0)
          || (high != null && next.compareTo(high) >= 0)
          || next.length() > longest) {
        throw new AssertionError(next + " between " + low + " and " + high);
      }
      if (run.equals("append") || run.equals("before") || (run.equals("zigzag") && step % 2 > 0)) {
        low = next;
      } else {
        high = next;
      }
    }
  }

  @Test
  void randomInsertionsStayShortAndSortInQueries() {
    Random random = new Random(1);
    List<String> ranks = new ArrayList<>();
    for (int size = 0; size < 10_000; size++) {
      int at = random.nextInt(size + 1);
      ranks.add(
          at, rankBetween(at == 0 ? null : ranks.get(at - 1), at == size ? null : ranks.get(at)));
    }
    assertThat(ranks)
        .doesNotHaveDuplicates()
        .isSortedAccordingTo((a, b) -> JsonOrder.compare(new TextNode(a), new TextNode(b)));
    assertThat(ranks.stream().mapToInt(String::length).average().orElseThrow()).isLessThan(4);
    assertThat(ranks.stream().mapToInt(String::length).max().orElseThrow()).isLessThanOrEqualTo(12);
  }
}
