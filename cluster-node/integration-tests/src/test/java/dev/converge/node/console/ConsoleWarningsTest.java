package dev.converge.node.console;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.jwt.Issuer;
import dev.converge.node.testing.Loopback;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The warnings about a node's configuration, in a browser. */
@Tag("integration")
class ConsoleWarningsTest {
  @Test
  void theHealthPageWarnsWhileJwtsNeedNoScopes(@TempDir Path folder) throws Exception {
    Peer self = Loopback.peer("node-1");
    Principal operator = new Principal("ops", Role.OPERATE, Scopes.ALL, Optional.empty());
    Files.writeString(folder.resolve("tokens"), Token.of(operator, "token-of-ops").line());
    try (Issuer issuer = new Issuer()) {
      String settings =
          Loopback.closed(self, folder.resolve("data"))
              + """
              converge {
                link.previous-secret = none
                security.tokens-file = %s
                security.jwt { issuer = "%s", audience = converge }
              }
              """
                  .formatted(
                      ConfigUtil.quoteString(folder.resolve("tokens").toString()), issuer.url());
      Path file = Files.writeString(folder.resolve("node.conf"), settings);
      try (ConvergeNode node = ConvergeNode.builder(ConfigLoader.load(file)).start();
          ConsolePage page = ConsolePage.open(folder, URI.create("http://" + self.http()))) {
        page.type("#token", "token-of-ops");
        page.press("Sign in");
        page.see("#name", "ops (operate)");
        page.go("#/health");
        page.see("#findings", "Check the configuration of " + node.name());
        page.see("#findings", "previous-secret is set");
        page.checkAccessibility();
      }
    }
  }
}
