package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.partition.HistoryCheck;
import dev.converge.node.sync.session.GatewaySession;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.SessionHistory;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.threads.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Detects devices that hold events which the cluster has lost, and reports the remaining history to
 * them. See "Lost history" in {@code edge/protocol/PROTOCOL.md}. Thread-safe.
 */
final class HistoryVerifier {
  /** The response to a reader, which cannot be reset and would never take an older state. */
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

  private static final Duration PAUSE = Duration.ofMillis(50);

  private final GatewayNode node;
  private final Duration wait;

  /** Lets a hello wait up to {@code wait} for rows that the device has seen, or for finality. */
  HistoryVerifier(GatewayNode node, Duration wait) {
    this.node = node;
    this.wait = wait;
  }

  /** Checks the history that a hello names. */
  CompletionStage<HistoryCheck> check(Frame.Hello hello) {
    String history = hello.history();
    if (history == null || !hello.can().contains(Capabilities.HISTORY)) {
      return completedFuture(HistoryCheck.EMPTY);
    }
    List<TimedPositions> stamps;
    try {
      stamps = TimedPositions.parse(history, node.layout());
    } catch (IllegalArgumentException e) {
      return completedFuture(HistoryCheck.EMPTY); // of a newer node, or damaged: as if it had none
    }
    long deadline = System.nanoTime() + wait.toNanos();
    return node.refresh(Set.of(), TimedPositions.rowsOf(stamps))
        .thenCompose(_ -> HistoryCheck.ofEvents(node, stamps))
        .thenCompose(first ->
            first.pending().isEmpty()
                ? completedFuture(first)
                : decidable(first.pending(), deadline)
                    .thenCompose(_ -> HistoryCheck.ofEvents(node, stamps)));
  }

  private CompletionStage<Boolean> decidable(List<TimedPositions> pending, long deadline) {
    return Polling.until(
        () -> completedFuture(!decidability(pending).contains(false)), PAUSE, deadline);
  }

  /** Returns, for each pending stamp of an open partition, whether it can be judged now. */
  private List<Boolean> decidability(List<TimedPositions> pending) {
    List<Boolean> all = new ArrayList<>();
    for (TimedPositions stamp : pending) {
      inOpenPartitions(stamp.rows())
          .forEach((partition, rows) -> all.add(isDecidable(partition, rows, stamp.time())));
    }
    return all;
  }

  private static boolean isDecidable(GatewayPartition partition, VersionVector rows, long time) {
    if (partition.finalTo() >= time || partition.held().covers(partition.reachable(rows))) {
      return true;
    }
    partition.requestFinality();
    return false;
  }

  /** Divides positions by partition. A closed one is left out: it proves nothing. */
  private Map<GatewayPartition, VersionVector> inOpenPartitions(VersionVector rows) {
    Map<GatewayPartition, VersionVector> parts = new LinkedHashMap<>();
    LogPositions.byPartition(node.layout(), rows)
        .forEach((number, own) -> node.find(number).ifPresent(found -> parts.put(found, own)));
    return parts;
  }

  /**
   * Returns the frame that tells a device what is left.
   *
   * @throws dev.converge.pekko.PartitionUnavailableException if any partition is closed, since the
   *     device would take all its writes there for lost
   */
  Frame.Reset reset(String device, HistoryCheck check) {
    List<TimedPositions> pending =
        check.pending().stream()
            .map(one -> new TimedPositions(check.cut(one.rows()), one.time()))
            .toList();
    Map<Integer, VersionVector> awaited =
        LogPositions.byPartition(node.layout(), TimedPositions.rowsOf(pending));
    VersionVector kept = VersionVector.empty();
    boolean isRemoved = false;
    for (int number = 0; number < node.layout().count(); number++) {
      GatewayPartition partition = node.find(number).orElse(null);
      if (partition == null) {
        throw node.unavailable(number);
      }
      kept =
          kept.merge(check.cut(partition.held()))
              .merge(partition.reachable(awaited.getOrDefault(number, VersionVector.empty())));
      isRemoved |= check.isGivenUp() && partition.isRolledBack();
    }
    SyncLog.reset(
        device,
        isRemoved
            ? "it has events that were removed by restore-from --until"
            : "it holds events that the cluster has lost");
    return new Frame.Reset(
        TimedPositions.text(new TimedPositions(check.cut(check.known()), node.now()), pending),
        SessionToken.of(newest(kept)).text(),
        isRemoved);
  }

  /**
   * Keeps as many logs as every device can parse. It repeats the writes that it had in older ones.
   */
  static VersionVector newest(VersionVector rows) {
    List<Dot> logs = rows.lastDots();
    Map<String, Dot> present = new HashMap<>();
    logs.forEach(it -> present.put(it.replica().name(), it));
    logs.sort(
        Comparator.comparing((Dot it) -> it.equals(present.get(it.replica().name())))
            .thenComparingLong(it -> it.replica().incarnation())
            .reversed());
    return VersionVector.ofLastDots(logs.subList(0, Math.min(logs.size(), SyncCursor.MAX_ENTRIES)));
  }

  /** Makes a device load its states again, and returns that frame; its writes are not affected. */
  Frame.Reset reload(OpenSession open, String why) {
    SyncLog.reset(open.device(), why);
    Frame.Reset reset = new Frame.Reset(give(open, VersionVector.empty(), node.now()), null, false);
    open.history().reset(reset);
    return reset;
  }

  /**
   * Makes a device reload if it may show a batch that the cluster has cut off. Changes would
   * replace its parts one by one, as their entities happen to be written. The device's history
   * tells, and its sync cursor does not, because a lagging gateway shortens that.
   */
  private void reloadIfCut(OpenSession open, HistoryCheck check) {
    if (open.isDevice() && open.history().dropBatches(check.cutOff())) {
      reload(open, "it may have a batch that only a suspended or retired node has");
    }
  }

  /** Gives a session the history of its hello, which has passed {@link #check}. */
  void helloReceived(OpenSession open, Frame.Hello hello, HistoryCheck check) {
    String history = Objects.requireNonNullElse(hello.history(), "");
    open.history().helloReceived(check, TimedPositions.batchless(history, node.layout()));
    reloadIfCut(open, check);
  }

  private String give(OpenSession open, VersionVector events, long now) {
    return open.history()
        .give(events, now, rows -> holdsInAll(rows, GatewayPartition::areBatchesStable));
  }

  /** Returns whether a session's device has seen events that this node lacks and may still get. */
  boolean isLagging(OpenSession open) {
    return !holdsInAll(open.history().awaited(), (partition, rows) -> !partition.awaits(rows));
  }

  /** Tests positions in each of their partitions. A closed one fails. */
  private boolean holdsInAll(
      VersionVector rows, BiPredicate<GatewayPartition, VersionVector> test) {
    return LogPositions.byPartition(node.layout(), rows).entrySet().stream()
        .allMatch(
            own -> node.find(own.getKey()).filter(it -> test.test(it, own.getValue())).isPresent());
  }

  /** Returns the response to a frame if the device's history is lost; otherwise empty. */
  CompletionStage<Optional<Frame>> objection(OpenSession open, Frame frame) {
    VersionVector named = named(open, frame);
    return node.isMirror() && !(frame instanceof Frame.Presence || frame instanceof Frame.Piece)
        ? refresh(open, frame, named).thenCompose(_ -> objection(open, frame, named))
        : objection(open, frame, named);
  }

  /**
   * Refreshes the partitions that a frame depends on. The device may have got its positions at
   * another worker, and a lagging view would treat them as lost.
   */
  private CompletionStage<Void> refresh(OpenSession open, Frame frame, VersionVector named) {
    Set<Integer> wanted = new TreeSet<>();
    if (frame instanceof Frame.Got got) {
      wanted.addAll(open.with(GatewaySession::want).byPartition(node.layout()).keySet());
      wanted.addAll(KeySelection.of(got.behind()).byPartition(node.layout()).keySet());
    }
    return node.refresh(wanted, named.merge(TimedPositions.rowsOf(open.history().pending())));
  }

  private CompletionStage<Optional<Frame>> objection(
      OpenSession open, Frame frame, VersionVector named) {
    SessionHistory history = open.history();
    boolean isGivenUp = isGivenUp(named);
    if (!open.isDevice()) {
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
    return pendingObjection(open);
  }

  private boolean isGivenUp(VersionVector rows) {
    for (Map.Entry<Integer, VersionVector> own :
        LogPositions.byPartition(node.layout(), rows).entrySet()) {
      GatewayPartition partition = node.find(own.getKey()).orElse(null);
      if (partition != null && partition.isGivenUp(own.getValue())) {
        return true;
      }
    }
    return false;
  }

  /** Judges the events that this node lacked, and returns the session's reset if it has one. */
  CompletionStage<Optional<Frame>> pendingObjection(OpenSession open) {
    SessionHistory history = open.history();
    List<TimedPositions> pending = history.pending();
    if (history.reset() != null || pending.isEmpty() || !decidability(pending).contains(true)) {
      return completedFuture(Optional.ofNullable(history.reset()));
    }
    List<TimedPositions> stamps = new ArrayList<>();
    long now = node.now();
    inOpenPartitions(history.known())
        .values()
        .forEach(rows -> stamps.add(new TimedPositions(rows, now)));
    stamps.addAll(pending);
    return HistoryCheck.ofEvents(node, stamps)
        .thenApply(check -> {
          if (check.isLost()) {
            history.reset(reset(open.device(), check));
          } else {
            history.checked(check);
            reloadIfCut(open, check);
          }
          return Optional.ofNullable(history.reset());
        });
  }

  /**
   * Returns whether a token of a session's device names rows that will never be here. The device
   * had them before the session began, or this node would hold them.
   */
  boolean isLost(OpenSession open, VersionVector rows) {
    return inOpenPartitions(rows).entrySet().stream()
        .anyMatch(part -> isLost(open, part.getKey(), part.getValue()));
  }

  private static boolean isLost(OpenSession open, GatewayPartition partition, VersionVector rows) {
    boolean isFinal = partition.finalTo() >= open.since() + CLOCK_MARGIN;
    VersionVector held = partition.held();
    if (held.covers(rows)) {
      return false;
    }
    for (Map.Entry<ReplicaId, Long> entry : partition.reachable(rows).entries().entrySet()) {
      if (entry.getValue() > held.get(entry.getKey())) {
        if (isFinal || partition.hasWholeLog(entry.getKey())) {
          return true;
        }
        partition.requestFinality();
      }
    }
    return false;
  }

  /** Merges the tokens that a frame names. A malformed one is reported where it is used. */
  private static VersionVector named(OpenSession open, Frame frame) {
    if (frame instanceof Frame.Got got && got.from() != null) {
      try {
        return SessionFeed.cursor(open, got.from()).rows();
      } catch (IllegalArgumentException e) {
        return VersionVector.empty();
      }
    }
    if (frame instanceof Frame.Read read) {
      return positions(read.after());
    }
    return frame instanceof Frame.Write write
        ? merged(write.items().stream().<@Nullable String>map(WriteItem::seen).toList())
        : VersionVector.empty();
  }

  private static VersionVector merged(List<@Nullable String> tokens) {
    VersionVector all = VersionVector.empty();
    for (String token : tokens.size() > 1 ? new HashSet<>(tokens) : tokens) {
      all = all.merge(positions(token));
    }
    return all;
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

  /** Returns the sync cursor to resume from: the device's, without what the cluster has lost. */
  CompletionStage<SyncCursor> verified(OpenSession open, SyncCursor given) {
    CompletionStage<HistoryCheck> all = completedFuture(HistoryCheck.EMPTY);
    SyncCursor marked = given;
    for (Map.Entry<Integer, VersionVector> rows :
        LogPositions.byPartition(node.layout(), given.rows()).entrySet()) {
      PartitionId id = node.layout().id(rows.getKey());
      GatewayPartition partition = node.find(id.number()).orElse(null);
      if (partition == null) {
        marked = marked.unverifiedIn(id);
        continue;
      }
      marked = marked.verifiedIn(id);
      long time = given.timeOf(id);
      if (time == 0) {
        if (isLost(open, partition, rows.getValue())) {
          return completedFuture(SyncCursor.AGAIN);
        }
      } else if (time < open.since()) {
        TimedPositions stamp = new TimedPositions(rows.getValue(), time);
        all = all.thenCombine(HistoryCheck.ofRows(partition, stamp), HistoryCheck::and);
      }
    }
    SyncCursor from = marked;
    return all.thenApply(check -> {
      if (!check.isLost()) {
        return from;
      }
      // A reader cannot be reset, and may hold lost states, which only others can replace.
      VersionVector left = check.cut(from.token().positions());
      return open.isDevice() && !left.isEmpty()
          ? new SyncCursor(SessionToken.of(left), null)
          : SyncCursor.AGAIN;
    });
  }

  /**
   * Returns a response once this node knows whether its rows include a batch. A worker learns that
   * only with the next status of their partition.
   */
  CompletionStage<List<Frame>> whenMarkable(OpenSession open, List<Frame> response) {
    if (!node.isMirror() || !open.isDevice()) {
      return completedFuture(response);
    }
    Set<Integer> behind = new TreeSet<>();
    inOpenPartitions(givenBy(open, response))
        .forEach((partition, rows) -> {
          if (!partition.recent().upTo().covers(rows)) {
            behind.add(partition.id().number());
          }
        });
    return node.refresh(behind, VersionVector.empty()).thenApply(_ -> response);
  }

  private static VersionVector givenBy(OpenSession open, List<Frame> response) {
    boolean hasRules = open.who().user().isPresent();
    List<@Nullable String> tokens = new ArrayList<>();
    for (Frame frame : response) {
      addTokens(frame, hasRules, tokens);
    }
    return merged(tokens);
  }

  /** Prepends a mark to a response that gives the device positions, or that is for a write. */
  List<Frame> marked(OpenSession open, Frame request, List<Frame> response) {
    if (!open.isDevice()) {
      return response;
    }
    VersionVector given = givenBy(open, response);
    boolean isWrite = request instanceof Frame.Write;
    if (given.isEmpty() && !isWrite) {
      return response;
    }
    long now = node.now();
    List<Frame> marked = new ArrayList<>();
    marked.add(new Frame.Mark(give(open, given, now), isWrite ? now : 0));
    marked.addAll(response);
    return marked;
  }

  private static void addTokens(Frame frame, boolean hasRules, List<@Nullable String> to) {
    switch (frame) {
      case Frame.Verdicts verdicts -> verdicts.items().forEach(verdict -> to.add(verdict.place()));
      case Frame.Changes changes -> changes.items().forEach(state -> addToken(state, hasRules, to));
      case Frame.Answer response when response.item() != null ->
          addToken(response.item(), hasRules, to);
      default -> {}
    }
  }

  private static void addToken(EntityState state, boolean hasRules, List<@Nullable String> to) {
    // The token of an erasure is the end of the logs, which may not be an event. So is that of a
    // notice that access rules hide an entity.
    if (state.erased() == null && !(hasRules && state.gone())) {
      to.add(state.seen());
    }
  }
}
