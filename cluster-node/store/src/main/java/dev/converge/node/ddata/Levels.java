package dev.converge.node.ddata;

import dev.converge.node.ddata.Replicator.ReadAll;
import dev.converge.node.ddata.Replicator.ReadConsistency;
import dev.converge.node.ddata.Replicator.ReadFrom;
import dev.converge.node.ddata.Replicator.ReadMajority;
import dev.converge.node.ddata.Replicator.WriteAll;
import dev.converge.node.ddata.Replicator.WriteConsistency;
import dev.converge.node.ddata.Replicator.WriteMajority;
import dev.converge.node.ddata.Replicator.WriteTo;
import dev.converge.node.store.Consistency;
import java.time.Duration;

/** Maps Pekko's consistency levels to the weakest level of the store that is no weaker. */
final class Levels {
  private Levels() {}

  static Consistency of(ReadConsistency level, int replicas) {
    if (level instanceof ReadMajority majority) {
      return atLeast(majority.minCap(), replicas, level.timeout());
    }
    if (level instanceof ReadFrom from) {
      return atLeast(from.n(), replicas, level.timeout());
    }
    return level instanceof ReadAll ? Consistency.all(level.timeout()) : Consistency.LOCAL;
  }

  static Consistency of(WriteConsistency level, int replicas) {
    if (level instanceof WriteMajority majority) {
      return atLeast(majority.minCap(), replicas, level.timeout());
    }
    if (level instanceof WriteTo to) {
      return atLeast(to.n(), replicas, level.timeout());
    }
    return level instanceof WriteAll ? Consistency.all(level.timeout()) : Consistency.LOCAL;
  }

  private static Consistency atLeast(int nodes, int replicas, Duration timeout) {
    return nodes <= replicas / 2 + 1 ? Consistency.majority(timeout) : Consistency.all(timeout);
  }

  /** Returns whether a level asks for more nodes than there are, so that it cannot be met. */
  static boolean exceeds(Object level, int replicas) {
    return level instanceof WriteTo to
        ? to.n() > replicas
        : level instanceof ReadFrom from && from.n() > replicas;
  }
}
