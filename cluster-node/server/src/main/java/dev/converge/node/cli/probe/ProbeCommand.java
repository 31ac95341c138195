package dev.converge.node.cli.probe;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import dev.converge.edge.client.internal.mqtt.MqttTransport;
import dev.converge.edge.client.internal.shell.HttpTransport;
import dev.converge.edge.client.internal.shell.WebSocketTransport;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.Columns;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.probe.Probe.Result;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Measures a cluster's write latency and replication lag as its clients see them. */
@Command(
    name = "probe",
    description = {
      "Measure write latency and replication lag.",
      "Writes to each node in turn, and measures the response time and the time until the"
          + " other nodes show the write. Every round increments the same store key and counter"
          + " entity. Exits with code 1 if a write fails or exceeds --limit."
    },
    mixinStandardHelpOptions = true)
public final class ProbeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private Addresses addresses = new Addresses();

  @Option(
      names = "--every",
      paramLabel = "TIME",
      converter = Times.class,
      description =
          "Repeat at this interval, such as 10s, until a round fails. With --metrics,"
              + " repeat until the process is stopped.")
  private @Nullable Duration every;

  @Option(
      names = "--limit",
      paramLabel = "TIME",
      converter = Times.class,
      defaultValue = "2s",
      description =
          "Maximum time for a write to become visible on all nodes. Default:"
              + " ${DEFAULT-VALUE}.")
  private Duration limit = Duration.ofSeconds(2);

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "Name of the key, the counter and the device. Concurrent probes need distinct"
              + " names. Default: ${DEFAULT-VALUE}.")
  private String name = "converge-probe";

  @Option(
      names = "--metrics",
      paramLabel = "[HOST:]PORT",
      description =
          "Serve Prometheus metrics at /metrics. Binds to 127.0.0.1 unless HOST is given.")
  private @Nullable String listen;

  @Option(
      names = "--device",
      description =
          "Measure with synthetic devices: cold start, reconnect, and the time until other"
              + " devices see a write. Writes only the counter.")
  private boolean isDevice;

  @Option(
      names = "--loss",
      paramLabel = "PERCENT",
      description =
          "With --device: drop this percentage of messages. Each loss closes the"
              + " connection. Default: ${DEFAULT-VALUE}.")
  private int loss;

  /** Parses durations in the format of configuration files, such as 500ms. */
  public static final class Times implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      try {
        Duration time = ConfigValueFactory.fromAnyRef(text).atKey("time").getDuration("time");
        if (text.matches("\\d.*[a-z]") && !time.isZero()) {
          return time;
        }
      } catch (ConfigException e) {
        // Reported below.
      }
      throw new TypeConversionException("must be a duration such as 500ms or 10s, not " + text);
    }
  }

  @Override
  public Integer call() throws CommandFailedException, InterruptedException {
    List<URI> nodes = isDevice ? addresses.gateways() : addresses.all();
    if (!name.matches("[A-Za-z0-9._-]{1,64}") || name.matches("\\.{1,2}")) {
      throw new ParameterException(
          spec.commandLine(), "--name must have 1 to 64 characters of [A-Za-z0-9._-], not " + name);
    }
    if (isDevice && !name.matches("[A-Za-z0-9-]{1,40}")) {
      throw new ParameterException(
          spec.commandLine(),
          "--name with --device must have 1 to 40 characters of [A-Za-z0-9-], not " + name);
    }
    if (loss < 0 || loss > 100 || (loss > 0 && !isDevice)) {
      throw new ParameterException(
          spec.commandLine(), "--loss must be from 0 to 100, and requires --device");
    }
    ProbeMetrics metrics = new ProbeMetrics();
    serve(metrics);
    Duration timeout = limit.compareTo(Duration.ofSeconds(5)) > 0 ? limit : Duration.ofSeconds(5);
    return isDevice ? asDevices(nodes, timeout, metrics) : asClient(nodes, timeout, metrics);
  }

  private int asDevices(List<URI> nodes, Duration timeout, ProbeMetrics metrics)
      throws CommandFailedException, InterruptedException {
    String token = addresses.token().orElse(null);
    File authorities = addresses.authorities().map(Path::toFile).orElse(null);
    Random random = new Random();
    Function<URI, Transport> transports =
        node ->
            new LossyTransport(
                Broker.isAddress(node.toString())
                    ? new MqttTransport(List.of(node.toString()), token, authorities)
                    : new WebSocketTransport(
                        new HttpTransport(
                            List.of(node.toString()), token, authorities, timeout.toMillis())),
                () -> random.nextInt(100) < loss);
    try (DeviceProbe probe = new DeviceProbe(nodes, transports, name, limit, metrics)) {
      probe.warmUp(timeout);
      return rounds(probe);
    } catch (IllegalArgumentException e) {
      throw new CommandFailedException(String.valueOf(e.getMessage()));
    }
  }

  private int asClient(List<URI> nodes, Duration timeout, ProbeMetrics metrics)
      throws CommandFailedException, InterruptedException {
    try (Probe probe = new Probe(addresses.client(timeout), nodes, name, limit, metrics)) {
      Map<URI, Duration> coldStarts = probe.connect(timeout);
      for (URI node : nodes) {
        Duration time = coldStarts.get(node);
        say(
            node
                + (time == null
                    ? " did not open a change stream"
                    : " sent its initial state after " + shown(time)));
      }
      return rounds(() -> {
        List<Result> results = probe.round();
        return new ProbeRound(
            results.stream().allMatch(result -> isHealthy(result, nodes)),
            Columns.lines(table(results, nodes)));
      });
    }
  }

  private int rounds(ProbeRound.Source probe) throws InterruptedException {
    boolean isFirst = true;
    while (true) {
      long next = System.nanoTime() + (every == null ? 0 : every.toNanos());
      ProbeRound round = probe.next();
      boolean isHealthy = round.isHealthy();
      if (isFirst || !isHealthy) {
        round.lines().forEach(this::say);
      }
      isFirst = false;
      if (every == null || (!isHealthy && listen == null)) {
        return isHealthy ? 0 : 1;
      }
      TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
    }
  }

  private void serve(ProbeMetrics metrics) throws CommandFailedException {
    String where = listen;
    if (where == null) {
      return;
    }
    int colon = where.lastIndexOf(':');
    String port = where.substring(colon + 1);
    if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > 65_535) {
      throw new ParameterException(
          spec.commandLine(),
          "--metrics must be [HOST:]PORT, such as 9100 or 10.0.0.1:9100, not " + where);
    }
    String host = colon < 0 ? "127.0.0.1" : where.substring(0, colon);
    try {
      metrics.serve(new InetSocketAddress(host, Integer.parseInt(port)));
    } catch (IOException e) {
      throw new CommandFailedException("Cannot listen on " + where + ": " + e.getMessage());
    }
  }

  private boolean isHealthy(Result result, List<URI> nodes) {
    Duration response = result.response();
    return response != null
        && response.compareTo(limit) <= 0
        && result.seen().size() == nodes.size() - 1;
  }

  private List<List<String>> table(List<Result> results, List<URI> nodes) {
    List<List<String>> rows = new ArrayList<>();
    List<String> head = new ArrayList<>(List.of("WRITTEN AT", "TARGET", "RESPONSE"));
    nodes.forEach(node -> head.add("AT " + node.getAuthority()));
    rows.add(head);
    for (Result result : results) {
      Duration response = result.response();
      List<String> row = new ArrayList<>(List.of(result.from().getAuthority(), result.what()));
      if (response == null) {
        row.add(result.trouble());
      } else {
        row.add(shown(response));
        for (URI node : nodes) {
          Duration seen = result.seen().get(node);
          row.add(
              node.equals(result.from())
                  ? "-"
                  : seen == null ? "not within " + shown(limit) : shown(seen));
        }
      }
      rows.add(row);
    }
    return rows;
  }

  private static String shown(Duration time) {
    return time.toMillis() + " ms";
  }

  private void say(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }
}
