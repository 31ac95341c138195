package dev.converge.node.http.auth;

import dev.converge.node.config.AccessConfig.Exposed;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.security.access.Role;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A check for whether a node accepts unauthenticated commands from a network. */
public final class Exposure {
  private static final Logger LOG = LoggerFactory.getLogger(Exposure.class);

  private Exposure() {}

  static boolean isOpen(NodeConfig config) {
    return !config.http().isLoopback()
        && AccessGuard.withoutToken(config.access())
            .filter(role -> role.includes(Role.WRITE))
            .isPresent();
  }

  /**
   * Logs a warning or refuses to start, as configured, if the node is exposed.
   *
   * @throws IllegalStateException if an exposed node must not start
   */
  public static void check(NodeConfig config) {
    if (!isOpen(config)) {
      return;
    }
    if (config.access().exposed() == Exposed.REFUSE) {
      throw new IllegalStateException(
          "HTTP on "
              + config.http()
              + " would accept unauthenticated writes from other machines. Create a token"
              + " with ./converge token create and set converge.security.tokens-file, or"
              + " listen on 127.0.0.1, or set converge.security.exposed = warn");
    }
    LOG.warn(
        "HTTP on {} accepts unauthenticated writes from other machines; see docs/security.md",
        config.http());
  }
}
