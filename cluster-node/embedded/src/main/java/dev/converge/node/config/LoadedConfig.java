package dev.converge.node.config;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * A loaded and validated configuration. Immutable.
 *
 * @param node the node's settings
 * @param stopTimeout the time allowed for a graceful shutdown, including the drain time, before the
 *     process is forced to exit
 */
public record LoadedConfig(NodeConfig node, Duration stopTimeout) {
  /**
   * Returns the entire resolved configuration, including system property overrides and the {@code
   * converge} defaults.
   */
  public Config raw() {
    return node.settings();
  }
}
