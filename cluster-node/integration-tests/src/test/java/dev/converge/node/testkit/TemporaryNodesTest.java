package dev.converge.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.TrainingCluster;
import dev.converge.node.entity.ClaimType;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.internal.NodeGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The settings of an application reach its own node, but no temporary node in the same JVM. */
@Tag("integration")
class TemporaryNodesTest {
  private static final String PROPERTY = "converge.files.enabled";

  private final ClassLoader former = Thread.currentThread().getContextClassLoader();
  private final List<String> received = new CopyOnWriteArrayList<>();
  private HttpServer receiver;
  private URLClassLoader application;

  @TempDir private Path folder;

  @BeforeEach
  void configureTheApplication() throws IOException {
    receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receiver.createContext(
        "/",
        exchange -> {
          received.add(exchange.getRequestURI().getPath());
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    receiver.start();
    Files.writeString(folder.resolve("secret"), "whsec_" + "A".repeat(44));
    Files.writeString(
        folder.resolve("application.conf"),
        webhook("billing") + "pekko.persistence.max-concurrent-recoveries = 7");
    application = new URLClassLoader(new URL[] {folder.toUri().toURL()}, former);
    Thread.currentThread().setContextClassLoader(application);
    System.setProperty(PROPERTY, "on");
    ConfigFactory.invalidateCaches();
  }

  @AfterEach
  void restore() throws IOException {
    System.clearProperty(PROPERTY);
    ConfigFactory.invalidateCaches();
    Thread.currentThread().setContextClassLoader(former);
    application.close();
    receiver.stop(0);
  }

  private String webhook(String name) {
    return "converge.webhooks.%s { url = \"http://127.0.0.1:%s/%1$s\", types = [claim], secret-file = %s }\n"
        .formatted(
            name,
            receiver.getAddress().getPort(),
            ConfigUtil.quoteString(folder.resolve("secret").toString()));
  }

  private void writeAndAwait(ConvergeNode node, String path) {
    node.entities().get(ClaimType.TYPE, "a").run(ClaimType.take("ada"));
    Waits.await("the delivery").until(() -> received.contains(path));
  }

  private static void assertUnaware(ConvergeNode node) {
    assertThat(node.entities().hooks().names()).noneMatch(name -> name.contains("billing"));
    Config settings = node.system().settings().config();
    assertThat(settings.hasPath("converge.webhooks.billing")).isFalse();
    assertThat(settings.hasPath(PROPERTY) && settings.getBoolean(PROPERTY)).isFalse();
    assertThat(settings.getInt("pekko.persistence.max-concurrent-recoveries")).isNotEqualTo(7);
  }

  @Test
  void aTestClusterHasOnlyTheSettingsThatItIsGiven() {
    try (var cluster = ClusterTestKit.builder(1).settings(webhook("test")).start()) {
      writeAndAwait(cluster.node(1), "/test");
      assertUnaware(cluster.node(1));
      cluster.restart(1);
      assertUnaware(cluster.node(1));
    }
    assertThat(received).containsOnly("/test");
  }

  @Test
  void aTestCanPassTheApplicationsSettings() {
    try (var cluster = ClusterTestKit.builder(1).settings(ConfigFactory.load()).start()) {
      writeAndAwait(cluster.node(1), "/billing");
    }
  }

  @Test
  void theNodesOfTheWarmUpAndOfPrepareHaveNoneOfThem() throws Exception {
    Map<String, ConvergeNode> nodes = new ConcurrentHashMap<>();
    try (TrainingCluster cluster =
        TrainingCluster.start(
            config -> {
              nodes.put(config.name(), ConvergeNode.start(config));
              return nodes.get(config.name());
            },
            folder.resolve("training"))) {
      AtomicInteger rounds = new AtomicInteger();
      assertThat(cluster.train(() -> rounds.incrementAndGet() <= 5)).isPositive();
      assertThat(nodes.values()).hasSize(2).allSatisfy(TemporaryNodesTest::assertUnaware);
    }
  }

  @Test
  void theApplicationsOwnNodeHasThem() throws Exception {
    var config = new NodeGroup(1).config(0).dataDir(folder.resolve("own")).build();
    try (ConvergeNode node = ConvergeNode.builder(config).start()) {
      writeAndAwait(node, "/billing");
      assertThat(node.entities().hooks().names()).anyMatch(name -> name.contains("billing"));
      assertThat(node.system().settings().config().getBoolean(PROPERTY)).isTrue();
    }
  }
}
