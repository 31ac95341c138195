package dev.converge.node;

import dev.converge.replica.Partitions;

/** The parts of a node that tests in other packages inspect. */
public final class NodeInternals {
  private NodeInternals() {}

  public static Partitions partitions(ConvergeNode node) {
    return node.partitions();
  }
}
