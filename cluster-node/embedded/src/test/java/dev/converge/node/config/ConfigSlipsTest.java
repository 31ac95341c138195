package dev.converge.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plausible mistakes in a node's file must not change its meaning silently. */
class ConfigSlipsTest {
  @TempDir Path folder;
  private final List<Problem> warnings = new ArrayList<>();

  private NodeConfig load(String line) throws Exception {
    Path file = Files.writeString(folder.resolve("node.conf"), "converge.node.name = a\n" + line);
    return ConfigLoader.load(file, warnings::add).node();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          security.tokens-file = tokens.conf                   | did you mean converge.security.tokens-file?
          security.tls.key = a.key                             | did you mean converge.security.tls.key?
          Converge.security.tokens-file = tokens.conf          | did you mean converge.security.tokens-file?
          converge.edge.telemetry.forget = 400                 | has no unit
          converge.edge.telemetry.forget = "400"               | has no unit
          converge.edge.telemetry.forget = 6m                  | write 6minutes, or days for months
          documents.patient.sealed = [name]                    | did you mean converge.documents.patient.sealed?
          entities.levels.order.write = majority               | did you mean converge.entities.levels.order.write?
          converge.entities.retention = 30                     | has no unit
          converge.entities.ask-timeout = 5000                 | has no unit
          converge.store.expiry = [{ prefix = a, after = 1800 }] | has no unit
          converge.documents.chart.sealed = "name, chart"      | the single field "name, chart"
          converge.documents.chart.sealed = "[name]"           | without quotes
          converge.documents.chart.sealed = [name chart]       | the single field "name chart"
          converge.security.jwt { issuer = "http://192.0.2.1", audience = a } | only on loopback
          converge.security.jwt { issuer = "https://id.example", jwks = "http://192.0.2.1", audience = a } | only on loopback
          converge.security.without-token = auto               | must be one of none, read, write, operate
          converge.security.exposed = warn                     | delete converge.security.exposed
          converge.security.idempotency-per-caller = on        | delete converge.security.idempotency-per-caller
          converge.security.jwt.require-scopes = on            | delete converge.security.jwt.require-scopes
          converge.replicas.require-membership = on            | delete converge.replicas.require-membership
          """)
  void aSlipThatExposesOrDeletesDataIsRefused(String line, String why) {
    assertThatThrownBy(() -> load(line))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContainingAll("node.conf:2", why);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Converge.edge.enabled = off                      | Converge.edge.enabled has no effect outside the converge section; did you mean converge.edge.enabled?
          security.tokens-file = old, converge.security { tokens-file = a } | did you mean converge.security.tokens-file?
          security.tls.dir = c, converge.security.tls { certificate = ${security.tls.dir}/a, key = b, authorities = c } | security.tls.dir has no effect
          http.port = 9000                                 | did you mean converge.http.port?
          """)
  void aHarmlessSlipGetsAWarning(String line, String why) throws Exception {
    load(line);
    assertThat(warnings).singleElement().asString().contains(why);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "converge.edge.telemetry.forget = 0",
        "converge.edge.telemetry.forget = 400d",
        "converge.edge.telemetry.forget = 6minutes",
        "security.tokens-file = a, converge.security { tokens-file = ${security.tokens-file} }",
        "shop.port = 1"
      })
  void anUnambiguousSettingGetsNoWarning(String line) throws Exception {
    load(line);
    assertThat(warnings).isEmpty();
  }

  @Test
  void aCommentInAnotherEncodingIsRefusedWithItsLine() throws Exception {
    String text = "converge.node.name = a\n# Zürich";
    Path file = Files.writeString(folder.resolve("node.conf"), text, StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> ConfigLoader.load(file))
        .hasMessageContaining("node.conf:2 is not UTF-8");
  }

  @Test
  void aDurationObjectOfAProgramNeedsNoUnit() throws Exception {
    Duration month = Duration.ofDays(30);
    var settings = Map.of("converge.node.name", "a", "converge.entities.retention", month);
    assertThat(ConfigLoader.load(ConfigFactory.parseMap(settings)).node().entities().retention())
        .isEqualTo(month);
  }

  @Test
  void aTildeIsTheHomeDirectory() throws Exception {
    assertThat(load("converge.node.data-dir = \"~/data\"").dataDir())
        .isEqualTo(Path.of(System.getProperty("user.home"), "data"));
  }
}
