package dev.converge.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityWarningsTest {
  private static final String SAFE =
      """
      converge.node.name = a
      converge.security.jwt { issuer = "https://id.example", audience = a }
      """;

  private static List<String> warnings(String line) throws Exception {
    LoadedConfig config = ConfigLoader.load(ConfigFactory.parseString(SAFE + line));
    return AccessGuard.of(config.node(), Optional.empty()).warnings();
  }

  @Test
  void aSafeConfigurationHasNone() throws Exception {
    assertThat(warnings("")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          converge.link.previous-secret = none                                   | without a secret
          converge.link.previous-secret = hunter2-hunter2-hunter2                | with the old secret
          """)
  void anUnsafeSettingIsNamed(String line, String warning) throws Exception {
    assertThat(warnings(line))
        .singleElement()
        .asString()
        .contains(warning)
        .doesNotContain("hunter2");
  }

  @Test
  void aConfigurationThatIsBuiltInCodeHasThemToo() {
    Config settings = ConfigFactory.parseString("converge.link.previous-secret = none");

    assertThat(
            AccessGuard.of(NodeConfig.builder("a").build().withSettings(settings), Optional.empty())
                .warnings())
        .anyMatch(warning -> warning.contains("without a secret"));
  }
}
