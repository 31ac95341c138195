package dev.converge.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.crdt.CausalPNCounter;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.members.ClusterView.MemberView;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Embedded nodes that have only the link: their ports, and the cluster that they report. */
@Tag("integration")
class NodeWithoutHttpTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Key<CausalPNCounter> KEY = Key.of("sum", StoreType.PNCOUNTER);

  @TempDir private Path folder;
  private final int port = FreePorts.row(3, new Random());
  private final List<ConvergeNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(ConvergeNode::stop);
  }

  private Endpoint remote(int node) {
    return new Endpoint("127.0.0.1", port + node);
  }

  private ConvergeNode start(String name, int at, Peer... peers) throws StartupException {
    NodeConfig config =
        NodeConfig.builder(name)
            .access(AccessConfig.ANONYMOUS_OPERATORS)
            .dataDir(folder.resolve(name))
            .remote(remote(at))
            .peers(List.of(peers))
            .faultsEnabled(true)
            .build();
    ConvergeNode node = ConvergeNode.builder(config).withoutHttp().start();
    nodes.add(node);
    return node;
  }

  private static void increment(ConvergeNode node, Consistency level) {
    node.store()
        .update(KEY, (counter, writer) -> counter.increment(writer.replica(), 1), level)
        .toCompletableFuture()
        .join();
  }

  private static long sum(ConvergeNode node) {
    return node.store()
        .get(KEY, Consistency.LOCAL)
        .toCompletableFuture()
        .join()
        .map(counter -> counter.value().longValueExact())
        .orElse(0L);
  }

  private static boolean sees(ConvergeNode node, String name) {
    return node.cluster()
        .member(name)
        .filter(member -> member.reachable() && member.status().equals("Up"))
        .isPresent();
  }

  private static void awaitTogether(ConvergeNode one, ConvergeNode other) {
    await().atMost(LIMIT).until(() -> sees(one, other.name()) && sees(other, one.name()));
  }

  /** Returns the TCP ports on which this process listens. */
  private static Set<Integer> listening() throws IOException {
    Set<String> own = new HashSet<>();
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors) {
        try {
          own.add(Files.readSymbolicLink(descriptor).toString());
        } catch (NoSuchFileException e) {
          // It was closed meanwhile.
        }
      }
    }
    Set<Integer> ports = new HashSet<>();
    for (Path table : List.of(Path.of("/proc/self/net/tcp"), Path.of("/proc/self/net/tcp6"))) {
      for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
        String[] columns = line.strip().split("\\s+");
        if (columns[3].equals("0A") && own.contains("socket:[" + columns[9] + "]")) {
          ports.add(Integer.parseInt(columns[1].substring(columns[1].indexOf(':') + 1), 16));
        }
      }
    }
    return ports;
  }

  private static Set<Integer> openedSince(Set<Integer> before) throws IOException {
    Set<Integer> ports = listening();
    ports.removeAll(before);
    return ports;
  }

  @Test
  void aNodeOpensNoPortWhileItIsAloneAndOneOnceItHasAPeer() throws Exception {
    assumeTrue(Files.isDirectory(Path.of("/proc/self/fd")), "needs Linux");
    Set<Integer> before = listening();
    ConvergeNode a = start("a", 0);
    increment(a, Consistency.LOCAL);
    assertThat(a.isReady()).isTrue();
    assertThat(openedSince(before)).isEmpty();

    a.introduce("b", remote(1));
    ConvergeNode b = start("b", 1, new Peer("a", remote(0)));
    awaitTogether(a, b);
    await().atMost(LIMIT).until(() -> sum(b) == 1);
    assertThat(openedSince(before)).containsExactlyInAnyOrder(port, port + 1);

    // Its configuration still names no peer, but its replica set does.
    a.stop();
    assertThat(openedSince(before)).containsExactly(port + 1);
    awaitTogether(start("a", 0), b);
    assertThat(openedSince(before)).containsExactlyInAnyOrder(port, port + 1);
  }

  @Test
  void nodesJoinOverTheLinkAndReportMembersAndPartitions() throws Exception {
    ConvergeNode a = start("a", 0, new Peer("b", remote(1)));
    assertThat(a.cluster().clusterId()).isNull();
    assertThat(a.cluster().absent()).containsExactly("b");
    ConvergeNode b = start("b", 1, new Peer("a", remote(0)));
    awaitTogether(a, b);
    ConvergeNode c = start("c", 2, new Peer("a", remote(0)), new Peer("b", remote(1)));
    awaitTogether(a, c);
    awaitTogether(b, c);
    assertThat(c.cluster().clusterId()).isNotNull().isEqualTo(a.cluster().clusterId());
    assertThat(c.cluster().leader()).contains("a");

    a.faults().cut(Set.of("b", "c"));
    await().atMost(LIMIT).until(() -> !sees(a, "b") && !sees(a, "c") && !sees(b, "a"));
    assertThat(a.cluster().members())
        .extracting(MemberView::address, MemberView::status, MemberView::reachable)
        .containsExactly(
            tuple(remote(0).toString(), "Up", true),
            tuple(remote(1).toString(), "Up", false),
            tuple(remote(2).toString(), "Up", false));
    increment(a, Consistency.LOCAL);
    increment(b, Consistency.majority(LIMIT));
    assertThat(List.of(sum(a), sum(b), sum(c))).containsOnly(1L);
    a.faults().heal();
    await().atMost(LIMIT).until(() -> sum(a) == 2 && sum(b) == 2 && sum(c) == 2);

    assertThatThrownBy(() -> a.faults().cut(Set.of("z")))
        .hasMessage("Cannot partition a from z, which is not a peer; its peers are b, c");
    assertThatThrownBy(() -> start("d", 0, new Peer("b", remote(1))))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("Cannot listen for peer connections on " + remote(0));
  }
}
