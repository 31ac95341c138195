package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What a program can tell from a problem document. */
class ProblemTest {
  /** Programs compare them, so a type that is changed or taken out is a broken promise. */
  @Test
  void theTypesAreThoseOfTheDocumentation() throws Exception {
    List<String> rows =
        Files.readString(Path.of("../../docs/http.md"))
            .lines()
            .filter(line -> line.startsWith("| `/problems/"))
            .toList();
    Set<String> documented = new TreeSet<>();
    for (String row : rows) {
      Matcher names = Pattern.compile("`(?:/problems/)?([a-z-]+)`").matcher(row.split("\\|")[1]);
      names.results().forEach(name -> documented.add("/problems/" + name.group(1)));
    }
    assertThat(Arrays.stream(ProblemType.values()).map(ProblemType::uri))
        .containsExactlyInAnyOrderElementsOf(documented);
  }

  @Test
  void aWriteThatStandsSaysSoAndDoesNotAskToBeRepeated() {
    Problem late = Problem.levelNotReached("1 of 2 nodes have it; the write stands");
    assertThat(late.json())
        .hasToString(
            "{\"type\":\"/problems/level-not-reached\",\"title\":\"Consistency level not reached\","
                + "\"status\":503,\"detail\":\"1 of 2 nodes have it; the write stands\","
                + "\"stands\":true}");
    assertThat(late.response().getHeader("Retry-After")).isEmpty();
    assertThat(Problem.unavailable("later").response().getHeader("Retry-After")).isPresent();
  }
}
