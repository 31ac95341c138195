package dev.converge.examples.workorders;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class TutorialTest {
  private static final Path PAGE = Path.of("../docs/team-app.md");

  /** A code block after a line that ends with a link to its file. */
  private static final Pattern EXCERPT =
      Pattern.compile("\\]\\(([^)]+)\\):\n\n```\\w+\n(.*?)```", Pattern.DOTALL);

  private static final Pattern BLOCK = Pattern.compile("```(?!sh )\\w+");

  @Test
  void everyCodeBlockIsAnExcerptOfTheFileThatItNames() throws IOException {
    String page = Files.readString(PAGE);
    List<MatchResult> excerpts = EXCERPT.matcher(page).results().toList();

    assertThat(excerpts).isNotEmpty().hasSameSizeAs(BLOCK.matcher(page).results().toList());
    for (MatchResult excerpt : excerpts) {
      assertThat(Files.readString(PAGE.resolveSibling(excerpt.group(1))))
          .as("%s", excerpt.group(1))
          .containsIgnoringWhitespaces(excerpt.group(2));
    }
  }
}
