package dev.converge.node.types;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ActorPlugin;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testkit.internal.NodeGroup;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A plugin that brings Pekko's sharding jars, of which the node's class path lacks the typed API.
 */
@Tag("integration")
public class ShardingPluginTest {
  /** The build copies the jars here. */
  private static final Path SHARDING_JARS = Path.of("target/sharding");

  private static final Config FAST_GOSSIP =
      ConfigFactory.parseString(
          "pekko.cluster { gossip-interval = 200ms, leader-actions-interval = 200ms }");

  private static final String SOURCE = "src/test/resources/dev/converge/node/sharding/Tills.java";
  private static final Map<String, Set<String>> SENDERS_BY_HOST = new ConcurrentHashMap<>();

  @TempDir private Path folder;
  private final List<ConvergeNode> nodes = new ArrayList<>();

  /** Records that the plugin's actor on {@code host} has received a message. */
  public static void record(String host, String sender) {
    SENDERS_BY_HOST.computeIfAbsent(host, first -> ConcurrentHashMap.newKeySet()).add(sender);
  }

  @AfterEach
  void stop() {
    nodes.parallelStream().forEach(ConvergeNode::stop);
  }

  @Test
  void bothNodesReachOneShardedActor() throws Exception {
    Path plugins = installPlugin();
    List<Peer> peers = new NodeGroup(2).peers();
    for (Peer self : peers) {
      NodeConfig config =
          Loopback.config(self, folder.resolve(self.name()))
              .peers(peers)
              .entities(EntitiesConfig.DEFAULT.withPlugins(plugins))
              .build();
      Config settings = FirstStart.of(self, peers).withFallback(FAST_GOSSIP);
      nodes.add(ConvergeNode.builder(config).settings(settings).withActorPlugins().start());
    }
    await()
        .atMost(Duration.ofSeconds(90))
        .untilAsserted(() -> assertThat(SENDERS_BY_HOST).containsValue(Set.of("node-1", "node-2")));
    assertThat(SENDERS_BY_HOST).hasSize(1);
  }

  private Path installPlugin() throws IOException {
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    List<String> classPath = new ArrayList<>(List.of(System.getProperty("java.class.path")));
    try (Stream<Path> jars = Files.list(SHARDING_JARS)) {
      for (Path jar : jars.toList()) {
        classPath.add(Files.copy(jar, plugins.resolve(jar.getFileName())).toString());
      }
    }
    String[] arguments = {
      "-proc:none",
      "-cp",
      String.join(File.pathSeparator, classPath),
      "-d",
      folder.toString(),
      SOURCE
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    try (JarOutputStream jar =
        new JarOutputStream(Files.newOutputStream(plugins.resolve("tills.jar")))) {
      jar.putNextEntry(new JarEntry("Tills.class"));
      Files.copy(folder.resolve("Tills.class"), jar);
      jar.putNextEntry(new JarEntry("META-INF/services/" + ActorPlugin.class.getName()));
      jar.write("Tills".getBytes(UTF_8));
    }
    return plugins;
  }
}
