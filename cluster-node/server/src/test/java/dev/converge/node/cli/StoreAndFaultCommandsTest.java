package dev.converge.node.cli;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.converge.node.RestartingNode;
import dev.converge.node.testkit.ClusterTestKit;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code converge data} and {@code converge fault} against three nodes. */
@Tag("integration")
class StoreAndFaultCommandsTest {
  private static ClusterTestKit cluster;

  @BeforeAll
  static void start() {
    cluster = ClusterTestKit.start(3);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static DataRun run(String command, List<String> urls) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        Main.commandLine(Main.class, RestartingNode::start)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(
                Stream.concat(Stream.of(command.split(" ")), urls.stream().map(u -> "--url=" + u))
                    .toArray(String[]::new));
    return new DataRun(code, out.toString(), err.toString());
  }

  private static DataRun run(String command, int... nodes) {
    return run(command, IntStream.of(nodes).mapToObj(n -> cluster.uri(n).toString()).toList());
  }

  @Test
  void keysAreUpdatedReadAndListed() {
    assertThat(run("data update a/visits gcounter increment by:=3", 1).lines())
        .containsExactly("3");
    assertThat(run("data update a/online orset add element=ada --write all", 1).lines())
        .containsExactly("[\"ada\"]");

    assertThat(run("data get a/online", 2).lines()).containsExactly("[\"ada\"]");
    assertThat(run("data get a/visits --read all --json", 3).values("/type"))
        .containsExactly("gcounter");
    assertThat(run("data list --prefix a/ --values", 1).lines())
        .containsExactly("a/online  orset  [\"ada\"]", "a/visits  gcounter  3");
    assertThat(run("data list --prefix a/ --limit 1", 1).lines())
        .containsExactly("a/online  orset");
  }

  /** A delay is a lower bound, so a slow machine cannot fail this. */
  @Test
  void aDelayedNodeAcknowledgesLateUntilTheDelayIsRemoved() {
    String update = "data update far gcounter increment --write all --timeout ";
    assertThat(run("fault delay 1s node-3", 1, 2, 3).lines())
        .containsExactly("Set a round trip of 1000 ms on 3 of 3 nodes.");
    assertThat(cluster.node(1).faults().delays()).containsOnlyKeys("node-3");
    assertThat(cluster.node(3).faults().delays()).containsOnlyKeys("node-1", "node-2");
    assertThat(run(update + "800ms", 1).error(1)).contains("was committed");
    assertThat(run(update + "60s", 1).lines()).containsExactly("2");

    assertThat(run("fault delay 0", 1, 2).error(0)).contains("links to node-3");
    run("fault delay 0", 1, 2, 3).lines();
    assertThat(cluster.nodes()).allMatch(node -> node.faults().delays().isEmpty());
    assertThat(run("fault delay 2s", 1).error(2)).contains("at most 1s");
    assertThat(run("fault delay 80", 1).error(2)).contains("80ms");
    assertThat(run("fault delay 80ms node-9", 1).error(1)).contains("not a peer");
  }

  @Test
  void theDelayOfATestClusterOutlastsARestart() {
    cluster.delay(Duration.ofMillis(80), 2);
    cluster.restart(2);
    cluster.heal();
    assertThat(cluster.node(2).faults().delays())
        .containsOnlyKeys("node-1", "node-3")
        .containsValue(Duration.ofMillis(40));
    run("data update near gcounter increment --write all --timeout 60s", 2).lines();
    cluster.delay(Duration.ZERO);
    assertThat(cluster.nodes()).allMatch(node -> node.faults().delays().isEmpty());
  }

  @Test
  void mistakesNameTheirRemedy() {
    assertThat(run("data get absent", 1).error(1)).contains("absent");
    assertThat(run("data update k counter increment", 1).error(1)).contains("pncounter");
    assertThat(run("data update k gcounter add", 1).error(1)).contains("increment");
    assertThat(run("data update k gcounter increment 3", 1).error(2)).contains("NAME:=JSON");
    assertThat(run("data update k gcounter increment op=x", 1).error(2)).contains("reserved");
    assertThat(run("data list --limit 0", 1).error(2)).contains("at least 1");
    assertThat(run("data").error(2)).contains("converge data --help");
    assertThat(run("fault isolate node-9", 1, 2).error(1)).contains("node-1, node-2", "--url");
  }

  @Test
  void guessedCommandsPointToTheRightOnes() {
    assertThat(run("get gcounter visits", 1).error(1)).contains("converge data");
    assertThat(run("partition node-3").error(2)).contains("converge fault isolate");
    assertThat(run("restore monday.backup").error(2)).contains("converge restore-from");
    assertThat(run("start").error(2)).contains("converge local").doesNotContain("partition");
  }

  @Test
  void anIsolatedNodeDivergesUntilItIsHealed() {
    assertThat(run("fault isolate node-3", 1, 2, 3).lines())
        .first()
        .asString()
        .startsWith("node-3 is isolated from node-1, node-2.");
    run("fault isolate node-3", 3).lines();
    assertThat(run("data update b gcounter increment --write all --timeout 200ms", 3).error(1))
        .contains("was committed");
    run("data get b", 1).error(1);

    run("fault heal", 1, 2, 3).lines();

    await("the update arrives")
        .untilAsserted(() -> assertThat(run("data get b", 1).lines()).containsExactly("1"));
  }

  @Test
  void anUpdateThatMayHaveRunIsNotRepeatedAndDisabledFaultsAreExplained() throws Exception {
    HttpServer proxy =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext(
        "/v1/data",
        exchange -> {
          exchange.sendResponseHeaders(504, -1);
          exchange.close();
        });
    proxy.start();
    List<String> urls =
        List.of("http://127.0.0.1:" + proxy.getAddress().getPort(), cluster.uri(1).toString());
    try {
      assertThat(run("data update c gcounter increment", urls).error(1))
          .contains("outcome is unknown");
      run("data get c", 1).error(1);
      assertThat(run("fault heal", urls.subList(0, 1)).error(1))
          .contains("converge.faults.enabled");
    } finally {
      proxy.stop(0);
    }
  }
}
