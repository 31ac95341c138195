package dev.converge.node.config;

import java.util.List;
import java.util.Optional;

/**
 * Whether devices may sync with a node, and how much they may send. Immutable.
 *
 * @param enabled whether there is {@code POST /v1/sync}
 * @param maxWrites how many writes a message may have
 * @param maxWriteBytes how large the command of one may be, as JSON
 * @param maxConnections how many WebSockets, event streams and waiting requests devices may have
 * @param writesPerMinute the quota of each device at this node; 0 for none
 * @param bytesPerDay the same in bytes of commands
 * @param enrollers the names of tokens that may enrol devices, besides those of operators
 * @param telemetry where and how long readings are kept
 * @param mqtt the broker over which devices are served too
 * @param lowestClients the oldest versions of applications that may sync
 */
public record EdgeConfig(
    boolean enabled,
    int maxWrites,
    int maxWriteBytes,
    int maxConnections,
    int writesPerMinute,
    long bytesPerDay,
    List<String> enrollers,
    TelemetryConfig telemetry,
    Optional<MqttConfig> mqtt,
    LowestClients lowestClients) {
  /** The defaults of {@code reference-converge.conf}. */
  public static final EdgeConfig DEFAULT = new EdgeConfig(true, 500, 256 << 10);

  private static final int MOST_WRITES = 10_000;
  private static final int MOST_BYTES = 64 << 20;

  /** Copies the list. */
  public EdgeConfig {
    enrollers = List.copyOf(enrollers);
  }

  /** Creates settings with the default for connections, and without quotas and enrollers. */
  public EdgeConfig(boolean enabled, int maxWrites, int maxWriteBytes) {
    this(enabled, maxWrites, maxWriteBytes, 10_000, 0, 0, List.of());
  }

  /** Creates settings with the default tiers of telemetry. */
  public EdgeConfig(
      boolean enabled,
      int maxWrites,
      int maxWriteBytes,
      int maxConnections,
      int writesPerMinute,
      long bytesPerDay,
      List<String> enrollers) {
    this(
        enabled,
        maxWrites,
        maxWriteBytes,
        maxConnections,
        writesPerMinute,
        bytesPerDay,
        enrollers,
        TelemetryConfig.DEFAULT);
  }

  /** Creates settings without a broker. */
  public EdgeConfig(
      boolean enabled,
      int maxWrites,
      int maxWriteBytes,
      int maxConnections,
      int writesPerMinute,
      long bytesPerDay,
      List<String> enrollers,
      TelemetryConfig telemetry) {
    this(
        enabled,
        maxWrites,
        maxWriteBytes,
        maxConnections,
        writesPerMinute,
        bytesPerDay,
        enrollers,
        telemetry,
        Optional.empty(),
        LowestClients.ANY);
  }

  /** Returns these settings with a broker. */
  public EdgeConfig withMqtt(MqttConfig broker) {
    return with(telemetry, Optional.of(broker), lowestClients);
  }

  /** Returns these settings with other tiers of telemetry. */
  public EdgeConfig withTelemetry(TelemetryConfig tiers) {
    return with(tiers, mqtt, lowestClients);
  }

  /** Returns these settings with lowest versions of applications, such as {@code till/2.4}. */
  public EdgeConfig withLowestClients(String... entries) {
    return with(telemetry, mqtt, new LowestClients(List.of(entries)));
  }

  private EdgeConfig with(
      TelemetryConfig tiers, Optional<MqttConfig> broker, LowestClients lowest) {
    return new EdgeConfig(
        enabled,
        maxWrites,
        maxWriteBytes,
        maxConnections,
        writesPerMinute,
        bytesPerDay,
        enrollers,
        tiers,
        broker,
        lowest);
  }

  /** Reads it from {@code converge.edge}. */
  static EdgeConfig of(Section edge) {
    Section quotas = edge.section("quotas");
    EdgeConfig config =
        new EdgeConfig(
            edge.flag("enabled"),
            edge.number(
                "max-writes", 1, MOST_WRITES, "must be a whole number from 1 to " + MOST_WRITES),
            (int) edge.bytes("max-write", 1_024, MOST_BYTES, "must be a size from 1 KiB to 64 MiB"),
            edge.number(
                "max-connections", 1, 1_000_000, "must be a whole number from 1 to 1000000"),
            quotas.number(
                "writes-per-minute", 0, 1_000_000, "must be a whole number from 0 to 1000000"),
            quotas.bytes("bytes-per-day", 0, 1L << 40, "must be a size from 0 to 1 TiB"),
            edge.texts("enrollers", name -> !name.isEmpty(), "must be a list of names of tokens"),
            TelemetryConfig.of(edge.section("telemetry")),
            MqttConfig.of(edge.section("mqtt")),
            LowestClients.of(edge));
    quotas.finish();
    return config;
  }
}
