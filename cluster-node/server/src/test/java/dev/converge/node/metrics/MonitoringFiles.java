package dev.converge.node.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The alerts and the dashboard that come with Converge. */
public final class MonitoringFiles {
  static final Path RULES = Path.of("../../config/prometheus/converge.rules.yml");
  static final Path CASES = Path.of("../../config/prometheus/converge.test.yml");
  static final Path DASHBOARD = Path.of("../../config/grafana/converge.json");
  static final String WITH_BROKER = "converge_sync_mqtt_connected";
  static final String WITH_PARTITIONS = "converge_partition_accepts_writes";

  private MonitoringFiles() {}

  /** Returns the matches of a pattern's first group in a file. */
  static Set<String> found(Path file, String pattern) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Files.readString(file))
        .results()
        .map(result -> result.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the metrics that they ask of workers only. */
  public static Set<String> regionMetrics() throws IOException {
    String name = "\\b(converge_region_[a-z_]+)\\b";
    Set<String> all = found(RULES, name);
    all.addAll(found(DASHBOARD, name));
    return all;
  }

  /**
   * Returns the metrics that the alerts ask only of nodes with a feature, such as timers or leases.
   */
  public static Set<String> metricsOf(String feature) throws IOException {
    return found(RULES, "\\b(converge_" + feature + "_[a-z_]+)\\b");
  }

  /** Returns the metrics that they ask of every node. */
  public static Set<String> metrics() throws IOException {
    String name = "\\b((?:converge|jvm|process)_[a-z_]+)\\b";
    Set<String> all = found(RULES, name);
    all.addAll(found(DASHBOARD, name));
    all.remove(WITH_BROKER);
    all.remove(WITH_PARTITIONS);
    all.removeAll(regionMetrics());
    all.removeAll(metricsOf("timer"));
    all.removeAll(metricsOf("pool"));
    all.removeAll(metricsOf("lease"));
    all.removeAll(metricsOf("projection"));
    return all;
  }
}
