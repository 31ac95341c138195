package dev.converge.node.wiring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ActorPlugin;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testing.LogCapture;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Pekko cluster of standalone nodes, and the plugins in it. */
@Tag("integration")
class ActorPluginTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final List<String> SINGLETONS = new CopyOnWriteArrayList<>();

  @TempDir private Path folder;
  private final NodeGroup group = new NodeGroup(3);
  private final List<ConvergeNode> nodes = new ArrayList<>();
  private final LogCapture log = new LogCapture();

  /** Runs a cluster singleton that records its node. */
  public static final class Clerk implements ActorPlugin {
    @Override
    public void start(ActorSystem<Void> system, ConvergeNode node) {
      ClusterSingleton.get(system)
          .init(
              SingletonActor.of(
                  Behaviors.<String>setup(context -> {
                    SINGLETONS.add(node.name());
                    return Behaviors.empty();
                  }),
                  "clerk"));
    }
  }

  /** Fails, before {@link Clerk} starts. */
  public static final class Broken implements ActorPlugin {
    @Override
    public void start(ActorSystem<Void> system, ConvergeNode node) {
      throw new IllegalStateException("broken on purpose");
    }
  }

  @AfterEach
  void stop() {
    nodes.parallelStream().forEach(ConvergeNode::stop);
    log.close();
  }

  private Peer peer(int node) {
    return group.peers().get(node - 1);
  }

  private void start(Peer self, List<Peer> peers, String settings) throws StartupException {
    NodeConfig config =
        Loopback.config(self, folder.resolve(self.name()))
            .peers(peers)
            .entities(EntitiesConfig.DEFAULT.withPlugins(folder))
            .build();
    Config raw = ConfigFactory.parseString(settings);
    nodes.add(ConvergeNode.builder(config).settings(raw).withActorPlugins().start());
  }

  private void installPlugins() throws IOException {
    try (JarOutputStream jar =
        new JarOutputStream(Files.newOutputStream(folder.resolve("plugin.jar")))) {
      jar.putNextEntry(new JarEntry("META-INF/services/" + ActorPlugin.class.getName()));
      jar.write((Broken.class.getName() + "\n" + Clerk.class.getName()).getBytes(UTF_8));
    }
  }

  private List<String> actors(Peer node) throws Exception {
    String body = Requests.text(node.http(), "GET", "/v1/cluster", "").body();
    List<String> members = new ArrayList<>();
    new ObjectMapper()
        .readTree(body)
        .path("actors")
        .forEach(it -> members.add(it.path("replica").asText() + " " + it.path("status").asText()));
    return members;
  }

  @Test
  void threeNodesFormOnePekkoClusterWithOneSingleton() throws Exception {
    installPlugins();
    List<Peer> peers = group.peers();
    for (Peer peer : peers) {
      start(peer, peers, FirstStart.of(peer, peers).root().render());
    }
    for (Peer peer : peers) {
      await()
          .atMost(LIMIT)
          .untilAsserted(() ->
              assertThat(actors(peer)).containsExactly("node-1 Up", "node-2 Up", "node-3 Up"));
    }
    await().atMost(LIMIT).until(() -> !SINGLETONS.isEmpty());
    assertThat(SINGLETONS).hasSize(1);
    assertThat(log.containing("Broken failed to start")).hasSize(3);
  }

  @Test
  void aPortThatIsTakenIsOnlyAWarning() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      start(peer(1), List.of(), "converge.actors.port = " + taken.getLocalPort());
      await().atMost(LIMIT).until(() -> !log.containing("runs without a Pekko cluster").isEmpty());
      assertThat(nodes.get(0).isReady()).isTrue();
      assertThat(actors(peer(1))).isEmpty();
    }
  }

  @Test
  void theSystemOfAProgramThatFailsToStartIsTerminated() throws Exception {
    start(peer(1), List.of(), "converge.actors.enabled = off");
    List<ActorSystem<Void>> systems = new ArrayList<>();
    Consumer<ActorSystem<Void>> failing =
        system -> {
          systems.add(system);
          throw new IllegalStateException("broken on purpose");
        };
    assertThatThrownBy(() -> nodes.get(0).startActors(ConfigFactory.empty(), failing))
        .hasMessage("broken on purpose");
    assertThat(systems.get(0).getWhenTerminated().toCompletableFuture()).succeedsWithin(LIMIT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "remote"})
  void aPortThatTheNodeUsesOtherwiseIsReplacedByAFreeOne(String section) throws Exception {
    String settings =
        "converge { node.name = a, actors.port = 25552, " + section + ".port = 25552 }";
    LoadedConfig loaded = ConfigLoader.load(ConfigFactory.parseString(settings));
    Config own = ActorSettings.ofPlugins(loaded.node(), loaded.node().network()).orElseThrow();
    assertThat(own.getInt("pekko.remote.artery.canonical.port")).isZero();
  }

  /** Returns the host that a node at 10.0.0.1 without TLS would listen on; nothing is started. */
  private static Optional<String> host(String peerHost, String settings) {
    NodeConfig config =
        NodeConfig.builder("a")
            .remote(new Endpoint("10.0.0.1", 25551))
            .peers(List.of(new Peer("b", new Endpoint(peerHost, 25552))))
            .build();
    Config raw = ConfigFactory.parseString(settings);
    NodeConfig node = config.withSettings(raw);
    return ActorSettings.ofPlugins(node, node.network())
        .map(own -> own.getString("pekko.remote.artery.bind.hostname"));
  }

  @Test
  void withoutTlsOnlyLoopbackIsUsedUnlessAHostIsConfigured() {
    assertThat(host("10.0.0.1", "")).contains("127.0.0.1");
    assertThat(host("10.0.0.2", "")).isEmpty();
    assertThat(host("10.0.0.2", "converge.actors.host = \"10.0.0.1\"")).contains("10.0.0.1");
  }
}
