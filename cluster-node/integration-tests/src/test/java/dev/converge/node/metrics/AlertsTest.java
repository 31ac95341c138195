package dev.converge.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.node.testing.NodeFixture;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The alerts and the dashboard: whether they work, and where they lead. */
@Tag("integration")
class AlertsTest {
  @RegisterExtension static final NodeFixture NODE = new NodeFixture();

  @TempDir private Path folder;

  @Test
  void eachAlertFiresWhereItShouldAndNowhereElse() throws Exception {
    assertThat(MonitoringFiles.found(MonitoringFiles.CASES, "alertname=\"(\\w+)\""))
        .isEqualTo(MonitoringFiles.found(MonitoringFiles.RULES, "alert: (\\w+)"));
    Promtool.run("test", "rules", MonitoringFiles.CASES.toString());
  }

  /** Add a new kind to {@link EveryAlarm}, and its real cause to {@code AlarmCausesTest}. */
  @Test
  void everyKindOfAlarmFiresAnAlert() throws Exception {
    NODE.start(folder.resolve("data"));
    URI node = URI.create(NODE.url());
    EveryAlarm.raiseIn(NODE.node(), false);
    Promtool.awaitAlerts(
        folder,
        node,
        Alarms.kinds().stream().filter(kind -> !kind.equals("disk-full")).toArray(String[]::new));
    EveryAlarm.raiseIn(NODE.node(), true);
    Promtool.awaitAlerts(folder, node, "disk-full");
    NODE.stop();
  }

  @Test
  void everyKindOfAlarmIsInTheManual() throws Exception {
    String manual = Files.readString(Path.of("../../docs/monitoring.md"));
    String causes = manual.substring(manual.indexOf("## Health"), manual.indexOf("## Metrics"));
    String remedies = Files.readString(Path.of("../../docs/troubleshooting.md"));
    assertThat(Alarms.kinds())
        .hasSizeGreaterThan(30)
        .allSatisfy(kind -> assertThat(causes + remedies).contains("`" + kind + "`"));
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
    assertThat(Promtool.run("check", "rules", file.toString())).contains(number + " rules found");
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
