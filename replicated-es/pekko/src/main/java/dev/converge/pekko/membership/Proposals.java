package dev.converge.pekko.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.membership.Admission;
import dev.converge.engine.membership.Change;
import dev.converge.engine.membership.EpochChange;
import dev.converge.engine.membership.Membership;
import dev.converge.engine.membership.MembershipInput;
import dev.converge.engine.membership.ReplicaSet;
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
final class Proposals {
  /** A pending request. */
  private final class Wish {
    private final Set<ReplicaId> retired;
    private final @Nullable ReplicaId joiner;
    private final boolean force;
    private final @Nullable CompletableFuture<ReplicaSet> done;
    private long until;

    Wish(
        Set<ReplicaId> retired,
        @Nullable ReplicaId joiner,
        boolean force,
        @Nullable CompletableFuture<ReplicaSet> done,
        Duration limit) {
      this.retired = retired;
      this.joiner = joiner;
      this.force = force;
      this.done = done;
      this.until = shell.nanos() + limit.toNanos();
    }

    boolean isFulfilled() {
      ReplicaSet set = epochs.set();
      return joiner == null
          ? retired.stream().noneMatch(set::contains)
          : set.contains(joiner) || epochs.membership().retirementOf(joiner) != null;
    }

    Change change() {
      TreeSet<ReplicaId> leave = new TreeSet<>(retired);
      leave.retainAll(epochs.set().members());
      leave.addAll(replaced());
      if (!leave.isEmpty()) {
        // All who stay must answer, which a superseded member never does.
        leave.addAll(epochs.set().superseded());
      }
      leave.addAll(stranded(leave));
      Admission admission = joiner == null ? null : new Admission(joiner, shell.self());
      return new Change(admission, leave, force);
    }
  }

  private final MembershipContext shell;
  private final Epochs epochs;
  private final Predicate<ReplicaId> hasRecord;
  private final Predicate<ReplicaId> isAlive;
  private final List<Wish> wishes = new ArrayList<>();
  private long quietUntil;
  private long proposedAt;
  private long lingersSince;
  private boolean lingers;
  private String lastRefusal = "";

  /**
   * @param hasRecord whether a replica's join record has come, or it needs none
   * @param isAlive whether that very incarnation is reachable
   */
  Proposals(
      MembershipContext shell,
      Epochs epochs,
      Predicate<ReplicaId> hasRecord,
      Predicate<ReplicaId> isAlive) {
    this.isAlive = isAlive;
    this.shell = shell;
    this.epochs = epochs;
    this.hasRecord = hasRecord;
    this.quietUntil = shell.nanos();
    shell.atEnd(
        () ->
            wishes.forEach(
                wish -> {
                  if (wish.done != null) {
                    wish.done.completeExceptionally(MembershipContext.over());
                  }
                }));
  }

  /** Requests the retirement of replicas for an operator or for {@link AutoRetirement}. */
  CompletionStage<ReplicaSet> retire(Set<ReplicaId> replicas, boolean force, Duration limit) {
    CompletableFuture<ReplicaSet> done = new CompletableFuture<>();
    wishes.add(0, new Wish(replicas, null, force, done, limit));
    tick();
    return done;
  }

  /** Registers or renews a new incarnation's join request, which it repeats periodically. */
  void join(ReplicaId joiner) {
    Duration limit = shell.settings.patience().multipliedBy(2);
    for (Wish wish : wishes) {
      if (joiner.equals(wish.joiner)) {
        wish.until = shell.nanos() + limit.toNanos();
        return;
      }
    }
    wishes.add(new Wish(Set.of(), joiner, false, null, limit));
    tick();
  }

  /**
   * Returns the members whose databases are gone, as new incarnations of them ask to be let in. All
   * leave with the first change: none of them will ever answer.
   */
  private Set<ReplicaId> replaced() {
    Set<ReplicaId> replaced = new TreeSet<>();
    for (Wish wish : wishes) {
      for (ReplicaId member : epochs.set().members()) {
        if (wish.joiner != null && member.name().equals(wish.joiner.name())) {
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
    for (EpochChange change : epochs.membership().durable().changes()) {
      Admission admission = change.admission();
      if (admission != null
          && epochs.set().contains(admission.joiner())
          && !hasRecord.test(admission.joiner())
          && (leave.contains(admission.sponsor()) || !epochs.set().contains(admission.sponsor()))) {
        stranded.add(admission.joiner());
      }
    }
    return stranded;
  }

  /** Backs off for another proposer, since two that keep overtaking each other decide nothing. */
  void makeRoom() {
    long step = shell.settings.retryInterval().toNanos() * 4;
    quietUntil = shell.nanos() + step + (long) (shell.random.nextDouble() * step);
  }

  /** Completes the requests that a new epoch fulfils. */
  void began() {
    lingers = false;
    for (Wish wish : List.copyOf(wishes)) {
      if (wish.isFulfilled()) {
        wishes.remove(wish);
        if (wish.done != null) {
          wish.done.complete(epochs.set());
        }
      }
    }
  }

  void refused(Change change, String reason) {
    if (!wishes.isEmpty() && sameWish(wishes.get(0), change)) {
      Wish wish = wishes.remove(0);
      lastRefusal = reason;
      if (wish.done != null) {
        wish.done.completeExceptionally(new MembershipException(reason));
      }
    }
  }

  private static boolean sameWish(Wish wish, Change change) {
    Admission admission = change.admission();
    return admission == null
        ? wish.joiner == null && change.retired().containsAll(wish.retired)
        : admission.joiner().equals(wish.joiner);
  }

  void gaveUp() {
    makeRoom();
  }

  /** Expires requests and advances proposals; called periodically. */
  void tick() {
    expire();
    long now = shell.nanos();
    boolean coordinating = epochs.membership().isCoordinating();
    if (coordinating && now - proposedAt < shell.settings.patience().toNanos()) {
      epochs.offer(new MembershipInput.Retry());
      return;
    }
    if (now - quietUntil < 0 || !epochs.isMember()) {
      return;
    }
    if (!wishes.isEmpty()) {
      if (coordinating) {
        wishes.add(wishes.remove(0));
      }
      propose(wishes.get(0).change());
    } else if (mayRetirePredecessor()) {
      propose(Change.retire(epochs.set().superseded()));
    } else if (lingers(coordinating)) {
      propose(Change.nothing());
    }
  }

  /** Returns whether this replica is a successor, and all voters can say where the old log ends. */
  private boolean mayRetirePredecessor() {
    ReplicaSet set = epochs.set();
    ReplicaId self = shell.self();
    return set.isVoter(self)
        && set.superseded().stream().anyMatch(member -> member.name().equals(self.name()))
        && set.voters().stream().allMatch(voter -> voter.equals(self) || isAlive.test(voter))
        && epochs.membership().hasBase();
  }

  private void propose(Change change) {
    proposedAt = shell.nanos();
    lingers = false;
    // If it is dropped on the way, it is made again after this.
    quietUntil = proposedAt + shell.settings.retryInterval().toNanos() * 2;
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
      double wait = 1 + shell.random.nextDouble();
      lingersSince = shell.nanos() + (long) (wait * shell.settings.patience().toNanos());
    }
    return shell.nanos() - lingersSince > 0;
  }

  private void expire() {
    for (Wish wish : List.copyOf(wishes)) {
      if (shell.nanos() - wish.until > 0) {
        wishes.remove(wish);
        if (wish.done != null) {
          wish.done.completeExceptionally(
              new TimeoutException(
                  "the change was not decided in time; all remaining members must respond,"
                      + " so also retire those that are unreachable. The change may still take"
                      + " effect: check the status"));
        }
      }
    }
  }

  /** Describes the pending requests. */
  List<String> open() {
    List<String> open = new ArrayList<>();
    for (Wish wish : wishes) {
      Change change = wish.change();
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
  String lastRefusal() {
    return lastRefusal;
  }
}
