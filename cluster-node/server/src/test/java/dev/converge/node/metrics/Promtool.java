package dev.converge.node.metrics;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Waits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Prometheus' own tool. */
public final class Promtool {
  private Promtool() {}

  /** Runs the tool, which must succeed, and returns its output. */
  public static String run(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("promtool"));
    command.addAll(List.of(arguments));
    Process tool;
    try {
      tool = new ProcessBuilder(command).redirectErrorStream(true).start();
    } catch (IOException e) {
      return abort("promtool is not installed; Debian has it in the package prometheus");
    }
    String said = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(tool.waitFor()).as(said).isZero();
    return said;
  }

  /** Waits until a node's scrape has alarms, and asserts that the shipped rules fire on it. */
  public static void awaitAlerts(Path folder, URI node, String... kinds)
      throws IOException, InterruptedException {
    AtomicReference<Map<String, Double>> scrape = new AtomicReference<>(Map.of());
    await("the alarms " + List.of(kinds))
        .ignoreExceptions()
        .untilAsserted(() -> {
          scrape.set(alarms(node));
          assertThat(scrape.get())
              .containsKeys(
                  Stream.of(kinds)
                      .map(kind -> "converge_alarms{kind=\"" + kind + "\"}")
                      .toArray(String[]::new));
        });
    StringBuilder test = new StringBuilder();
    test.append("rule_files: [ '" + MonitoringFiles.RULES.toAbsolutePath() + "' ]\n");
    test.append("tests:\n- interval: 1m\n  input_series:\n");
    scrape
        .get()
        .forEach((series, value) ->
            test.append("  - { series: '" + series + "', values: '" + value + "x10' }\n"));
    test.append("  promql_expr_test:\n");
    for (String kind : kinds) {
      test.append("  - eval_time: 6m\n    exp_samples: [ { labels: '{}', value: 1 } ]\n");
      test.append(
          "    expr: count(ALERTS{alertname='ConvergeAlarm',alertstate='firing',kind='"
              + kind
              + "'})\n");
    }
    run("test", "rules", Files.writeString(folder.resolve("alarms.yml"), test).toString());
  }

  private static Map<String, Double> alarms(URI node) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(node.resolve("/metrics")).timeout(Waits.LIMIT).build();
    Map<String, Double> samples =
        PrometheusText.of(Requests.HTTP.send(request, BodyHandlers.ofString()).body()).samples();
    samples
        .entrySet()
        .removeIf(it -> !it.getKey().startsWith("converge_alarms") || it.getValue() == 0);
    return samples;
  }
}
