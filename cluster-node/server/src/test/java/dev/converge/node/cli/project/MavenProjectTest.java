package dev.converge.node.cli.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MavenProjectTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "lib, sdk, sdk",
    "cluster-node/server/target, cluster-node/server/target, crdt/pekko/target"
  })
  void aPackageAndACheckoutProvideSourcesAndOptionalLibraries(
      String server, String sources, String optional) throws IOException {
    Path running = jar(server, "converge-cluster-node", "");
    jar(sources, "converge-cluster-node", "-sources");
    jar(optional, "converge-distributed-data", "");

    List<String> missing =
        new MavenProject(directory.resolve("app"), "1")
            .addLibraries(Files.readString(Path.of("../../bom/pom.xml")), new Libraries(running));

    Path vendor = directory.resolve("app/vendor/dev/converge");
    assertThat(vendor.resolve("converge-cluster-node/1/converge-cluster-node-1-sources.jar"))
        .exists();
    assertThat(vendor.resolve("converge-distributed-data/1/converge-distributed-data-1.pom"))
        .hasContent("<project/>");
    assertThat(missing)
        .contains("converge-edge-android")
        .doesNotContain("converge-bom", "converge-distributed-data");
  }

  private Path jar(String in, String artifact, String classifier) throws IOException {
    Path jar =
        Files.createDirectories(directory.resolve(in))
            .resolve(artifact + "-1" + classifier + ".jar");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      zip.putNextEntry(new ZipEntry("META-INF/maven/dev.converge/" + artifact + "/pom.xml"));
      zip.write("<project/>".getBytes(StandardCharsets.UTF_8));
    }
    return jar;
  }

  @ParameterizedTest
  @CsvSource({"rooms, rooms", "My App (2), My-App-2", "bücher, bucher", "图书馆, app"})
  void aDirectoryInAnyScriptGivesAReadableArtifactId(String directory, String artifactId) {
    assertThat(MavenProject.artifactId(directory)).isEqualTo(artifactId);
  }
}
