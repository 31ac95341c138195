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
          """)
  void aSlipThatExposesDataIsRefused(String line, String why) {
    assertThatThrownBy(() -> load(line))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContainingAll("node.conf:2", why);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          converge.edge.telemetry.forget = 6m              | m means minutes
          converge.edge.telemetry.forget = 400             | deletes data after 400 milliseconds
          converge.edge.telemetry.forget = "400"           | deletes data after 400 milliseconds
          converge.entities.retention = 30                 | deletes data after 30 milliseconds
          converge.store.expiry = [{ prefix = a, after = 900 }] | deletes data after 900 milliseconds
          converge.documents.chart.sealed = "[name, chart]" | without quotes
          Converge.edge.enabled = off                      | Converge.edge.enabled has no effect outside the converge section; did you mean converge.edge.enabled?
          security.tokens-file = old, converge.security { tokens-file = a, idempotency-per-caller = on } | did you mean converge.security.tokens-file?
          security.tls.dir = c, converge.security.tls { certificate = ${security.tls.dir}/a, key = b, authorities = c } | security.tls.dir has no effect
          converge.entities.ask-timeout = 5000             | read as milliseconds
          http.port = 9000                                 | did you mean converge.http.port?
          converge.documents.chart.sealed = [name chart]   | the single field "name chart"
          converge.security { jwt { issuer = "https://id.example", audience = a }, idempotency-per-caller = on } | access to all data
          converge.security.tokens-file = a                | share its idempotency keys
          """)
  void aSlipThatAReleasedFileMayHaveGetsAWarning(String line, String why) throws Exception {
    load(line);
    assertThat(warnings).singleElement().asString().contains(why);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "converge.edge.telemetry.forget = 0",
        "converge.edge.telemetry.forget = 400d",
        "security.tokens-file = a, converge.security { tokens-file = ${security.tokens-file}, idempotency-per-caller = on }",
        "shop.port = 1"
      })
  void anUnambiguousSettingGetsNoWarning(String line) throws Exception {
    load(line);
    assertThat(warnings).isEmpty();
  }

  @Test
  void aRetentionWithoutAUnitIsInMilliseconds() throws Exception {
    assertThat(load("converge.entities.retention = 604800000").entities().retention())
        .isEqualTo(Duration.ofDays(7));
  }

  @Test
  void aCommentInAnotherEncodingGetsAWarning() throws Exception {
    String text = "converge.node.name = a\n# Zürich";
    Path file = Files.writeString(folder.resolve("node.conf"), text, StandardCharsets.ISO_8859_1);
    assertThat(ConfigLoader.load(file, warnings::add).node().name()).isEqualTo("a");
    assertThat(warnings).singleElement().asString().contains("node.conf:2", "0xFC");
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
