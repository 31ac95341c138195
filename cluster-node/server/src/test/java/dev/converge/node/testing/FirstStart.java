package dev.converge.node.testing;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;

/**
 * Settings for the nodes of a new cluster that start one after the other. An empty node waits three
 * seconds for its peers, which is wasted while the test has yet to start one of them. The last node
 * must keep the full time, in which the cluster forms.
 */
public final class FirstStart {
  public static final Config BEFORE_A_PEER =
      ConfigFactory.parseString("converge-test.time-factor = 30");

  private FirstStart() {}

  /** Returns the settings of a node among all, which are in the order of their starts. */
  public static <T> Config of(T node, List<T> all) {
    return node.equals(all.get(all.size() - 1)) ? ConfigFactory.empty() : BEFORE_A_PEER;
  }
}
