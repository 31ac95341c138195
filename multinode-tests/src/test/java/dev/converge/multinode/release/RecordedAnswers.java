package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.multinode.suite.JsonHttp;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The answers that a release's nodes gave on its fixtures, for comparison with current nodes. */
final class RecordedAnswers {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final Release release;
  private final JsonNode answers;

  RecordedAnswers(Release release) throws IOException {
    this.release = release;
    this.answers = new ObjectMapper().readTree(release.file("answers.json").toFile());
  }

  /** Returns the present answer of {@code http}, as one that these nodes must give. */
  static String record(JsonHttp http, String path, List<Integer> nodes) {
    ObjectNode answer = new ObjectMapper().createObjectNode().put("path", path);
    return answer.putPOJO("nodes", nodes).set("answer", Answers.of(http, "/v1/" + path)).toString();
  }

  /** Keeps the results of {@link #record} with a release. */
  static void write(Release release, List<String> answers) throws IOException {
    Files.writeString(release.file("answers.json"), "[\n" + String.join(",\n", answers) + "\n]\n");
  }

  /** Waits until all members answer as recorded. Finality returns once they have met. */
  void awaitAll(Members members) {
    for (int node = 1; node <= Members.NAMES.size(); node++) {
      await(node, members.http(node), path -> true);
    }
  }

  /** Waits until {@code http} gives the answers of this node, counted from 1, on these paths. */
  void await(int node, JsonHttp http, Predicate<String> paths) {
    long end = System.nanoTime() + LIMIT.toNanos();
    for (var found = differences(node, http, paths);
        !found.isEmpty();
        found = differences(node, http, paths)) {
      assertThat(System.nanoTime() - end).as("node-%s differs: %s", node, found).isNegative();
    }
  }

  private Map<String, Object> differences(int node, JsonHttp http, Predicate<String> paths) {
    Map<String, Object> all = new TreeMap<>();
    for (JsonNode then : answers) {
      String path = then.path("path").asText();
      if (paths.test(path) && then.path("nodes").valueStream().anyMatch(n -> n.asInt() == node)) {
        // A reader that accepts the loss of compacted events now has to ask for that.
        String from = path.matches("feed\\?limit=\\d+") ? "&from=oldest" : "";
        Map<String, String> missing =
            Answers.missing(then.path("answer"), Answers.of(http, "/v1/" + path + from));
        if (release == Release.FIRST) {
          // Node 1 has archived these 120 events; the release said that their history begins at 0.
          missing.remove("/body/truncatedBefore", "was 0, is 120");
        }
        if (!missing.isEmpty()) {
          all.put(path, missing);
        }
      }
    }
    return all;
  }
}
