package dev.converge.node.config;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.config.internal.LowestClients;
import dev.converge.node.config.internal.Section;
import java.util.List;
import java.util.Optional;

/**
 * A node's settings and limits for device sync. Immutable.
 *
 * @param enabled whether the node serves {@code POST /v1/sync}
 * @param maxWrites the maximum number of writes per message
 * @param maxWriteBytes the maximum size of one write's command, as JSON
 * @param maxConnections the maximum number of device WebSockets, event streams and long polls
 * @param writesPerMinute the write quota per device on this node; 0 for no limit
 * @param bytesPerDay the quota of command bytes per device on this node; 0 for no limit
 * @param enrollers the names of the tokens that may enroll devices, in addition to operator tokens
 * @param telemetry the storage tiers and retention of telemetry
 * @param mqtt the MQTT broker through which devices are also served, if any
 * @param lowestClients the minimum application versions that may sync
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
    @InternalApi LowestClients lowestClients) {
  /** The defaults of {@code reference-converge.conf}. */
  public static final EdgeConfig DEFAULT = new EdgeConfig(true, 500, 256 << 10);

  private static final int MOST_WRITES = 10_000;
  private static final int MOST_BYTES = 64 << 20;

  /** Makes an immutable copy of {@code enrollers}. */
  public EdgeConfig {
    enrollers = List.copyOf(enrollers);
  }

  /** Creates settings with the default connection limit, no quotas and no enrollers. */
  public EdgeConfig(boolean enabled, int maxWrites, int maxWriteBytes) {
    this(enabled, maxWrites, maxWriteBytes, 10_000, 0, 0, List.of());
  }

  /** Creates settings with the default telemetry tiers. */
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

  /** Creates settings without an MQTT broker. */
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

  /** Returns a copy with the given MQTT broker. */
  public EdgeConfig withMqtt(MqttConfig broker) {
    return with(telemetry, Optional.of(broker), lowestClients);
  }

  /** Returns a copy with the given telemetry tiers. */
  public EdgeConfig withTelemetry(TelemetryConfig tiers) {
    return with(tiers, mqtt, lowestClients);
  }

  /** Returns a copy with the given minimum application versions, such as {@code till/2.4}. */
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
                "max-writes", 1, MOST_WRITES, "must be an integer from 1 to " + MOST_WRITES),
            (int) edge.bytes("max-write", 1_024, MOST_BYTES, "must be a size from 1 KiB to 64 MiB"),
            edge.number("max-connections", 1, 1_000_000, "must be an integer from 1 to 1000000"),
            quotas.number(
                "writes-per-minute", 0, 1_000_000, "must be an integer from 0 to 1000000"),
            quotas.bytes("bytes-per-day", 0, 1L << 40, "must be a size from 0 to 1 TiB"),
            edge.texts("enrollers", name -> !name.isEmpty(), "must be a list of token names"),
            TelemetryConfig.of(edge.section("telemetry")),
            MqttConfig.of(edge.section("mqtt")),
            LowestClients.of(edge));
    quotas.finish();
    return config;
  }
}
