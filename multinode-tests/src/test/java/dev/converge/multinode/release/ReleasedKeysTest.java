package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.RestartingNode;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The idempotency keys that a release has stored without a caller, retried with tokens. */
@Tag("integration")
class ReleasedKeysTest {
  @Test
  void aStoredKeyPreventsASecondEffectWhileNewKeysBelongToTheirCallers(@TempDir Path folder)
      throws Exception {
    Members members = Members.onSqliteFixture(Release.SEVENTH.part("h2"), folder);
    Path tokens = Files.write(folder.resolve("tokens"), List.of(line("ann"), line("bob")));
    members.requireTokens(1, tokens);
    // Node 2 is suspended in this fixture.
    List<RestartingNode> nodes =
        List.of(members.builder(1).startRestarting(), members.builder(3).startRestarting());
    try {
      Members.await("node 1 is ready", () -> nodes.getFirst().node().isReady());
      assertThat(add(members, "ann", "once")).as("the release has counted it").isEqualTo(5);
      assertThat(add(members, "ann", "order-17")).isEqualTo(10);
      assertThat(add(members, "bob", "order-17")).isEqualTo(15);
      assertThat(add(members, "ann", "order-17")).isEqualTo(15);
    } finally {
      nodes.forEach(RestartingNode::stop);
    }
  }

  private static String line(String name) {
    return Token.of(new Principal(name, Role.WRITE, Scopes.ALL, Optional.empty()), secret(name))
        .line();
  }

  private static String secret(String name) {
    return "token-of-" + name;
  }

  private static int add(Members members, String caller, String key) {
    JsonHttp http = members.http(1).with("Authorization", "Bearer " + secret(caller));
    return http.postOnce("/v1/entities/counter/once", Map.of("command", "increment", "by", 5), key)
        .expectSuccess()
        .body()
        .at("/state/value")
        .asInt();
  }
}
