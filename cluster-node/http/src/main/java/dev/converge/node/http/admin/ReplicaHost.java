package dev.converge.node.http.admin;

import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.node.cluster.internal.PartitionStatus;
import dev.converge.node.http.Problem;
import dev.converge.replica.membership.Replicas;
import dev.converge.replica.membership.state.ReplicasStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;

/**
 * The routes' view of a node's part in the set of replicas: {@link Replicas}, {@link
 * PartitionedReplicas} with several partitions, or {@link RegionReplicas} on a worker.
 */
interface ReplicaHost {
  /** The node's status, and that of each partition if there are several. */
  record Report(ReplicasStatus status, List<PartitionStatus> partitions) {
    /** Returns the status, or fails if an open partition is missing from it. */
    ReplicasStatus complete() {
      for (PartitionStatus partition : partitions) {
        if (partition.isOpen() && partition.replicas().isEmpty()) {
          throw Problem.unavailable(
              partition.id() + " did not report its status in time; retry later");
        }
      }
      return status;
    }

    /**
     * Returns the partitions that a rejoin concerns: those that it moves to another replica set, or
     * else all. The others may be in that set already.
     */
    IntPredicate toRejoin() {
      Set<Integer> moving = new HashSet<>();
      for (PartitionStatus partition : partitions) {
        List<String> notes = partition.replicas().map(ReplicasStatus::notes).orElse(List.of());
        if (notes.stream().anyMatch(note -> note.contains(ReplicasStatus.REJOIN_HERE))) {
          moving.add(partition.id().number());
        }
      }
      return number -> moving.isEmpty() || moving.contains(number);
    }
  }

  CompletionStage<ReplicasStatus> status();

  default CompletionStage<Report> report() {
    return status().thenApply(status -> new Report(status, List.of()));
  }

  /**
   * Returns whether a node that {@link #status} does not list may still be named for retirement.
   */
  default boolean mayResumeRetirement(String node) {
    return false;
  }

  /** See {@link Replicas#retire}. */
  CompletionStage<?> retire(Collection<String> replicas, boolean force, Duration limit);

  /** See {@link Replicas#restored}. */
  CompletionStage<Void> restored();

  /** See {@link Replicas#introduce}. */
  void introduce(String name, String address);

  /** See {@link Replicas#catchUp}. */
  CompletionStage<Void> catchUp(Duration limit);

  static ReplicaHost of(Replicas replicas) {
    return new ReplicaHost() {
      @Override
      public CompletionStage<ReplicasStatus> status() {
        return replicas.status();
      }

      @Override
      public CompletionStage<ReplicaSet> retire(
          Collection<String> names, boolean force, Duration limit) {
        return replicas.retire(names, force, limit);
      }

      @Override
      public CompletionStage<Void> restored() {
        return replicas.rejoin();
      }

      @Override
      public void introduce(String name, String address) {
        replicas.introduce(name, address);
      }

      @Override
      public CompletionStage<Void> catchUp(Duration limit) {
        return replicas.catchUpForBackup(limit);
      }
    };
  }
}
