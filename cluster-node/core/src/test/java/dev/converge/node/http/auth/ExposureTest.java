package dev.converge.node.http.auth;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.AccessConfig.Exposed;
import dev.converge.node.config.AccessConfig.WithoutToken;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExposureTest {
  private static NodeConfig node(String host, Optional<Path> tokens, WithoutToken without) {
    return NodeConfig.builder("node-1")
        .http(new Endpoint(host, 8551))
        .access(new AccessConfig(tokens, without, Exposed.REFUSE))
        .build();
  }

  @Test
  void a_node_that_takes_commands_of_a_network_without_tokens_can_be_kept_from_starting() {
    Optional<Path> tokens = Optional.of(Path.of("tokens.conf"));
    assertThatThrownBy(() -> Exposure.check(node("0.0.0.0", Optional.empty(), WithoutToken.AUTO)))
        .hasMessageContainingAll("0.0.0.0:8551", "./converge token create", "tokens-file");
    assertThatThrownBy(() -> Exposure.check(node("0.0.0.0", tokens, WithoutToken.WRITE)))
        .hasMessageContaining("0.0.0.0:8551");
    for (NodeConfig closed :
        new NodeConfig[] {
          node("127.0.0.1", Optional.empty(), WithoutToken.AUTO),
          node("0.0.0.0", tokens, WithoutToken.AUTO),
          node("0.0.0.0", tokens, WithoutToken.READ),
        }) {
      assertThatCode(() -> Exposure.check(closed)).doesNotThrowAnyException();
    }
  }
}
