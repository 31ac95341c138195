package dev.converge.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.JwtConfig;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityWarningsTest {
  private static final String SAFE =
      """
      converge.node.name = a
      converge.security.idempotency-per-caller = on
      converge.security.jwt { issuer = "https://id.example", audience = a, require-scopes = on }
      """;

  private static List<String> warnings(String line) throws Exception {
    LoadedConfig config = ConfigLoader.load(ConfigFactory.parseString(SAFE + line));
    return AccessGuard.of(config.node(), config.raw(), Optional.empty()).warnings();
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
          converge.security.jwt.require-scopes = off                             | require-scopes is off
          converge.security.idempotency-per-caller = off                         | per-caller is off
          converge.security.jwt.issuer = "http://id.example"                     | does not use TLS
          converge.link.previous-secret = none                                   | without a secret
          converge.link.previous-secret = hunter2-hunter2-hunter2                | with the old secret
          converge.edge.enrollers = [factory]                                    | jwt:factory
          converge { http.host = 0.0.0.0, security.without-token = write }       | without a token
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
    JwtConfig jwt =
        new JwtConfig(URI.create("https://id.example"), "a", Optional.empty(), "r", "k", "t");
    AccessConfig access =
        new AccessConfig(
            Optional.empty(),
            Optional.of(jwt),
            AccessConfig.WithoutToken.AUTO,
            AccessConfig.Exposed.WARN,
            AccessConfig.AuditLevel.OPERATE);
    NodeConfig node = NodeConfig.builder("a").access(access).build();
    assertThat(AccessGuard.of(node, ConfigFactory.empty(), Optional.empty()).warnings())
        .anyMatch(warning -> warning.contains("without the claims t and k has access to all data"));
  }
}
