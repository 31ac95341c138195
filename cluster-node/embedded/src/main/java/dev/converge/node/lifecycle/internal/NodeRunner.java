package dev.converge.node.lifecycle.internal;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.RunningNode;
import dev.converge.node.lifecycle.StartupException;

/** Starts nodes. */
@FunctionalInterface
public interface NodeRunner {
  /**
   * Starts a node in this JVM and returns as soon as it serves HTTP. The node may join its cluster
   * later. An implementation acquires the {@link DataFolderLock} of {@link NodeConfig#dataDir}
   * before it accesses that directory, and releases it when the node stops or fails to start.
   *
   * @param config the node's configuration
   * @throws StartupException if the node cannot start for a reason that the user can fix; no part
   *     of the node is left running
   */
  RunningNode start(NodeConfig config) throws StartupException;
}
