package dev.converge.multinode;

import java.io.Serializable;

/**
 * A task to run in a node's JVM, usually a lambda. Captured values are copied there, so they must
 * be {@link Serializable}, and changes to them stay there.
 */
@FunctionalInterface
public interface NodeTask extends Serializable {
  /**
   * Does it. What it throws fails the test.
   *
   * @param node the node whose JVM this is
   */
  void run(NodeContext node) throws Exception;
}
