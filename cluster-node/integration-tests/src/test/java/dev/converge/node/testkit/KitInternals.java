package dev.converge.node.testkit;

import java.nio.file.Path;

/** The parts of a test cluster that tests in other packages inspect. */
public final class KitInternals {
  private KitInternals() {}

  public static Path dataOf(ClusterTestKit cluster, int node) {
    return cluster.directory().resolve(cluster.node(node).name());
  }
}
