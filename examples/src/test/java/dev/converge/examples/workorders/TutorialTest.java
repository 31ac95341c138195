package dev.converge.examples.workorders;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TutorialTest {
  private static final Path DOCS = Path.of("../docs");

  /** A code block after a line that ends with a link to its file. */
  private static final Pattern EXCERPT =
      Pattern.compile("\\]\\(([^)]+)\\):\n\n```\\w+\n(.*?)```", Pattern.DOTALL);

  /** {@code LoadBalancer} runs the blocks for nginx and HAProxy. */
  private static final Pattern BLOCK = Pattern.compile("```(?!sh |text|nginx|haproxy)\\w+");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "access-rules",
        "attachments",
        "first-application",
        "production",
        "serialization",
        "store",
        "testing",
        "timers"
      })
  void everyCodeBlockIsAnExcerptOfTheFileThatItNames(String name) throws IOException {
    String page = Files.readString(DOCS.resolve(name + ".md"));
    List<MatchResult> excerpts = EXCERPT.matcher(page).results().toList();

    assertThat(excerpts).isNotEmpty().hasSameSizeAs(BLOCK.matcher(page).results().toList());
    assertExcerpts(excerpts);
  }

  /** Other tests check the configuration and the JSON of these pages. */
  @ParameterizedTest
  @ValueSource(strings = {"hooks", "how-it-works", "linearizable"})
  void everyJavaBlockIsAnExcerpt(String name) throws IOException {
    String page = Files.readString(DOCS.resolve(name + ".md"));
    List<MatchResult> excerpts = EXCERPT.matcher(page).results().toList();

    assertThat(excerpts).isNotEmpty().hasSize(page.split("```java\n", -1).length - 1);
    assertExcerpts(excerpts);
  }

  @Test
  void theSeatsOfThePageOnEntityTypesAreExcerpts() throws IOException {
    String page = Files.readString(DOCS.resolve("entity-types.md"));
    List<MatchResult> excerpts = EXCERPT.matcher(page).results().toList();

    assertThat(excerpts).hasSizeGreaterThanOrEqualTo(3);
    assertExcerpts(excerpts);
  }

  @Test
  void everyCodeBlockOfTheSectionOnReactIsAnExcerpt() throws IOException {
    String page = Files.readString(DOCS.resolve("browser.md"));
    String section = page.split("\n## React\n", -1)[1].split("\n## ", -1)[0];
    List<MatchResult> excerpts = EXCERPT.matcher(section).results().toList();

    assertThat(excerpts).isNotEmpty().hasSameSizeAs(BLOCK.matcher(section).results().toList());
    assertExcerpts(excerpts);
  }

  private static void assertExcerpts(List<MatchResult> excerpts) throws IOException {
    for (MatchResult excerpt : excerpts) {
      assertThat(Files.readString(DOCS.resolve(excerpt.group(1))))
          .as("%s", excerpt.group(1))
          .containsIgnoringWhitespaces(excerpt.group(2));
    }
  }
}
