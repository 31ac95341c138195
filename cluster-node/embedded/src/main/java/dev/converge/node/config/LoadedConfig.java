package dev.converge.node.config;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * A loaded and validated configuration. Immutable.
 *
 * @param node the node's settings
 * @param stopTimeout the time allowed for a graceful shutdown, including the drain time, before the
 *     process is forced to exit
 * @param raw the entire resolved configuration, including system property overrides and the {@code
 *     converge} defaults; it should take precedence over Pekko's settings
 */
public record LoadedConfig(NodeConfig node, Duration stopTimeout, Config raw) {
  /** Omits {@code raw}, which contains secrets. */
  @Override
  public String toString() {
    return node.toString();
  }
}
