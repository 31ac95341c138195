package dev.converge.minimal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Element;
import dev.converge.node.store.JsonValue;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.ReplicationContext;
import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EmbeddedClassPathTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String CORE = "converge-node-core";
  private static final EntityType<Add, Add, Long> SUM =
      ReplicatedEventSourcing.actorType("sum", Sum::new);

  @TempDir Path directory;

  record Add(long by) {}

  private static final class Sum extends ReplicatedEventSourcedBehavior<Add, Add, Long> {
    Sum(ReplicationContext replication) {
      super(replication);
    }

    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public CommandHandler<Add, Add, Long> commandHandler() {
      return (sum, add) -> Effect().persist(add);
    }

    @Override
    public EventHandler<Long, Add> eventHandler() {
      return (sum, add, context) -> sum + add.by();
    }
  }

  @Test
  void itHasNoLibraryOfAFeature() throws IOException {
    List<File> jars =
        Stream.of(
                Files.readString(Path.of("target/embedded.classpath"))
                    .strip()
                    .split(File.pathSeparator))
            .map(File::new)
            .toList();
    long bytes = jars.stream().mapToLong(File::length).sum();
    System.out.printf(
        Locale.ROOT, "The embedded node has %d jars and %.1f MB.%n", jars.size(), bytes / 1e6);
    assertThat(jars)
        .hasSizeLessThanOrEqualTo(41)
        .noneMatch(jar -> jar.getName().matches("(lucene|commonmark|caffeine|netty-codec-http).*"));
    assertThat(bytes).isLessThanOrEqualTo(45_000_000);
  }

  private NodeBuilder alone(String settings) throws Exception {
    String node =
        "converge.node { name = a, data-dir = %s }\n"
            .formatted(ConfigUtil.quoteString(directory.resolve("a").toString()));
    return ConvergeNode.builder(
        ConfigLoader.load(Files.writeString(directory.resolve("a.conf"), node + settings)));
  }

  @Test
  void servedTypesAndTimersNameTheMissingArtifact() {
    assertThatThrownBy(() -> alone("").serve(SUM).start())
        .isInstanceOf(StartupException.class)
        .hasMessageContainingAll("serve", CORE);
    assertThatThrownBy(
            () -> alone("").host(SUM.timer("tick", sum -> Optional.empty(), new Add(1))).start())
        .hasMessageContainingAll("timer", CORE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "edge.max-writes = 7",
        "files.enabled = on",
        "webhooks.hook { url = \"http://127.0.0.1:1/\", types = [counter], secret-file = \"KEY\" }"
      })
  void theSettingsOfAMissingFeatureAreRefused(String setting) throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "a".repeat(44));
    assertThatThrownBy(() -> alone("converge." + setting.replace("KEY", key.toString())).start())
        .hasMessageContaining(CORE);
  }

  @Test
  void aTextIndexNamesLucene() {
    assertThatThrownBy(() ->
            alone("converge { documents.note {}, indexes.note.words = [text(fields.title)] }")
                .start())
        .hasMessageContaining("lucene-analysis-common");
  }

  @Test
  @Tag("integration")
  void threeNodesConvergeThroughANetworkPartitionAndARestart() throws Exception {
    List<Peer> peers = new ArrayList<>();
    try (ServerSocket a = new ServerSocket(0);
        ServerSocket b = new ServerSocket(0);
        ServerSocket c = new ServerSocket(0)) {
      for (ServerSocket free : List.of(a, b, c)) {
        peers.add(
            new Peer(
                "n" + peers.size(),
                new Endpoint("127.0.0.1", free.getLocalPort()),
                new Endpoint("127.0.0.1", 1 + peers.size())));
      }
    }
    var visits = Key.of("visits", StoreType.GCOUNTER);
    var balance = Key.of("balance", StoreType.PNCOUNTER);
    var guests = Key.of("guests", StoreType.GSET);
    var online = Key.of("online", StoreType.ORSET);
    var last = Key.of("last", StoreType.LWWREGISTER);
    List<ConvergeNode> nodes = new ArrayList<>();
    try {
      for (Peer self : peers) {
        nodes.add(start(self, peers));
      }
      Awaitility.await().atMost(LIMIT).until(() -> nodes.stream().allMatch(ConvergeNode::isReady));
      nodes.get(2).faults().cut(Set.of("n0", "n1"));
      for (ConvergeNode node : nodes) {
        Element name = Element.of(node.name());
        JsonValue number = JsonValue.parse("" + nodes.indexOf(node));
        done(node.entities().get(SUM, "x").run(new Add(5)));
        done(
            node.store()
                .update(visits, (it, w) -> it.increment(w.replica(), 1), Consistency.LOCAL));
        done(
            node.store()
                .update(balance, (it, w) -> it.decrement(w.replica(), 2), Consistency.LOCAL));
        done(node.store().update(guests, (it, w) -> it.add(w.replica(), name), Consistency.LOCAL));
        done(node.store().update(online, (it, w) -> it.add(w.replica(), name), Consistency.LOCAL));
        done(
            node.store()
                .update(last, (it, w) -> it.set(w.replica(), w.now(), number), Consistency.LOCAL));
      }
      assertThat(done(nodes.get(2).entities().get(SUM, "x").get()).state()).isEqualTo(5);
      nodes.get(0).stop();
      nodes.set(0, start(peers.get(0), peers));
      nodes.get(2).faults().heal();
      for (ConvergeNode node : nodes) {
        Awaitility.await()
            .atMost(LIMIT)
            .ignoreExceptions()
            .untilAsserted(() -> {
              assertThat(done(node.entities().get(SUM, "x").get()).state()).isEqualTo(15);
              assertThat(done(node.store().get(visits, Consistency.LOCAL)).orElseThrow().value())
                  .isEqualTo(3);
              assertThat(done(node.store().get(balance, Consistency.LOCAL)).orElseThrow().value())
                  .isEqualTo(-6);
              assertThat(done(node.store().get(guests, Consistency.LOCAL)).orElseThrow().size())
                  .isEqualTo(3);
              assertThat(done(node.store().get(online, Consistency.LOCAL)).orElseThrow().size())
                  .isEqualTo(3);
              assertThat(done(node.store().get(last, Consistency.LOCAL)).orElseThrow().value())
                  .contains(JsonValue.parse("2"));
            });
      }
      assertThatThrownBy(nodes.get(0)::metrics).hasMessageContaining(CORE);
    } finally {
      nodes.forEach(ConvergeNode::stop);
    }
  }

  private ConvergeNode start(Peer self, List<Peer> all) throws StartupException {
    return ConvergeNode.builder(
            NodeConfig.builder(self.name())
                .dataDir(directory.resolve(self.name()))
                .remote(self.remote())
                .faultsEnabled(true)
                .peers(all)
                .build())
        .settings(ConfigFactory.parseString("converge.link.secret = the-two-test-nodes"))
        .host(SUM)
        .start();
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
