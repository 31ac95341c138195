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
