package dev.converge.pekko.entity.hooks;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NamedReaction;
import dev.converge.pekko.entity.EntityMsg;
import dev.converge.pekko.entity.EntityRuntime;
import dev.converge.pekko.entity.Outcomes;
import dev.converge.pekko.entity.command.LiveEntity;
import dev.converge.pekko.entity.hooks.HookQueue.Entry;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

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

    Deferred(String reason) {
      super(reason, null, false, false);
    }

    String reason() {
      return String.valueOf(getMessage());
    }
  }

  /**
   * Whether a call may send commands.
   *
   * @param waitsFor the earlier call that is not done; empty if there is none
   * @param isShared whether other nodes may have sent this entity's earlier commands
   */
  record Turn(Optional<String> waitsFor, boolean isShared) {}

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
   * Checks the calls that precede one.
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
          CompletionStage<Optional<String>> found = completedFuture(Optional.empty());
          for (Hooks group : groups) {
            NamedReaction<E, S> reaction = group.group().reactionOf(type);
            for (ReplicaId log : last.entries().keySet()) {
              boolean isOwnLog = log.equals(origin);
              long end = isOwnLog ? entry.lsn() - 1 : last.get(log);
              if (reaction != null && !(isOwnLog && group.group().equals(own))) {
                Check<E> check =
                    new Check<>(type, reaction, group, log, entry, targets, isInGracePeriod);
                found =
                    found.thenCompose(
                        first -> first.isPresent() ? completedFuture(first) : run(check, end));
              }
            }
          }
          boolean isShared = !Set.of(runtime.self()).containsAll(last.entries().keySet());
          return found.thenApply(first -> new Turn(first, isShared));
        },
        runtime.executor());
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
          || (!Collections.disjoint(group.ledger().targets(), targets) && group.isRunFor(log));
    }
  }

  /** Returns the first open call; {@code end} is the last LSN that an earlier event can have. */
  private <E> CompletionStage<Optional<String>> run(Check<E> check, long end) {
    String key = check.entry().key();
    if (!check.matters() || check.group().progressOf(check.log(), key).doneUpTo(key) >= end) {
      return completedFuture(Optional.empty());
    }
    HookRows rows = new HookRows(runtime.log(), check.log(), check.group().ledger(), false);
    return check
        .group()
        .requestProgressOf(check.log(), key)
        .thenCompose(
            progress ->
                progress.doneUpTo(key) >= end
                    ? completedFuture(List.<Entry>of())
                    : CompletableFuture.supplyAsync(
                        () -> rows.openBefore(check.entry(), progress, MAX_EXAMINED),
                        runtime.blocking()))
        .thenCompose(open -> firstCalled(check, open))
        .thenApply(
            first ->
                first.map(
                    open ->
                        "its commands wait for %s of the earlier event %s"
                            .formatted(check.group().group().shown(), open.dot())));
  }

  /** Returns the first of these events that the reaction is called for, or may be. */
  private <E> CompletionStage<Optional<Entry>> firstCalled(Check<E> check, List<Entry> open) {
    if (open.isEmpty() || open.size() == MAX_EXAMINED) {
      return completedFuture(open.stream().findFirst());
    }
    return new Outcomes(runtime)
        .of(check.type(), check.entry().key(), open.stream().map(Entry::dot).toList())
        .thenApply(
            found ->
                open.stream()
                    .filter(
                        one -> {
                          Folded<E> outcome = found.outcomes().get(one.dot());
                          return outcome == null
                              ? found.parked().contains(one.dot())
                              : check.reaction().appliesTo(outcome);
                        })
                    .findFirst());
  }
}
