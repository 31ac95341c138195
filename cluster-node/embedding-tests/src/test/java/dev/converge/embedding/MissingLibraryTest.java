package dev.converge.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A feature whose optional library is absent names the artifact to add. */
class MissingLibraryTest {
  /** In the settings, UNUSED stands for a local address at which nothing listens. */
  private static NodeBuilder node(Path directory, String settings)
      throws IOException, InvalidConfigException {
    List<Endpoint> ports = Ports.free(3);
    String unused = ports.get(2).host() + ":" + ports.get(2).port();
    Map<String, Object> own =
        Map.of(
            "converge.node.name", "a",
            "converge.node.data-dir", directory.toString(),
            "converge.http.port", ports.get(0).port(),
            "converge.remote.port", ports.get(1).port());
    return ConvergeNode.builder(
        ConfigLoader.load(
            ConfigFactory.parseString("converge { " + settings.replace("UNUSED", unused) + " }")
                .withFallback(ConfigFactory.parseMap(own))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          security.tls { certificate = a.crt, key = a.key, authorities = ca.crt } | org.bouncycastle:bcpkix-jdk18on
          security.jwt { issuer = "http://UNUSED", audience = shop } | com.nimbusds:nimbus-jose-jwt
          edge.mqtt.url = "mqtt://UNUSED" | dev.converge:converge-node-mqtt
          documents.job.schema { type = object } | dev.converge:converge-node-access
          database { kind = postgresql, url = "jdbc:postgresql://UNUSED/a", user = a }, region { name = eu, shared-dir = . } | dev.converge:converge-sharding
          http.http2 = on | io.netty:netty-codec-http2
          database { kind = postgresql, url = "jdbc:postgresql://UNUSED/a", user = a } | org.postgresql:postgresql
          """)
  void aSettingFailsTheStart(String settings, String artifact, @TempDir Path directory)
      throws Exception {
    NodeBuilder node = node(directory, settings);

    assertThatThrownBy(() -> node.start().close())
        .isInstanceOf(StartupException.class)
        .hasMessageContaining(artifact);
  }

  @Test
  void anH2FileFailsTheStartAndIsKept(@TempDir Path directory) throws Exception {
    Path file = Files.createFile(directory.resolve("journal.mv.db"));
    NodeBuilder node = node(directory, "");

    assertThatThrownBy(() -> node.start().close())
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("com.h2database:h2");
    assertThat(file).exists();
    assertThat(directory.resolve("journal.db")).doesNotExist();
  }

  @Test
  void startActorsFailsAndTheNodeKeepsRunning(@TempDir Path directory) throws Exception {
    try (ConvergeNode node = node(directory, "").start()) {
      assertThatThrownBy(() -> node.startActors(ConfigFactory.empty(), system -> {}))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("org.apache.pekko:pekko-cluster");
      assertThat(node.terminated().toCompletableFuture()).isNotDone();
    }
  }
}
