package dev.converge.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.cli.project.NewCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What {@code converge new} writes; {@code .ci/guides} builds and runs each template. */
class NewProjectTest {
  @TempDir Path parent;

  private static Run create(Path directory) {
    return Run.of(new NewCommand(), directory.toString(), "--template=REACT");
  }

  @Test
  void aProjectInANewRepositoryHasItsClientAndACommandToCopy() throws IOException {
    Path project = Files.createDirectories(parent.resolve("my notes/.git")).getParent();

    String quote = OS.WINDOWS.isCurrentOs() ? "\"" : "'";
    assertThat(create(project).lines())
        .contains("  cd " + quote + project + quote + " && npm start");
    assertThat(project.resolve("src/App.tsx")).exists();
    assertThat(project.resolve("vendor/edge/react/index.js")).exists();
    assertThat(project.resolve("vendor/edge/test")).doesNotExist();
  }

  @Test
  void existingFilesAreLeftAlone() throws IOException {
    Path mine = Files.writeString(parent.resolve("README.md"), "mine");

    for (Path taken : List.of(parent, mine, mine.resolve("below"))) {
      Run run = create(taken);
      assertThat(run.exit()).isEqualTo(1);
      assertThat(run.lines().get(0)).contains(taken.toString(), "Choose");
    }
    assertThat(parent.toFile().list()).containsExactly("README.md");
    assertThat(mine).hasContent("mine");
  }

  @Test
  void theActorOfThePekkoTemplateIsThatOfTheExample() throws IOException {
    String example =
        Files.readString(
            Path.of("src/main/java/dev/converge/examples/replicatedcounter/Tally.java"));
    assertThat(Path.of("template-pekko/src/main/java/tally/Tally.java"))
        .hasContent(example.replaceFirst("package .*", "package tally;"));
  }
}
