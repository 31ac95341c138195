package dev.converge.node.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteItem;
import dev.converge.pekko.SessionToken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds devices that hold events which the cluster has lost, and tells them what is left. See "Lost
 * history" in {@code docs/sync-protocol.md}. Thread-safe.
 */
final class Histories {
  /** The response to a device that cannot be reset, and would never take an older state. */
  private static final Frame.Problem RESTORED =
      Frame.Problem.of(
          Frame.Problem.REVOKED,
          "The servers were restored from a backup that is older than this device's data."
              + " Your changes are kept on this device, but must be copied manually; then clear"
              + " this application's data to start again.");

  private static final Frame.Problem STALE_TOKEN =
      Frame.Problem.of(
          Verdict.STALE_CONTEXT,
          "the token in 'after' refers to events that were lost when the cluster was"
              + " restored from a backup; repeat the read without it");

  /** Covers the difference between the clocks of nodes, for tokens that come without a time. */
  private static final long CLOCK_MARGIN = 10_000;

  private static final long PAUSE_MILLIS = 50;

  private final NodeSide node;
  private final Duration wait;

  /** Lets a hello wait up to {@code wait} for rows that the device has seen, or for finality. */
  Histories(NodeSide node, Duration wait) {
    this.node = node;
    this.wait = wait;
  }

  /** Checks the history that a hello names. */
  CompletionStage<HistoryCheck> check(Frame.Hello hello) {
    String history = hello.history();
    if (history == null || !hello.can().contains(Capabilities.HISTORY)) {
      return completedFuture(HistoryCheck.EMPTY);
    }
    List<Stamp> stamps;
    try {
      stamps = Stamp.parse(history);
    } catch (IllegalArgumentException e) {
      return completedFuture(HistoryCheck.EMPTY); // of a newer node, or damaged: as if it had none
    }
    long deadline = System.nanoTime() + wait.toNanos();
    return HistoryCheck.ofEvents(node, stamps)
        .thenCompose(
            first ->
                first.pending().isEmpty()
                    ? completedFuture(first)
                    : decidable(first.pending(), deadline)
                        .thenCompose(done -> HistoryCheck.ofEvents(node, stamps)));
  }

  private CompletionStage<Boolean> decidable(Stamp pending, long deadline) {
    if (isDecidable(pending) || System.nanoTime() - deadline >= 0) {
      return completedFuture(true);
    }
    return new CompletableFuture<Boolean>()
        .completeOnTimeout(true, PAUSE_MILLIS, TimeUnit.MILLISECONDS)
        .thenCompose(later -> decidable(pending, deadline));
  }

  private boolean isDecidable(Stamp pending) {
    if (node.finalTo() >= pending.time() || node.held().covers(node.reachable(pending.rows()))) {
      return true;
    }
    node.requestFinality();
    return false;
  }

  /** Returns the frame that tells a device what is left. */
  Frame.Reset reset(String device, HistoryCheck check) {
    boolean isRemoved = check.isGivenUp() && node.isRolledBack();
    SyncLog.reset(
        device,
        isRemoved
            ? "it has events that were removed by restore-from --until"
            : "it holds events that the cluster has lost");
    Stamp pending = new Stamp(check.cut(check.pending().rows()), check.pending().time());
    return new Frame.Reset(
        Stamp.text(new Stamp(check.cut(check.known()), node.now()), pending),
        SessionToken.of(check.cut(node.held()).merge(node.reachable(pending.rows()))).text(),
        isRemoved);
  }

  /** Returns the frame that makes a device load its states again; its writes are not affected. */
  Frame.Reset reload(OpenSession open) {
    SyncLog.reset(open.device(), "the digest of its states differs from this node's");
    return new Frame.Reset(open.history().give(VersionVector.empty(), node.now()), null, false);
  }

  /** Returns what a frame is answered with if the device's history is lost; else nothing. */
  CompletionStage<Optional<Frame>> objection(OpenSession open, Frame frame) {
    SessionHistory history = open.history();
    VersionVector named = named(frame);
    boolean isGivenUp = node.isGivenUp(named);
    if (!open.can(Capabilities.HISTORY)) {
      return completedFuture(isGivenUp ? Optional.of(RESTORED) : Optional.empty());
    }
    if (history.reset() == null && isGivenUp && frame instanceof Frame.Read read) {
      // The token is the application's: it says nothing about the device, and outlasts a reset.
      return completedFuture(Optional.of(new Frame.Answer(read.ask(), null, STALE_TOKEN)));
    }
    if (history.reset() == null
        && (isGivenUp || (frame instanceof Frame.Write && isLost(open, named)))) {
      history.reset(
          reset(
              open.device(),
              new HistoryCheck(history.known(), history.pending(), Map.of(), isGivenUp)));
    }
    Stamp pending = history.pending();
    if (history.reset() != null || pending.isEmpty() || !isDecidable(pending)) {
      return completedFuture(Optional.ofNullable(history.reset()));
    }
    return HistoryCheck.ofEvents(node, List.of(new Stamp(history.known(), node.now()), pending))
        .thenApply(
            check -> {
              if (check.isLost()) {
                history.reset(reset(open.device(), check));
              } else {
                history.checked(check);
              }
              return Optional.ofNullable(history.reset());
            });
  }

  /**
   * Returns whether a token of a session's device names rows that will never be here. The device
   * had them before the session began, or this node would hold them.
   */
  boolean isLost(OpenSession open, VersionVector rows) {
    boolean isFinal = node.finalTo() >= open.since() + CLOCK_MARGIN;
    VersionVector held = node.held();
    if (held.covers(rows)) {
      return false;
    }
    for (Map.Entry<ReplicaId, Long> entry : node.reachable(rows).entries().entrySet()) {
      if (entry.getValue() > held.get(entry.getKey())) {
        if (isFinal || node.hasWholeLog(entry.getKey())) {
          return true;
        }
        node.requestFinality();
      }
    }
    return false;
  }

  /** Merges the tokens that a frame names. A malformed one is reported where it is used. */
  private static VersionVector named(Frame frame) {
    if (frame instanceof Frame.Got got && got.from() != null) {
      try {
        return Checkpoint.parse(got.from()).rows();
      } catch (IllegalArgumentException e) {
        return VersionVector.empty();
      }
    }
    if (frame instanceof Frame.Read read) {
      return positions(read.after());
    }
    return frame instanceof Frame.Write write
        ? merged(write.items().stream().map(WriteItem::seen))
        : VersionVector.empty();
  }

  private static VersionVector merged(Stream<@Nullable String> tokens) {
    return tokens
        .distinct()
        .map(Histories::positions)
        .reduce(VersionVector.empty(), VersionVector::merge);
  }

  private static VersionVector positions(@Nullable String token) {
    try {
      return token == null || token.isEmpty()
          ? VersionVector.empty()
          : SessionToken.parse(token).positions();
    } catch (IllegalArgumentException e) {
      return VersionVector.empty();
    }
  }

  /** Returns the checkpoint to go on from: the device's, without what the cluster has lost. */
  CompletionStage<Checkpoint> verified(OpenSession open, Checkpoint from) {
    if (from.time() >= open.since()) {
      return completedFuture(from);
    }
    if (from.time() == 0) { // of an older node
      return completedFuture(isLost(open, from.rows()) ? Checkpoint.AGAIN : from);
    }
    return HistoryCheck.ofRows(node, new Stamp(from.rows(), from.time()))
        .thenApply(
            check -> {
              if (!check.isLost()) {
                return from;
              }
              // A device that cannot be reset may hold lost states, which only others can replace.
              VersionVector left = check.cut(from.token().positions());
              return open.can(Capabilities.HISTORY) && !left.isEmpty()
                  ? new Checkpoint(SessionToken.of(left), null)
                  : Checkpoint.AGAIN;
            });
  }

  /** Puts a mark before an answer that gives the device positions, or answers a write. */
  List<Frame> marked(OpenSession open, Frame request, List<Frame> answer) {
    if (!open.can(Capabilities.HISTORY)) {
      return answer;
    }
    VersionVector given = merged(answer.stream().flatMap(Histories::tokens));
    boolean isWrite = request instanceof Frame.Write;
    if (given.isEmpty() && !isWrite) {
      return answer;
    }
    long now = node.now();
    List<Frame> marked = new ArrayList<>();
    marked.add(new Frame.Mark(open.history().give(given, now), isWrite ? now : 0));
    marked.addAll(answer);
    return marked;
  }

  private static Stream<@Nullable String> tokens(Frame frame) {
    if (frame instanceof Frame.Verdicts verdicts) {
      return verdicts.items().stream().map(Verdict::place);
    }
    Stream<EntityState> states =
        frame instanceof Frame.Changes changes
            ? changes.items().stream()
            : Stream.ofNullable(frame instanceof Frame.Answer answer ? answer.item() : null);
    // The token of an erasure is the end of the logs, which may not be an event.
    return states.filter(state -> state.erased() == null).map(EntityState::seen);
  }
}
