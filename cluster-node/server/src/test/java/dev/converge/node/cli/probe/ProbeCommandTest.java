package dev.converge.node.cli.probe;

import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.internal.shell.HttpTransport;
import dev.converge.edge.client.shell.Transport;
import dev.converge.node.ConvergeNode;
import dev.converge.node.RestartingNode;
import dev.converge.node.cli.Main;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testkit.internal.NodeGroup;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A probe of two nodes, which at times do not hear each other. */
@Tag("integration")
class ProbeCommandTest {
  @TempDir private static Path folder;
  private static final List<ConvergeNode> NODES = new ArrayList<>();
  private static List<String> urls = List.of();

  private final StringWriter out = new StringWriter();

  @BeforeAll
  static void start() throws Exception {
    NodeGroup group = new NodeGroup(2);
    List<Peer> peers = group.peers();
    urls = peers.stream().map(peer -> "http://" + peer.http()).toList();
    for (Peer self : peers) {
      NodeConfig config =
          group.config(peers.indexOf(self)).dataDir(folder.resolve(self.name())).build();
      NODES.add(ConvergeNode.start(config, FirstStart.of(self, peers)));
    }
  }

  @AfterAll
  static void stop() {
    NODES.parallelStream().forEach(ConvergeNode::stop);
  }

  private int probe(String... more) {
    CommandLine line = Main.commandLine(Main.class, RestartingNode::start);
    line.setOut(new PrintWriter(out, true));
    line.setErr(new PrintWriter(out, true));
    List<String> args = new ArrayList<>(List.of("probe"));
    urls.forEach(url -> args.addAll(List.of("--url", url)));
    args.addAll(List.of(more));
    return line.execute(args.toArray(String[]::new));
  }

  @Test
  void eachPairIsMeasuredAndPrometheusIsTold() throws Exception {
    int freePort = Loopback.port();
    assertThat(probe("--limit", "30s", "--metrics", String.valueOf(freePort)))
        .as(out.toString())
        .isZero();
    String table = out.toString();
    assertThat(table.lines().filter(line -> line.contains("sent its initial state after")))
        .hasSize(2);
    assertThat(table.lines().filter(line -> line.matches(".* (key|entity) +\\d+ ms .*\\d+ ms.*")))
        .hasSize(4);
    assertThat(get("http://127.0.0.1:" + freePort + "/metrics"))
        .contains(
            String.format(
                "converge_probe_visible_seconds_count{from=\"%s\",to=\"%s\",what=\"entity\"} 1",
                urls.get(0), urls.get(1)));
  }

  @Test
  void whatIsNotVisibleInTimeIsExitCodeOne() {
    NODES.get(0).faults().cut(Set.of("node-2"));
    try {
      assertThat(probe("--limit", "300ms", "--every", "1s")).isEqualTo(1);
      assertThat(out.toString()).contains("not within 300 ms");
    } finally {
      NODES.get(0).faults().heal();
    }
  }

  private static String get(String url) throws Exception {
    return HTTP.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString())
        .body();
  }

  private static DeviceProbe devices(String name, Duration limit, BooleanSupplier isLost) {
    return new DeviceProbe(
        urls.stream().map(URI::create).toList(),
        node ->
            new LossyTransport(new HttpTransport(List.of(node.toString()), null, 30_000), isLost),
        name,
        limit,
        new ProbeMetrics());
  }

  @Test
  void devicesMeasureColdStartReconnectAndVisibility() throws Exception {
    int port = Loopback.port();
    assertThat(probe("--device", "--limit", "60s", "--metrics", String.valueOf(port)))
        .as("%s", out)
        .isZero();
    assertThat(out.toString().lines().filter(line -> line.matches("\\S+( +\\d+ ms){5}")))
        .hasSize(2);
    assertThat(
            get("http://127.0.0.1:" + port + "/metrics")
                .replace(urls.get(0), "one")
                .replace(urls.get(1), "two")
                .replace("\"", ""))
        .contains(
            "converge_probe_device_sync_seconds_count{node=one,what=cold-start} 1",
            "converge_probe_device_sync_seconds_count{node=two,what=reconnect} 1",
            "converge_probe_visible_seconds_count{from=two,to=one,what=device} 1");
  }

  @Test
  void devicesThatLoseMessagesCountOnceAndLeaveOneCounterAndOneName() throws Exception {
    Random random = new Random(1);
    AtomicInteger lost = new AtomicInteger();
    try (DeviceProbe probe =
        devices(
            "lossy",
            Duration.ofSeconds(60),
            () -> random.nextInt(10) == 0 && lost.incrementAndGet() > 0)) {
      for (int i = 0; i < 2; i++) {
        ProbeRound round = probe.next();
        assertThat(round.isHealthy()).as("%s", round).isTrue();
      }
    }
    assertThat(lost).hasPositiveValue();
    assertThat(get(urls.get(0) + "/v1/entities/counter/lossy")).contains("{\"value\":4}");
    assertThat(get(urls.get(0) + "/v1/entities/counter")).containsOnlyOnce("lossy");
    assertThat(get(urls.get(0) + "/v1/devices")).containsOnlyOnce("lossy");
  }

  @Test
  void aDeviceDoesNotTakeAnotherWriteForOneFromBehindACut() throws Exception {
    NODES.get(0).faults().cut(Set.of("node-2"));
    try (DeviceProbe probe = devices("cut", Duration.ofMillis(700), () -> false)) {
      ProbeRound round = probe.next();
      assertThat(round.isHealthy()).isFalse();
      assertThat(round.lines().subList(1, 3)).allMatch(row -> row.contains("failed"));
    } finally {
      NODES.get(0).faults().heal();
    }
  }

  @Test
  void aRevokedProbeIsExitCodeOneAndSaysWhy() throws Exception {
    for (String url : urls) {
      HTTP.send(
          HttpRequest.newBuilder(URI.create(url + "/v1/devices/out")).DELETE().build(),
          BodyHandlers.discarding());
    }
    assertThat(probe("--device", "--name", "out", "--limit", "60s")).isEqualTo(1);
    assertThat(out.toString()).contains("cold-start: revoked");
  }

  @Test
  void aBrokersPasswordIsNotShown() throws Exception {
    Transport lost = new LossyTransport(new HttpTransport(urls, null, 1_000), () -> true);
    try (DeviceProbe probe =
        new DeviceProbe(
            List.of(URI.create("mqtt://probe:secret@127.0.0.1:1")),
            node -> lost,
            "p",
            Duration.ofMillis(50),
            new ProbeMetrics())) {
      assertThat(probe.next().toString())
          .contains("127.0.0.1:1, cold-start")
          .doesNotContain("secret");
    }
  }

  @Test
  void optionsThatFitNoDeviceAreRefused() {
    assertThat(probe("--loss", "5")).isEqualTo(2);
    assertThat(probe("--device", "--name", "a.b")).isEqualTo(2);
    assertThat(probe("--device", "--ca", "missing.crt")).isEqualTo(1);
    assertThat(out.toString())
        .contains("requires --device", "--name with --device", "missing.crt")
        .doesNotContain("\tat ");
  }

  @Test
  void aTimeWithoutAUnitIsRefused() {
    assertThat(probe("--every", "10")).isEqualTo(2);
    assertThat(out.toString()).contains("must be a duration such as 500ms or 10s, not 10");
  }
}
