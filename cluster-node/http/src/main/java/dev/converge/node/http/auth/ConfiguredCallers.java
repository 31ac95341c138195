package dev.converge.node.http.auth;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.security.access.Credentials;
import dev.converge.node.security.access.ProviderUsers;
import dev.converge.node.security.access.TokensFile;
import dev.converge.node.security.jwt.JwtCredentials;
import dev.converge.node.security.jwt.JwtRules;
import dev.converge.replica.logging.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/** The callers that a node's configuration names, and the warnings about it. Thread-safe. */
final class ConfiguredCallers {
  private static final Logger LOG = Loggers.of(ConfiguredCallers.class);

  private final NodeConfig node;
  private final JwtRules rules;
  private final Optional<TokensFile> file;

  /**
   * Reads the tokens file.
   *
   * @throws IllegalStateException if the tokens file is invalid
   */
  ConfiguredCallers(NodeConfig node) {
    this.node = node;
    this.rules = JwtRules.of(node);
    this.file = node.access().tokensFile().map(TokensFile::new);
  }

  /** Creates the credentials of all callers but devices; empty if the node asks for none. */
  Optional<Credentials> credentials() {
    Optional<Credentials> users =
        node.access()
            .jwt()
            .map(jwt -> new ProviderUsers(new JwtCredentials(jwt, rules), this::needsPrefix));
    return file.map(tokens -> users.map(tokens::or).orElse(tokens)).or(() -> users);
  }

  private boolean needsPrefix(String user) {
    List<String> enrollers = node.edge().enrollers();
    return isInFile(user)
        || enrollers.contains(user)
        || enrollers.contains(ProviderUsers.PREFIX + user);
  }

  private boolean isInFile(String name) {
    return file.isPresent() && file.get().has(name);
  }

  /** Returns the lifetime of the devices that a token enrols, if it is the identity provider's. */
  Optional<Duration> deviceLifetime(String token) {
    if (node.access().jwt().isEmpty() || !JwtCredentials.isJwt(token)) {
      return Optional.empty();
    }
    if (rules.deviceLifetime().isEmpty()) {
      LOG.warn(
          "A device enrolled with a JWT expires when that JWT expires; set"
              + " converge.security.jwt.device-lifetime, for example to 365d");
    }
    return rules.deviceLifetime();
  }

  /** Returns the settings that are valid but unsafe or probably unintended, a sentence each. */
  List<String> warnings() {
    return node.warnings().stream().map(warning -> warning.key() + " " + warning.what()).toList();
  }
}
