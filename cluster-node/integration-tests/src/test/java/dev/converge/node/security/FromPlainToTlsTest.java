package dev.converge.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.TlsConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testkit.internal.NodeGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are restarted with TLS one after the other, and written to all the time. */
@Tag("integration")
class FromPlainToTlsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Key<dev.converge.crdt.CausalPNCounter> KEY =
      Key.of("sum", StoreType.PNCOUNTER);

  @TempDir Path folder;
  private final List<ConvergeNode> nodes = new ArrayList<>();
  private long sum;

  @AfterEach
  void stop() {
    nodes.forEach(ConvergeNode::stop);
  }

  private static List<NodeConfig> configs(Path folder) {
    List<Peer> peers = new NodeGroup(2).peers();
    return peers.stream()
        .map(self ->
            Loopback.config(self, folder.resolve("data-" + self.name())).peers(peers).build())
        .toList();
  }

  private void writeAtBoth() {
    for (ConvergeNode node : nodes) {
      node.store()
          .update(KEY, (counter, w) -> counter.increment(w.replica(), 1), Consistency.LOCAL)
          .toCompletableFuture()
          .join();
      sum++;
    }
  }

  private long sumAt(ConvergeNode node) {
    return node.store()
        .get(KEY, Consistency.LOCAL)
        .toCompletableFuture()
        .join()
        .map(counter -> counter.value().longValueExact())
        .orElse(0L);
  }

  private void awaitSums() {
    await().atMost(LIMIT).until(() -> nodes.stream().allMatch(node -> sumAt(node) == sum));
  }

  @Test
  void noWriteIsRefusedOrLostWhileTheySwitch() throws Exception {
    CertificateAuthority authority = CertificateAuthority.in(folder);
    List<NodeConfig> plain = configs(folder);
    for (NodeConfig config : plain) {
      nodes.add(ConvergeNode.start(config, FirstStart.of(config, plain)));
    }
    writeAtBoth();
    awaitSums();
    restart(0, encrypted(plain.get(0), authority));
    writeAtBoth();
    assertThat(nodes.stream().map(this::sumAt)).as("one with TLS, one without").contains(sum - 1);
    restart(1, encrypted(plain.get(1), authority));
    writeAtBoth();
    awaitSums();
  }

  private NodeConfig encrypted(NodeConfig config, CertificateAuthority authority)
      throws java.io.IOException {
    authority.issueNode(config.name(), List.of("127.0.0.1"));
    return config.toBuilder()
        .tls(
            new TlsConfig(
                folder.resolve(config.name() + ".crt"),
                folder.resolve(config.name() + ".key"),
                folder.resolve("ca.crt"),
                Duration.ofSeconds(1),
                Set.of()))
        .build();
  }

  private void restart(int index, NodeConfig config) throws StartupException {
    nodes.get(index).stop();
    nodes.set(index, ConvergeNode.start(config, ConfigFactory.empty()));
  }
}
