package dev.converge.node.region;

import com.typesafe.config.Config;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.remote.Region;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;

/** A worker's membership in the Pekko cluster of its region. Thread-safe. */
public interface RegionMember extends Region, AutoCloseable {
  /** Present among the settings of {@link #join} if the actor system runs no application code. */
  String DEDICATED = "converge-region-dedicated";

  /**
   * Registers the worker and begins to join. A member that is removed from the cluster joins again
   * with a new actor system.
   *
   * @param settings the actor systems' remoting, and the settings of applications
   * @param program is called with each actor system before it joins
   * @throws StartupException if a running worker has the same name, or the database is unreachable
   */
  void join(Config settings, ClassLoader loader, Consumer<ActorSystem<Void>> program)
      throws StartupException;

  /** Returns why this worker is not a working member of its region; empty if it is one. */
  Optional<Absence> absence();

  /** Returns whether another worker has just reported that it serves a partition. */
  boolean isServedElsewhere(int partition);

  /** Returns the totals of calls to other workers. */
  CallCounts counts();

  /** Hands all partitions over, and takes no more. Calls to other workers still work. Blocks. */
  void handOver();

  /** Leaves the cluster. Blocks. */
  @Override
  void close();

  /** What a worker lacks. */
  enum Absence {
    DATABASE,
    CLUSTER
  }

  /** The calls that were sent to other workers, and those of them that got no response. */
  record CallCounts(long sent, long unanswered) {}
}
