package dev.converge.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The alerts and the dashboard: whether they work, and where they lead. */
@Tag("integration")
class AlertsTest {
  @TempDir private Path folder;

  /** Prometheus' own tool, which is in Debian's package prometheus. */
  private static String promtool(String... arguments) throws Exception {
    List<String> command = new java.util.ArrayList<>(List.of("promtool"));
    command.addAll(List.of(arguments));
    Process tool;
    try {
      tool = new ProcessBuilder(command).redirectErrorStream(true).start();
    } catch (IOException e) {
      assumeTrue(false, "promtool is not installed; Debian has it in the package prometheus");
      throw e;
    }
    String said = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(tool.waitFor()).as(said).isZero();
    return said;
  }

  @Test
  void eachAlertFiresWhereItShouldAndNowhereElse() throws Exception {
    assertThat(MonitoringFiles.found(MonitoringFiles.CASES, "alertname=\"(\\w+)\""))
        .isEqualTo(MonitoringFiles.found(MonitoringFiles.RULES, "alert: (\\w+)"));
    promtool("test", "rules", MonitoringFiles.CASES.toString());
  }

  @Test
  void everyKindOfAlarmFiresAnAlert() throws Exception {
    Map<String, Double> samples = new TreeMap<>();
    for (boolean isDiskFull : new boolean[] {false, true}) {
      String scrape = EveryAlarm.metrics(isDiskFull).scrape("").toCompletableFuture().join().body();
      PrometheusText.of(scrape)
          .samples()
          .forEach((it, value) -> samples.merge(it, value, Math::max));
    }
    StringBuilder test =
        new StringBuilder("rule_files: [ '" + MonitoringFiles.RULES.toAbsolutePath() + "' ]\n");
    test.append("tests:\n- interval: 1m\n  input_series:\n");
    samples.forEach(
        (series, value) -> {
          if (series.startsWith("converge_alarms")) {
            test.append("  - { series: '" + series + "', values: '" + value + "x10' }\n");
          }
        });
    test.append("  promql_expr_test:\n  - eval_time: 6m\n");
    test.append(
        "    expr: count by (kind) (ALERTS{alertname='ConvergeAlarm',alertstate='firing'})\n");
    test.append("    exp_samples:\n");
    for (String kind : Alarms.kinds()) {
      test.append("    - { labels: '{kind=\"" + kind + "\"}', value: 1 }\n");
    }

    promtool("test", "rules", Files.writeString(folder.resolve("alarms.yml"), test).toString());
  }

  @Test
  void everyKindOfAlarmIsInTheManual() throws Exception {
    String manual = Files.readString(Path.of("../../docs/monitoring.md"));
    String tables = manual.substring(manual.indexOf("## Alarms"), manual.indexOf("## Metrics"));
    assertThat(Alarms.kinds())
        .hasSizeGreaterThan(30)
        .allSatisfy(kind -> assertThat(tables).contains("`" + kind + "`"));
  }

  @Test
  void whatTheDashboardAsksIsUnderstood() throws Exception {
    JsonNode dashboard = new ObjectMapper().readTree(MonitoringFiles.DASHBOARD.toFile());
    StringBuilder rules = new StringBuilder("groups: [ { name: dashboard, rules: [\n");
    int number = 0;
    for (JsonNode query : dashboard.findValues("expr")) {
      String text = query.asText().replace("$__rate_interval", "1m").replace("'", "''");
      rules.append("{ record: 'query").append(number++).append("', expr: '").append(text);
      rules.append("' },\n");
    }
    assertThat(number).isGreaterThan(20);
    Path file = Files.writeString(folder.resolve("dashboard.yml"), rules + "] } ]\n");
    assertThat(promtool("check", "rules", file.toString())).contains(number + " rules found");
  }

  @Test
  void eachAlertLeadsToAHeadingOfTheManual() throws Exception {
    for (String link : MonitoringFiles.found(MonitoringFiles.RULES, "runbook: (\\S+)")) {
      String[] parts = link.split("#");
      assertThat(Files.readAllLines(Path.of("../..", parts[0])))
          .as(link)
          .anyMatch(line -> line.startsWith("#") && anchor(line).equals(parts[1]));
    }
  }

  /** As GitHub makes it. */
  private static String anchor(String heading) {
    return heading
        .replaceFirst("^#+ ", "")
        .toLowerCase(Locale.ROOT)
        .replaceAll("[^a-z0-9 _-]", "")
        .replace(' ', '-');
  }
}
