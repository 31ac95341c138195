package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.threads.CommitPace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The positions that each replica has itself confirmed, and the callers waiting for them. A call
 * costs O(waiting · members).
 */
public final class Confirmations {
  private static final Duration SWEEP = Duration.ofMillis(50);

  /** The view of the replica set that waits are checked against. */
  public interface Known {
    /** Returns whether a replica is a member; all are, while no set is formed. */
    boolean isMember(ReplicaId replica);

    /** Returns the positions that a majority has, which no retirement can cut off. */
    VersionVector safe();
  }

  private record Wait(
      int replicas,
      VersionVector rows,
      boolean isUrgent,
      long since,
      long until,
      CompletableFuture<Void> done) {}

  private final MembershipContext context;
  private final Known known;
  private final Map<ReplicaId, VersionVector> held = new HashMap<>();
  private final List<Wait> waits = new ArrayList<>();
  private boolean sweeping;

  public Confirmations(MembershipContext context, Known known) {
    this.context = context;
    this.known = known;
    context.atEnd(
        () -> waits.forEach(wait -> wait.done().completeExceptionally(MembershipContext.over())));
  }

  /** Replaces a replica's positions at a handshake; they may have decreased after a power loss. */
  public void met(ReplicaId replica, VersionVector vector) {
    held.put(replica, vector);
  }

  /** Merges a replica's confirmation. */
  public void confirmed(ReplicaId from, VersionVector vector) {
    held.merge(from, vector, VersionVector::merge);
  }

  /** Returns a replica's last confirmed positions; empty if there are none. */
  public VersionVector heldBy(ReplicaId replica) {
    return held.getOrDefault(replica, VersionVector.empty());
  }

  /** See {@link dev.converge.replica.replication.ReplicaState#heldBy}; on any thread. */
  public CompletionStage<Void> await(
      int replicas, VersionVector rows, Duration limit, boolean isUrgent) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    if (replicas < 0) {
      done.completeExceptionally(
          new IllegalArgumentException(
              "the number of replicas must not be negative, but was " + replicas));
      return done;
    }
    context.runOrFail(
        done,
        () -> {
          long now = context.nanos();
          Wait wait = new Wait(replicas, rows, isUrgent, now, now + limit.toNanos(), done);
          if (!settles(wait)) {
            waits.add(wait);
            if (isUrgent && replicas == 0) {
              context.link.hurryMajority();
            } else if (isUrgent) {
              context.link.hurry();
            }
            sweep();
          }
        });
    return done;
  }

  /** Completes the waits that are now satisfied. */
  public void settle() {
    if (!waits.isEmpty()
        && context.nanos() - waits.get(0).since() < CommitPace.MAX_CONFIRMATION_NANOS
        && isMet(waits.get(0))) {
      context.log.confirmed((int) waits.stream().filter(Wait::isUrgent).count());
    }
    waits.removeIf(this::settles);
  }

  private boolean isMet(Wait wait) {
    return wait.replicas() == 0
        ? known.safe().covers(wait.rows())
        : count(wait.rows(), wait.replicas()) >= wait.replicas();
  }

  private boolean settles(Wait wait) {
    boolean enough = isMet(wait);
    if (enough) {
      wait.done().complete(null);
    }
    return enough;
  }

  private int count(VersionVector rows, int enough) {
    Predicate<@Nullable VersionVector> has = vector -> vector != null && vector.covers(rows);
    int count = has.test(context.log.held()) ? 1 : 0;
    for (Map.Entry<ReplicaId, VersionVector> e : held.entrySet()) {
      if (count >= enough) {
        break;
      }
      if (!e.getKey().equals(context.self())
          && known.isMember(e.getKey())
          && has.test(e.getValue())) {
        count++;
      }
    }
    return count;
  }

  private void sweep() {
    if (!sweeping && !waits.isEmpty()) {
      sweeping = true;
      context.later(
          SWEEP,
          () -> {
            sweeping = false;
            giveUp();
            sweep();
          });
    }
  }

  private void giveUp() {
    for (Iterator<Wait> all = waits.iterator(); all.hasNext(); ) {
      Wait wait = all.next();
      if (context.nanos() - wait.until() >= 0) {
        all.remove();
        wait.done()
            .completeExceptionally(
                new TimeoutException(
                    wait.replicas() == 0
                        ? "a majority did not acknowledge in time"
                        : count(wait.rows(), wait.replicas())
                            + " of "
                            + wait.replicas()
                            + " replicas acknowledged in time"));
      }
    }
  }
}
