package dev.converge.node.cli.probe;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.cli.common.Columns;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Synthetic devices at each node: one that starts without data in each round and watches, and one
 * that reconnects and writes. The writers live as long as the probe, because an entity remembers
 * each run of a device that has written to it.
 */
final class DeviceProbe implements ProbeRound.Source, AutoCloseable {
  private static final String WHAT = "device";

  /**
   * Short back-offs and no debounce, so that only the cluster is measured. Completed writes are not
   * retained.
   */
  private static final Settings EAGER =
      new Settings(100, 1_000, 0.25, 30_000, 0, 25_000, 10_000, 500, 1 << 18, 5, 0);

  private final Map<URI, SyntheticDevice> writers = new LinkedHashMap<>();
  private final Map<URI, Supplier<Transport>> transports = new HashMap<>();
  private final String name;
  private final Duration limit;
  private final ProbeMetrics metrics;

  private interface Step<T> {
    T run() throws IOException, InterruptedException;
  }

  /**
   * Creates the devices that write.
   *
   * @param name the name of the counter and of all devices, so that one enrolment suffices
   * @param limit the timeout of each step
   */
  DeviceProbe(
      List<URI> nodes,
      Function<URI, Transport> transports,
      String name,
      Duration limit,
      ProbeMetrics metrics) {
    this.name = name;
    this.limit = limit;
    this.metrics = metrics;
    for (URI address : nodes) {
      URI node = withoutSecrets(address);
      this.transports.put(node, () -> transports.apply(address));
      writers.computeIfAbsent(node, this::device);
    }
  }

  /** Returns an address for tables and metrics: a broker's may have passwords in it. */
  private static URI withoutSecrets(URI address) {
    String text = address.toString();
    return Broker.isAddress(text) ? URI.create(Broker.parse(text).toString()) : address;
  }

  private SyntheticDevice device(URI node) {
    EdgeConfig inMemory =
        new EdgeConfig(
            null,
            name,
            List.of(node.toString()),
            null,
            false,
            List.of(new CounterType()),
            Map.of(),
            "converge-probe",
            EAGER);
    return new SyntheticDevice(
        EdgeClient.open(inMemory, Objects.requireNonNull(transports.get(node)).get()), name);
  }

  /** Syncs the writers once, which also keeps the start of this JVM out of the measurements. */
  void warmUp(Duration atMost) throws InterruptedException {
    for (SyntheticDevice writer : writers.values()) {
      try {
        writer.connect(atMost);
      } catch (IOException e) {
        writer.disconnect(); // the first round reports it
      }
    }
  }

  @Override
  public ProbeRound next() throws InterruptedException {
    Round round = new Round();
    try {
      for (URI node : writers.keySet()) {
        round.coldStart(node);
      }
      for (Map.Entry<URI, SyntheticDevice> writer : writers.entrySet()) {
        round.write(writer.getKey(), writer.getValue());
      }
      return round.report();
    } finally {
      round.watchers.values().forEach(SyntheticDevice::close);
      writers.values().forEach(SyntheticDevice::disconnect);
    }
  }

  private final class Round {
    final Map<URI, SyntheticDevice> watchers = new LinkedHashMap<>();
    final Map<URI, List<String>> rows = new LinkedHashMap<>();
    final List<String> failures = new ArrayList<>();

    void coldStart(URI node) throws InterruptedException {
      SyntheticDevice watcher = device(node);
      watchers.put(node, watcher);
      attempt(node, node, "cold-start", () -> watcher.connect(limit))
          .ifPresent(time -> metrics.synced(node, "cold-start", show(node, time)));
    }

    void write(URI node, SyntheticDevice writer) throws InterruptedException {
      Optional<Duration> reconnect = attempt(node, node, "reconnect", () -> writer.connect(limit));
      if (reconnect.isEmpty()) {
        return;
      }
      metrics.synced(node, "reconnect", show(node, reconnect.get()));
      SyntheticDevice.Taken write =
          attempt(node, node, "write", () -> writer.write(limit)).orElse(null);
      if (write == null) {
        return;
      }
      metrics.responded(
          node, WHAT, show(node, Duration.ofNanos(write.respondedAt() - write.madeAt())));
      for (Map.Entry<URI, SyntheticDevice> watcher : watchers.entrySet()) {
        URI other = watcher.getKey();
        attempt(node, other, "visible", () -> watcher.getValue().see(write, limit))
            .ifPresent(time -> metrics.seen(node, other, WHAT, show(node, time)));
      }
    }

    private <T> Optional<T> attempt(URI from, URI to, String what, Step<T> step)
        throws InterruptedException {
      try {
        return Optional.of(step.run());
      } catch (IOException e) {
        metrics.failed(from, to, WHAT + "-" + what);
        row(from).add("failed");
        String where = from.equals(to) ? "" : " at " + to.getAuthority();
        failures.add(from.getAuthority() + ", " + what + where + ": " + e.getMessage());
        return Optional.empty();
      }
    }

    private Duration show(URI node, Duration time) {
      row(node).add(time.toMillis() + " ms");
      return time;
    }

    private List<String> row(URI node) {
      return rows.computeIfAbsent(node, _ -> new ArrayList<>(List.of(node.getAuthority())));
    }

    ProbeRound report() {
      List<String> head = new ArrayList<>(List.of("GATEWAY", "COLD START", "RECONNECT", "WRITE"));
      rows.keySet().forEach(node -> head.add("AT " + node.getAuthority()));
      List<String> lines =
          new ArrayList<>(
              Columns.lines(Stream.concat(Stream.of(head), rows.values().stream()).toList()));
      lines.addAll(failures);
      return new ProbeRound(failures.isEmpty(), lines);
    }
  }

  @Override
  public void close() {
    writers.values().forEach(SyntheticDevice::close);
  }
}
