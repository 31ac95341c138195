package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Admission;
import dev.converge.engine.internal.membership.Change;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.MembershipInput;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.replica.membership.suspension.AutoRetirement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The pending membership requests of operators and joiners. Proposes one change at a time, yields
 * to other proposers, and withdraws failed proposals so that no log stays closed.
 */
public final class Proposals {
  /** A pending request. */
  private final class Request {
    private final Set<ReplicaId> retired;
    private final @Nullable ReplicaId joiner;
    private final boolean force;
    private final @Nullable CompletableFuture<ReplicaSet> done;
    private long until;
    private Set<ReplicaId> suspended = Set.of();

    Request(
        Set<ReplicaId> retired,
        @Nullable ReplicaId joiner,
        boolean force,
        @Nullable CompletableFuture<ReplicaSet> done,
        Duration limit) {
      this.retired = retired;
      this.joiner = joiner;
      this.force = force;
      this.done = done;
      this.until = context.nanos() + limit.toNanos();
    }

    boolean isFulfilled() {
      ReplicaSet set = epochs.set();
      return joiner == null
          ? retired.stream().noneMatch(set::contains)
              && suspended.stream().noneMatch(epochs.roster()::isActive)
          : set.contains(joiner) || epochs.roster().isRetired(joiner);
    }

    Change change() {
      TreeSet<ReplicaId> leave = new TreeSet<>(retired);
      leave.retainAll(epochs.set().members());
      leave.addAll(replaced());
      TreeSet<ReplicaId> absent = new TreeSet<>(suspended);
      absent.retainAll(epochs.roster().active().voters());
      if (!absent.isEmpty() || leave.stream().anyMatch(epochs.roster()::isActive)) {
        // All remaining members must respond, which a superseded member never does.
        epochs.set().superseded().stream()
            .filter(member -> !member.equals(context.self()))
            .forEach(leave::add);
      }
      leave.addAll(stranded(leave));
      absent.removeAll(leave);
      Admission admission = joiner == null ? null : new Admission(joiner, context.self());
      return new Change(admission, leave, absent, force);
    }
  }

  private final MembershipContext context;
  private final Epochs epochs;
  private final Predicate<ReplicaId> hasRecord;
  private final Predicate<ReplicaId> isAlive;
  private final List<Request> requests = new ArrayList<>();
  private long quietUntil;
  private long proposedAt;

  /** Other requests yield until then, since they may need the returning member for a majority. */
  private long resumeWantedUntil;

  private long lingersSince;
  private boolean lingers;
  private String lastRefusal = "";

  /**
   * @param hasRecord whether a replica's join record has come, or it needs none
   * @param isAlive whether that very incarnation is reachable
   */
  public Proposals(
      MembershipContext context,
      Epochs epochs,
      Predicate<ReplicaId> hasRecord,
      Predicate<ReplicaId> isAlive) {
    this.isAlive = isAlive;
    this.context = context;
    this.epochs = epochs;
    this.hasRecord = hasRecord;
    this.quietUntil = context.nanos();
    this.resumeWantedUntil = quietUntil;
    context.atEnd(() ->
        requests.forEach(request -> {
          if (request.done != null) {
            request.done.completeExceptionally(MembershipContext.over());
          }
        }));
  }

  /** Requests the retirement of replicas for an operator or for {@link AutoRetirement}. */
  public CompletionStage<ReplicaSet> retire(
      Set<ReplicaId> replicas, boolean force, Duration limit) {
    CompletableFuture<ReplicaSet> done = new CompletableFuture<>();
    requests.add(0, new Request(replicas, null, force, done, limit));
    tick();
    return done;
  }

  /** Requests the suspension of silent members. */
  public CompletionStage<ReplicaSet> suspend(Set<ReplicaId> members) {
    CompletableFuture<ReplicaSet> done = new CompletableFuture<>();
    Request request = new Request(Set.of(), null, false, done, context.settings.patience());
    request.suspended = members;
    requests.add(0, request);
    tick();
    return done;
  }

  /**
   * Proposes a change that concerns a suspended member, unless another proposal is in progress. The
   * request is not kept, because the next epoch may cut off rows that the member holds.
   */
  public void proposeOnce(Change change) {
    if (epochs.isIdle() && !isWaitingForVotes() && context.nanos() - quietUntil >= 0) {
      propose(change);
    } else {
      resumeWantedUntil = context.nanos() + context.settings.retryInterval().toNanos() * 8;
    }
  }

  private boolean isWaitingForVotes() {
    return epochs.membership().isCoordinating()
        && context.nanos() - proposedAt < context.settings.patience().toNanos();
  }

  /** Registers or renews a new incarnation's join request, which it repeats periodically. */
  public void join(ReplicaId joiner) {
    Duration limit = context.settings.patience().multipliedBy(2);
    for (Request request : requests) {
      if (joiner.equals(request.joiner)) {
        request.until = context.nanos() + limit.toNanos();
        return;
      }
    }
    requests.add(new Request(Set.of(), joiner, false, null, limit));
    tick();
  }

  /**
   * Returns the members whose databases are lost, as shown by join requests from their new
   * incarnations. The first change retires all of them, because none will ever respond.
   */
  private Set<ReplicaId> replaced() {
    Set<ReplicaId> replaced = new TreeSet<>();
    for (Request request : requests) {
      for (ReplicaId member : epochs.set().members()) {
        if (request.joiner != null && member.name().equals(request.joiner.name())) {
          replaced.add(member);
        }
      }
    }
    return replaced;
  }

  /**
   * Returns the members that can never begin: their sponsor leaves, or has left, without a record
   * for them.
   */
  private Set<ReplicaId> stranded(Set<ReplicaId> leave) {
    Set<ReplicaId> stranded = new TreeSet<>();
    for (ReplicaId joiner : epochs.roster().active().members()) {
      ReplicaId sponsor = epochs.membership().sponsorOf(joiner);
      if (sponsor != null
          && !hasRecord.test(joiner)
          && (leave.contains(sponsor) || !epochs.set().contains(sponsor))) {
        stranded.add(joiner);
      }
    }
    return stranded;
  }

  /** Backs off for another proposer, since two that keep overtaking each other decide nothing. */
  public void makeRoom() {
    long step = context.settings.retryInterval().toNanos() * 4;
    quietUntil = context.nanos() + step + (long) (context.random.nextDouble() * step);
  }

  /** Completes the requests that a new epoch fulfils. */
  public void began() {
    lingers = false;
    for (Request request : List.copyOf(requests)) {
      if (request.isFulfilled()) {
        requests.remove(request);
        if (request.done != null) {
          request.done.complete(epochs.set());
        }
      }
    }
  }

  public void refused(Change change, String reason) {
    if (!requests.isEmpty() && isSameRequest(requests.get(0), change)) {
      Request request = requests.remove(0);
      lastRefusal = reason;
      if (request.done != null) {
        request.done.completeExceptionally(new MembershipException(reason));
      }
    }
  }

  private static boolean isSameRequest(Request request, Change change) {
    Admission admission = change.admission();
    return admission == null
        ? request.joiner == null && change.retired().containsAll(request.retired)
        : admission.joiner().equals(request.joiner);
  }

  public void gaveUp() {
    makeRoom();
  }

  /** Expires requests and advances proposals; called periodically. */
  public void tick() {
    expire();
    long now = context.nanos();
    boolean coordinating = epochs.membership().isCoordinating();
    if (isWaitingForVotes()) {
      epochs.offer(new MembershipInput.Retry());
      return;
    }
    if (now - quietUntil < 0 || now - resumeWantedUntil < 0 || !epochs.isActive()) {
      return;
    }
    if (!requests.isEmpty()) {
      if (coordinating) {
        requests.add(requests.remove(0));
      }
      propose(requests.get(0).change());
    } else if (mayRetirePredecessor()) {
      // A joiner that waits for a record from that log cannot say where it ends.
      TreeSet<ReplicaId> leave = new TreeSet<>(epochs.set().superseded());
      leave.addAll(stranded(leave));
      propose(Change.retire(leave));
    } else if (lingers(coordinating)) {
      propose(Change.nothing());
    }
  }

  /** Returns whether this replica is a successor, and all voters can say where the old log ends. */
  private boolean mayRetirePredecessor() {
    ReplicaSet set = epochs.set();
    ReplicaId self = context.self();
    return set.isVoter(self)
        && set.superseded().stream().anyMatch(member -> member.name().equals(self.name()))
        && epochs.roster().active().voters().stream()
            .allMatch(voter -> voter.equals(self) || isAlive.test(voter))
        && epochs.hasBase();
  }

  private void propose(Change change) {
    proposedAt = context.nanos();
    lingers = false;
    // If the proposal is dropped, it is repeated after this delay.
    quietUntil = proposedAt + context.settings.retryInterval().toNanos() * 2;
    epochs.offer(new MembershipInput.Propose(change));
  }

  /** Returns whether logs stay closed, or votes open, though nobody seems to propose anything. */
  private boolean lingers(boolean coordinating) {
    Membership.Durable durable = epochs.membership().durable();
    if (!coordinating && durable.fenced().isEmpty() && durable.vote() == null) {
      lingers = false;
      return false;
    }
    if (!lingers) {
      lingers = true;
      double wait = 1 + context.random.nextDouble();
      lingersSince = context.nanos() + (long) (wait * context.settings.patience().toNanos());
    }
    return context.nanos() - lingersSince > 0;
  }

  private void expire() {
    for (Request request : List.copyOf(requests)) {
      if (context.nanos() - request.until > 0) {
        requests.remove(request);
        if (request.done != null) {
          request.done.completeExceptionally(
              new TimeoutException(
                  "the change was not decided in time; all remaining members must respond,"
                      + " so also retire those that are unreachable. The change may still take"
                      + " effect: check the status"));
        }
      }
    }
  }

  public boolean hasRequests() {
    return !requests.isEmpty();
  }

  /** Describes the pending requests. */
  public List<String> open() {
    List<String> open = new ArrayList<>();
    for (Request request : requests) {
      Change change = request.change();
      if (!change.suspended().isEmpty()) {
        open.add("suspend " + change.suspended());
        continue;
      }
      Admission admission = change.admission();
      open.add(
          (admission == null ? "retire " : "admit " + admission.joiner() + " in place of ")
              + names(change.retired())
              + (change.force() ? " by force" : ""));
    }
    return open;
  }

  private static String names(Collection<ReplicaId> replicas) {
    return replicas.isEmpty() ? "nobody" : replicas.toString();
  }

  /** Returns the reason why the last proposal was refused; empty if none was. */
  public String lastRefusal() {
    return lastRefusal;
  }
}
