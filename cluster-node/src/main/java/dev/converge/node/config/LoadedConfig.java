package dev.converge.node.config;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * A configuration file, read and checked. Immutable.
 *
 * @param node what the node itself is told
 * @param stopTimeout how long a graceful stop may take before the process ends by force, the time
 *     for balancers included
 * @param raw everything the file says, resolved, with system properties in front and the defaults
 *     of {@code converge} behind: put it in front of the settings of Pekko
 */
public record LoadedConfig(NodeConfig node, Duration stopTimeout, Config raw) {
  /** Omits {@code raw}, which contains secrets. */
  @Override
  public String toString() {
    return node.toString();
  }
}
