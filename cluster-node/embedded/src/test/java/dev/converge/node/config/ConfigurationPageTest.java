package dev.converge.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * The manual has each setting as the loader takes it. After a change of the settings, {@code
 * -Dconverge.docs=write} regenerates the page.
 */
class ConfigurationPageTest {
  private static final Path PAGE = Path.of("../../docs/configuration.md");
  private static final Path REFERENCE = Path.of("src/main/resources/reference-converge.conf");

  @Test
  void thePageSaysWhatTheLoaderTakes() throws Exception {
    String page = ConfigurationPage.of(Files.readString(REFERENCE), KnownKeys.all());
    if ("write".equals(System.getProperty("converge.docs"))) {
      Files.writeString(PAGE, page);
    }
    assertThat(Files.readString(PAGE))
        .as(
            "docs/configuration.md is out of date. Regenerate it with: mvn"
                + " test -pl cluster-node/server -am -Dtest=ConfigurationPageTest"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Dconverge.docs=write")
        .isEqualTo(page);
  }
}
