package dev.converge.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * The manual has each setting as the loader takes it. After a change of the settings, {@code
 * -Dconverge.docs=write} regenerates the pages.
 */
class ConfigurationPageTest {
  private static final Path DOCS = Path.of("../../docs");
  private static final Path REFERENCE = Path.of("src/main/resources/reference-converge.conf");

  @Test
  void thePageSaysWhatTheLoaderTakes() throws Exception {
    for (var page : ConfigurationPage.of(Files.readString(REFERENCE), KnownKeys.all()).entrySet()) {
      Path file = DOCS.resolve(page.getKey());
      if ("write".equals(System.getProperty("converge.docs"))) {
        Files.writeString(file, page.getValue());
      }
      assertThat(Files.readString(file))
          .as(
              "docs/%s is out of date. Regenerate it with: mvn"
                  + " test -pl cluster-node/server -am -Dtest=ConfigurationPageTest"
                  + " -Dsurefire.failIfNoSpecifiedTests=false -Dconverge.docs=write",
              page.getKey())
          .isEqualTo(page.getValue());
    }
  }
}
