package dev.converge.sharding;

import dev.converge.replica.logging.Loggers;
import dev.converge.replica.remote.WorkerProbes;
import dev.converge.replica.threads.ClassicProps;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.UntypedAbstractActor;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.slf4j.Logger;

/**
 * Keeps this worker and those of 0.6.0 or older out of one cluster, because they cannot open a
 * partition that it has hosted. Whichever came last goes, as a rule before it gets a partition.
 */
final class ReleaseGuard extends UntypedAbstractActor {
  private static final Logger LOG = Loggers.of(ReleaseGuard.class);

  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final CompletableFuture<String> refusal;
  private boolean isUp;

  private ReleaseGuard(CompletableFuture<String> refusal) {
    this.refusal = refusal;
  }

  /** Starts the guard, and returns a future that completes with the reason if this worker goes. */
  static CompletableFuture<String> start(ActorSystem system) {
    CompletableFuture<String> refusal = new CompletableFuture<>();
    ((ExtendedActorSystem) system)
        .systemActorOf(
            ClassicProps.of(ReleaseGuard.class, () -> new ReleaseGuard(refusal))
                .withDispatcher(Exchange.DISPATCHER),
            "converge-releases");
    return refusal;
  }

  @Override
  public void preStart() {
    cluster.subscribe(
        getSelf(),
        ClusterEvent.initialStateAsEvents(),
        ClusterEvent.MemberJoined.class,
        ClusterEvent.MemberUp.class);
  }

  @Override
  public void onReceive(Object message) {
    switch (message) {
      case ClusterEvent.MemberJoined event -> joined(event.member());
      case ClusterEvent.MemberUp event -> up(event.member());
      default -> unhandled(message);
    }
  }

  private void joined(Member member) {
    if (isUp && isOutdated(member)) {
      LOG.error(
          "the worker {} runs 0.6.0 or older, and is removed from the region, whose partitions it"
              + " cannot open; upgrade it",
          Directory.nameOf(member));
      cluster.down(member.address());
    }
  }

  private void up(Member member) {
    if (member.uniqueAddress().equals(cluster.selfUniqueAddress())) {
      isUp = !refusal.isDone();
    } else if (isUp) {
      joined(member);
    } else if (isOutdated(member)) {
      refusal.complete(
          "the worker "
              + Directory.nameOf(member)
              + " of the region runs 0.6.0 or older; upgrade all workers to 0.7.0 first, or stop"
              + " them all and then start this release");
      cluster.leave(cluster.selfAddress());
    }
  }

  private static boolean isOutdated(Member member) {
    return member.getRoles().stream().anyMatch(role -> role.startsWith(Directory.ROLE))
        && !member.hasRole(WorkerProbes.FORMAT_ROLE);
  }
}
