package dev.converge.node;

import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.testing.Waits;
import dev.converge.replica.Partition;
import dev.converge.replica.membership.Replicas;
import java.util.Collection;

/** Waits until {@code converge.replicas.suspend-after} is in effect. */
public final class Suspensions {
  private Suspensions() {}

  /** Waits until every running node knows that all members have the setting. */
  public static void awaitConsent(ClockedCluster cluster) {
    cluster.running().forEach(node -> awaitConsent(cluster.node(node)));
  }

  /** Waits until a node knows that all members have the setting, and accepts writes. */
  public static void awaitConsent(ConvergeNode node) {
    Waits.await("the consent of all members")
        .ignoreExceptions()
        .until(() -> {
          Collection<? extends Partition> open = node.partitions().open();
          return !open.isEmpty() && open.stream().allMatch(it -> hasConsent(it.replicas()));
        });
  }

  /** Works like {@link #awaitConsent(ConvergeNode)} for one partition. */
  public static void awaitConsent(Replicas replicas) {
    Waits.await("the consent of all members").until(() -> hasConsent(replicas));
  }

  private static boolean hasConsent(Replicas replicas) {
    var status = replicas.status().toCompletableFuture().join();
    return status.members().size() > 2
        && status.refusesWrites() == null
        && status.notes().stream().noneMatch(note -> note.contains("has no effect"));
  }
}
