package dev.converge.node.cli.project;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MavenProjectTest {
  @ParameterizedTest
  @CsvSource({"rooms, rooms", "My App (2), My-App-2", "bücher, bucher", "图书馆, app"})
  void aDirectoryInAnyScriptGivesAReadableArtifactId(String directory, String artifactId) {
    assertThat(MavenProject.artifactId(directory)).isEqualTo(artifactId);
  }
}
