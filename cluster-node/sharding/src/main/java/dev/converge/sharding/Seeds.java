package dev.converge.sharding;

import dev.converge.node.config.internal.TimeFactor;
import java.time.Duration;
import java.util.List;

/** The choice of the seed nodes through which a worker joins its cluster. Not thread-safe. */
final class Seeds {
  /**
   * The time that members get to renew their rows after an outage, before another cluster is
   * founded.
   */
  private static final Duration RECONNECTION = Duration.ofSeconds(6);

  private final SustainedCondition vacant;
  private List<String> contacted = List.of();
  private long previousRenewals = Long.MAX_VALUE;

  Seeds(TimeFactor time) {
    this.vacant = new SustainedCondition(time.timeout(RECONNECTION));
  }

  /**
   * Returns the members to contact, the worker's own address if it may found a cluster, or nothing
   * if it must wait.
   *
   * @param members the addresses in the registry's live rows
   * @param renewals see {@link WorkerRegistry#renewals}
   */
  List<String> choose(String own, List<String> members, long renewals, long now) {
    boolean isRenewed = renewals > previousRenewals;
    previousRenewals = renewals;
    if (members.isEmpty()) {
      // Any row that is left has expired: its member has crashed, or has lost the database.
      return renewals == 0 || vacant.hasLasted(true, now) ? List.of(own) : List.of();
    }
    vacant.reset();
    // A fresh copy of the database has live rows too, but nobody renews them. A worker that joined
    // those members would serve the original region's partitions from the copy.
    if (!isRenewed) {
      return List.of();
    }
    // Pekko founds a cluster if its own address is the first seed. Another row can have that
    // address after a crash, or on another host's loopback interface.
    List<String> others = members.stream().filter(it -> !it.equals(own)).toList();
    // Pekko repeats an attempt itself, and a new one would interrupt it.
    if (others.isEmpty() || others.equals(contacted)) {
      return List.of();
    }
    contacted = others;
    return others;
  }

  /** Restarts the wait for members, which cannot renew their rows during an outage either. */
  void databaseFailed() {
    previousRenewals = Long.MAX_VALUE;
    vacant.reset();
  }

  /** Forgets the last attempt, which has ended with its actor system. */
  void systemReplaced() {
    previousRenewals = Long.MAX_VALUE;
    contacted = List.of();
  }
}
