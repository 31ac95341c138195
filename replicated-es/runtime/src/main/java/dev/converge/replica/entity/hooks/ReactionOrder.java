package dev.converge.replica.entity.hooks;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.NamedReaction;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.entity.EntityMsg;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.Outcomes;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.entity.hooks.HookQueue.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the commands that one entity causes in the order of its events. Each group and each log has
 * its own progress, so a call that sends commands first waits for the calls of the entity's earlier
 * events in the other groups and logs.
 *
 * <p>Only running a reaction shows where it sends commands, and a reaction that sends mail must not
 * stop the others when it fails. A call therefore waits indefinitely only for groups that have sent
 * a command to one of its target types, and at most {@link #GRACE} for the rest. Calls wait only
 * for earlier events, so they cannot deadlock. Thread-safe.
 */
final class ReactionOrder {
  /** Covers finality, and the first three retries of a reaction that has never got to a command. */
  static final Duration GRACE = Duration.ofSeconds(10);

  /** With more open events than this in one group and log, a call waits without examining them. */
  private static final int MAX_EXAMINED = 200;

  private final EntityRuntime runtime;
  private final List<Hooks> groups = new CopyOnWriteArrayList<>();

  /** Ends a call before its reaction has run, because it is not its turn. Not a failure. */
  static final class Deferred extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient OpenCalls last;

    private Deferred(OpenCalls first, OpenCalls last) {
      super(
          "its commands wait for %s of the earlier event %s"
              .formatted(first.group().group().shown(), first.first().dot()),
          null,
          false,
          false);
      this.last = last;
    }

    /** See {@link TurnNotices#await}. */
    CompletionStage<Boolean> notice() {
      return last.group().awaitDone(last.log(), last.last());
    }

    String reason() {
      return String.valueOf(getMessage());
    }
  }

  /**
   * What must be on this node before a call sends its commands.
   *
   * @param isShared whether other nodes may have sent this entity's earlier commands
   * @param token covers those commands within this partition; empty if a sender has not told
   */
  record Turn(boolean isShared, Optional<SessionToken> token) {}

  /** The earlier calls of one group in one log that are not done. */
  private record OpenCalls(Hooks group, ReplicaId log, Entry first, Entry last) {}

  /** The result of a {@link Check}; see {@link Turn#token}. */
  private record Checked(Optional<OpenCalls> open, Optional<SessionToken> token) {}

  ReactionOrder(EntityRuntime runtime) {
    this.runtime = runtime;
  }

  void add(Hooks group) {
    groups.add(group);
  }

  Hooks of(HookGroup group) {
    return groups.stream().filter(one -> one.group().equals(group)).findFirst().orElseThrow();
  }

  /**
   * Checks the calls that precede one, and fails with {@link Deferred} if any is open.
   *
   * @param targets the entity types to which the call may send commands
   * @param sinceNanos when it began to wait
   */
  <C, E, S> CompletionStage<Turn> turn(
      EntityType<C, E, S> type, HookGroup own, Entry entry, Set<String> targets, long sinceNanos) {
    boolean isInGracePeriod = runtime.nanoTime() - sinceNanos < GRACE.toNanos();
    CompletableFuture<VersionVector> ends = new CompletableFuture<>();
    runtime.give(entry.key(), new EntityMsg.Query<>(ReactionOrder::lastLsns, ends));
    return ends.thenComposeAsync(
        last -> {
          ReplicaId origin = entry.dot().replica();
          List<CompletableFuture<Checked>> checks = new ArrayList<>();
          for (Hooks group : groups) {
            NamedReaction<E, S> reaction = group.group().reactionOf(type);
            for (ReplicaId log : last.entries().keySet()) {
              boolean isOwnLog = log.equals(origin);
              long end = isOwnLog ? entry.lsn() - 1 : last.get(log);
              if (reaction != null && !(isOwnLog && group.group().equals(own))) {
                Check<E> check =
                    new Check<>(type, reaction, group, log, entry, targets, isInGracePeriod);
                checks.add(run(check, end).toCompletableFuture());
              }
            }
          }
          boolean isShared = !Set.of(runtime.self()).containsAll(last.entries().keySet());
          return CompletableFuture.allOf(checks.toArray(new CompletableFuture<?>[0]))
              .thenApply(_ ->
                  conclude(
                      checks.stream().map(CompletableFuture::join).toList(), origin, isShared));
        },
        runtime.executor());
  }

  private Turn conclude(List<Checked> checks, ReplicaId origin, boolean isShared) {
    List<OpenCalls> open = checks.stream().flatMap(check -> check.open().stream()).toList();
    if (!open.isEmpty()) {
      // The earliest is what an operator has to fix, and the latest normally ends last.
      throw new Deferred(
          open.stream().reduce((a, b) -> b.first().precedes(a.first()) ? b : a).orElseThrow(),
          open.stream().reduce((a, b) -> a.last().precedes(b.last()) ? b : a).orElseThrow());
    }
    Optional<SessionToken> token = tokenOf(origin, null);
    for (Checked check : checks) {
      token = token.flatMap(some -> check.token().map(some::merge));
    }
    return new Turn(isShared, token);
  }

  /** The commands for this node's own log are here already. */
  private Optional<SessionToken> tokenOf(ReplicaId log, @Nullable String reported) {
    return log.equals(runtime.self())
        ? Optional.of(SessionToken.EMPTY)
        : Optional.ofNullable(reported).map(SessionToken::parse);
  }

  /** Returns {origin → LSN} of an entity's last events, or an upper bound while one is stored. */
  private static VersionVector lastLsns(LiveEntity<?, ?, ?> live) {
    VersionVector lsns = live.memory().positions().lsnsOf(live.version());
    for (ReplicaId origin : live.version().entries().keySet()) {
      lsns = lsns.get(origin) > 0 ? lsns : lsns.with(origin, Long.MAX_VALUE);
    }
    return lsns;
  }

  /** A check of whether {@code entry} has to wait for the calls of one group in one log. */
  private record Check<E>(
      EntityType<?, E, ?> type,
      NamedReaction<E, ?> reaction,
      Hooks group,
      ReplicaId log,
      Entry entry,
      Set<String> targets,
      boolean isInGracePeriod) {
    boolean matters() {
      // A node that has never reported on its log may not have this reaction.
      return isInGracePeriod
          || (Stream.of(reaction.targets(), group.ledger().targets())
                  .anyMatch(it -> !Collections.disjoint(it, targets))
              && group.isRunFor(log));
    }
  }

  /** Finds the open calls; {@code end} is the last LSN that an earlier event can have. */
  private <E> CompletionStage<Checked> run(Check<E> check, long end) {
    String key = check.entry().key();
    if (!check.matters() || check.group().progressOf(check.log(), key).doneUpTo(key) >= end) {
      return completedFuture(new Checked(Optional.empty(), tokenOf(check.log(), null)));
    }
    return check
        .group()
        .requestProgressOf(check.log(), key)
        .thenCompose(report ->
            openCalls(check, report.entity().progress(), end)
                .thenApply(open -> new Checked(open, tokenOf(check.log(), report.token()))));
  }

  private <E> CompletionStage<Optional<OpenCalls>> openCalls(
      Check<E> check, HookProgress progress, long end) {
    if (progress.doneUpTo(check.entry().key()) >= end) {
      return completedFuture(Optional.empty());
    }
    HookRows rows = new HookRows(runtime.log(), check.log(), check.group().ledger(), false);
    return CompletableFuture.supplyAsync(
            () -> rows.openBefore(check.entry(), progress, MAX_EXAMINED), runtime.blocking())
        .thenCompose(open -> called(check, open))
        .thenApply(open ->
            open.stream()
                .findFirst()
                .map(first -> new OpenCalls(check.group(), check.log(), first, open.getLast())));
  }

  /** Returns those of these events that the reaction is called for, or may be. */
  private <E> CompletionStage<List<Entry>> called(Check<E> check, List<Entry> open) {
    if (open.isEmpty() || open.size() == MAX_EXAMINED) {
      return completedFuture(open);
    }
    return new Outcomes(runtime)
        .of(check.type(), check.entry().key(), open.stream().map(Entry::dot).toList())
        .thenApply(found ->
            open.stream()
                .filter(one -> {
                  Folded<E> outcome = found.outcomes().get(one.dot());
                  return outcome == null
                      ? found.parked().contains(one.dot())
                      : check.reaction().appliesTo(outcome);
                })
                .toList());
  }
}
