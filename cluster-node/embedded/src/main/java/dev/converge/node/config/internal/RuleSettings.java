package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.NodeConfig;
import dev.converge.replica.partition.PartitionLayout;
import java.util.Set;

/**
 * A node's rules and schemas, with the other settings that compiling them needs.
 *
 * @param cascading the document types with {@code on-parent-deleted = delete}
 * @param layout decides which entities can be parent and child
 * @param resolved all settings of the node
 */
public record RuleSettings(
    AccessSettings access, Set<String> cascading, PartitionLayout layout, Config resolved) {
  /** See {@link AccessSettings#from}. */
  public static RuleSettings from(NodeConfig node) throws InvalidConfigException {
    return AccessSettings.read(node);
  }
}
