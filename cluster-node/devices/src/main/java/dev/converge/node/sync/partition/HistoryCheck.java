package dev.converge.node.sync.partition;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.changes.TimedPositions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The result of comparing what a device has seen with the cluster's current history.
 *
 * @param known the positions that this node has, and that belong to this history
 * @param pending those that this node lacks but another may have; each entry is for one partition
 * @param lost the last remaining position of each log that has lost rows
 * @param isGivenUp whether the loss is due to a restore from a backup
 * @param cutOff the positions that a retirement or suspension has cut off, in the partitions that
 *     may have had batches
 * @param tail the positions that are cut off only until a suspended member returns
 */
public record HistoryCheck(
    VersionVector known,
    List<TimedPositions> pending,
    Map<ReplicaId, Long> lost,
    boolean isGivenUp,
    VersionVector cutOff,
    TimedPositions tail) {
  private static final TimedPositions NO_TAIL = new TimedPositions(VersionVector.empty(), 0);

  public static final HistoryCheck EMPTY =
      new HistoryCheck(VersionVector.empty(), List.of(), Map.of(), false);

  /** Creates a result in which nothing is cut off. */
  public HistoryCheck(
      VersionVector known,
      List<TimedPositions> pending,
      Map<ReplicaId, Long> lost,
      boolean isGivenUp) {
    this(known, pending, lost, isGivenUp, VersionVector.empty(), NO_TAIL);
  }

  /**
   * Checks stamps whose positions are all those of events. The positions in a closed partition stay
   * pending, with the times that they have.
   */
  public static CompletionStage<HistoryCheck> ofEvents(
      GatewayNode node, List<TimedPositions> stamps) {
    Map<Integer, List<TimedPositions>> parts = new TreeMap<>();
    for (TimedPositions stamp : stamps) {
      LogPositions.byPartition(node.layout(), stamp.rows())
          .forEach((number, rows) ->
              parts
                  .computeIfAbsent(number, _ -> new ArrayList<>())
                  .add(new TimedPositions(rows, stamp.time())));
    }
    CompletionStage<HistoryCheck> all = completedFuture(EMPTY);
    for (Map.Entry<Integer, List<TimedPositions>> part : parts.entrySet()) {
      GatewayPartition partition = node.find(part.getKey()).orElse(null);
      CompletionStage<HistoryCheck> one =
          partition == null
              ? completedFuture(EMPTY.withPending(part.getValue()))
              : ofEventsIn(partition, part.getValue());
      all = all.thenCombine(one, HistoryCheck::and);
    }
    return all;
  }

  private static CompletionStage<HistoryCheck> ofEventsIn(
      GatewayPartition partition, List<TimedPositions> stamps) {
    CompletionStage<HistoryCheck> all = completedFuture(EMPTY);
    for (TimedPositions stamp : stamps) {
      all = all.thenCombine(of(partition, stamp, true), HistoryCheck::and);
    }
    return all.thenApply(check ->
        check.withPending(check.pending.stream().reduce(TimedPositions::merge).stream().toList()));
  }

  private HistoryCheck withPending(List<TimedPositions> stamps) {
    return new HistoryCheck(known, stamps, lost, isGivenUp, cutOff, tail);
  }

  /** Checks the positions of a sync cursor, which may be those of other rows than events. */
  public static CompletionStage<HistoryCheck> ofRows(
      GatewayPartition partition, TimedPositions stamp) {
    return of(partition, stamp, false);
  }

  private static CompletionStage<HistoryCheck> of(
      GatewayPartition partition, TimedPositions stamp, boolean areEvents) {
    // In this order: what is final is among the rows that are held afterwards.
    boolean isFinal = partition.finalTo() >= stamp.time();
    VersionVector held = partition.held();
    // A retired replica's last rows may be gone for good; devices cope with that without a reset.
    VersionVector reachable = partition.reachable(stamp.rows());
    CompletionStage<HistoryCheck> all = completedFuture(EMPTY);
    for (Map.Entry<ReplicaId, Long> entry : stamp.rows().entries().entrySet()) {
      ReplicaId origin = entry.getKey();
      long lsn = reachable.get(origin);
      long here = Math.min(lsn, held.get(origin));
      boolean isGone = here < lsn && (isFinal || partition.hasWholeLog(origin));
      boolean isEvent = areEvents && here == entry.getValue();
      boolean isCut = lsn < entry.getValue();
      // A joining node does not know yet whether its cluster has batches.
      boolean isDecided = here == lsn && !(isCut && partition.isJoining());
      TimedPositions seen = new TimedPositions(at(origin, entry.getValue()), stamp.time());
      if (partition.isGivenUp(seen.rows())) {
        all = all.thenApply(before -> before.and(lost(origin, here, true)));
        continue;
      }
      CompletionStage<LogMatch> matched =
          here == 0
              ? completedFuture(new LogMatch(0, false))
              : partition.match(origin, here, stamp.time());
      all =
          all.thenCombine(
              matched,
              (before, match) -> {
                if (isGone || match.isReused() || (isEvent && match.lastEvent() < here)) {
                  return before.and(lost(origin, match.lastEvent(), false));
                }
                // A cut-off may be no event, so neither result names it.
                return before.and(
                    isDecided
                        ? known(partition, at(origin, match.lastEvent()), isCut ? seen : NO_TAIL)
                        : pending(seen));
              });
    }
    return all.thenCompose(check ->
        check.isGivenUp || !check.lost.containsValue(0L)
            ? completedFuture(check)
            : withOmittedLogs(partition, stamp, check));
  }

  /**
   * A log that is lost entirely may have stood for others, which the stamp omits. Their positions
   * may be reused as well, so only their events up to the stamp's time count as kept.
   */
  private static CompletionStage<HistoryCheck> withOmittedLogs(
      GatewayPartition partition, TimedPositions stamp, HistoryCheck check) {
    CompletionStage<HistoryCheck> all = completedFuture(check);
    for (Dot end : partition.held().lastDots()) {
      if (stamp.rows().get(end.replica()) == 0) {
        all =
            all.thenCombine(
                partition.match(end.replica(), end.sequence(), stamp.time()),
                (before, match) ->
                    match.isReused()
                        ? before.and(lost(end.replica(), match.lastEvent(), false))
                        : before);
      }
    }
    return all;
  }

  private static VersionVector at(ReplicaId origin, long lsn) {
    return VersionVector.empty().with(origin, lsn);
  }

  private static HistoryCheck lost(ReplicaId origin, long left, boolean isGivenUp) {
    // A backup may end with another row than an event, which a history must not name.
    VersionVector known = isGivenUp ? VersionVector.empty() : at(origin, left);
    return new HistoryCheck(known, List.of(), Map.of(origin, left), isGivenUp);
  }

  private static HistoryCheck known(
      GatewayPartition partition, VersionVector events, TimedPositions cutOff) {
    return new HistoryCheck(
        events,
        List.of(),
        Map.of(),
        false,
        cutOff.rows(),
        partition.awaitsTail(cutOff.rows()) ? cutOff : NO_TAIL);
  }

  private static HistoryCheck pending(TimedPositions stamp) {
    return new HistoryCheck(VersionVector.empty(), List.of(stamp), Map.of(), false);
  }

  public HistoryCheck and(HistoryCheck other) {
    Map<ReplicaId, Long> both = new TreeMap<>(lost);
    other.lost.forEach((origin, lsn) -> both.merge(origin, lsn, Math::min));
    return new HistoryCheck(
        known.merge(other.known),
        Stream.concat(pending.stream(), other.pending.stream()).toList(),
        both,
        isGivenUp || other.isGivenUp,
        cutOff.merge(other.cutOff),
        tail.merge(other.tail));
  }

  public boolean isLost() {
    return !lost.isEmpty();
  }

  /** Returns positions without what is lost. */
  public VersionVector cut(VersionVector rows) {
    Map<ReplicaId, Long> left = new TreeMap<>(rows.entries());
    left.replaceAll((origin, lsn) -> Math.min(lsn, lost.getOrDefault(origin, lsn)));
    left.values().removeIf(lsn -> lsn == 0);
    return VersionVector.of(left);
  }
}
