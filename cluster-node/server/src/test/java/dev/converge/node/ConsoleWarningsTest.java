package dev.converge.node;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.jwt.Issuer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The warnings about a node's configuration, in a browser. */
@Tag("integration")
class ConsoleWarningsTest {
  @Test
  void theHealthPageWarnsWhileJwtsNeedNoScopes(@TempDir Path folder) throws Exception {
    int port = FreePorts.row(2, new Random());
    Principal operator = new Principal("ops", Role.OPERATE, Scopes.ALL, Optional.empty());
    Files.writeString(folder.resolve("tokens"), Token.of(operator, "token-of-ops").line());
    try (Issuer issuer = new Issuer()) {
      String settings =
          """
          converge {
            node { name = node-1, data-dir = %s }
            http.port = %s
            remote.port = %s
            security.tokens-file = %s
            security.jwt { issuer = "%s", audience = converge }
          }
          """
              .formatted(
                  ConfigUtil.quoteString(folder.resolve("data").toString()),
                  port,
                  port + 1,
                  ConfigUtil.quoteString(folder.resolve("tokens").toString()),
                  issuer.url());
      Path file = Files.writeString(folder.resolve("node.conf"), settings);
      try (ConvergeNode node = ConvergeNode.builder(ConfigLoader.load(file)).start();
          ConsolePage page = ConsolePage.open(folder, URI.create("http://127.0.0.1:" + port))) {
        page.type("#token", "token-of-ops");
        page.press("Sign in");
        page.see("#name", "ops (operate)");
        page.go("#/health");
        page.see("#findings", "Check the configuration of " + node.name());
        page.see("#findings", "require-scopes is off");
        page.checkAccessibility();
      }
    }
  }
}
