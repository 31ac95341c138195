package dev.converge.node.types;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.ActorPlugin;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.TestRegion;
import dev.converge.node.testing.LogCapture;
import dev.converge.node.testing.Loopback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and workers with a jar whose {@link ActorPlugin} cannot be loaded. */
@Tag("integration")
class BrokenPluginTest {
  private static final Map<String, String> MISSING_CLASS =
      Map.of("META-INF/services/" + ActorPlugin.class.getName(), "acme.Missing");

  @TempDir private Path directory;
  @TempDir private Path plugins;
  private final LogCapture log = new LogCapture();

  @AfterEach
  void stop() {
    log.close();
  }

  private void install(Map<String, String> entries) throws IOException {
    try (JarOutputStream jar =
        new JarOutputStream(Files.newOutputStream(plugins.resolve("plugin.jar")))) {
      for (Map.Entry<String, String> entry : entries.entrySet()) {
        jar.putNextEntry(new JarEntry(entry.getKey()));
        jar.write(entry.getValue().getBytes(UTF_8));
      }
    }
  }

  private TestRegion region() {
    return new TestRegion(directory, "eu", 1)
        .settings("converge.entities.plugins = " + ConfigUtil.quoteString(plugins.toString()))
        .building(NodeBuilder::withActorPlugins);
  }

  private void assertOneWarning(String consequence) {
    assertThat(log.containing(consequence))
        .singleElement()
        .asString()
        .contains("acme.Missing", "check the jars in " + plugins);
  }

  @Test
  void aWorkerWarnsAndHostsItsPartitions() throws Exception {
    install(MISSING_CLASS);
    try (TestRegion region = region()) {
      region.start(1);

      assertThat(region.node(1).hostedPartitions()).containsExactly(0);
      assertOneWarning("eu-1 runs without its actor plugins");
    }
  }

  @Test
  void aWorkerWhoseActorSystemNeedsABrokenClassNamesTheJarsAndReleasesItsResources()
      throws Exception {
    install(
        Map.of(
            "acme/Serializer.class", "not a class",
            "reference.conf", "pekko.actor.serializers.acme = acme.Serializer"));
    try (TestRegion region = region()) {
      assertThatThrownBy(() -> region.launch(1))
          .isInstanceOf(StartupException.class)
          .hasMessageContaining("acme/Serializer")
          .hasMessageContaining("check the jars in " + plugins);

      region.settings("converge.entities.plugins = none").start(1);
      assertThat(region.node(1).hostedPartitions()).containsExactly(0);
    }
  }

  @Test
  void aNodeWarnsAndServesWithoutAPekkoCluster() throws Exception {
    install(MISSING_CLASS);
    NodeConfig config =
        Loopback.config(Loopback.peer("a"), directory)
            .entities(EntitiesConfig.DEFAULT.withPlugins(plugins))
            .build();
    try (ConvergeNode node = ConvergeNode.builder(config).withActorPlugins().start()) {
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() -> assertOneWarning("a runs without a Pekko cluster"));
      assertThat(node.isReady()).isTrue();
    }
  }
}
