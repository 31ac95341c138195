package dev.converge.node.sync.gateway;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.changes.NodeLineage;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.session.OpenSession;
import java.util.List;
import java.util.Objects;

/**
 * Converts between the positions in a gateway, which name every log, and the opaque ones that
 * devices store, which omit retired logs. The tokens of states stay long, because devices compare
 * them. Thread-safe.
 */
final class ShortPositions {
  private final NodeLineage lineage;

  ShortPositions(GatewayNode node) {
    this.lineage =
        new NodeLineage(
            node.layout().count(), number -> node.find(number).map(GatewayPartition::lineage));
  }

  /** Shortens positions that a node only has to reach, as far as their partitions are open. */
  static VersionVector of(GatewayNode node, VersionVector rows) {
    VersionVector listed = VersionVector.empty();
    for (var own : LogPositions.byPartition(node.layout(), rows).entrySet()) {
      Lineage lineage = node.find(own.getKey()).map(GatewayPartition::lineage).orElse(Lineage.NONE);
      listed = listed.merge(lineage.shorten(own.getValue()));
    }
    return listed;
  }

  /** Returns a request with its whole sync cursor. */
  Frame expand(Frame request, OpenSession open) {
    if (!(request instanceof Frame.Got got) || got.from() == null) {
      return request;
    }
    SyncCursor given = SessionFeed.cursor(open, got.from());
    SyncCursor whole = given.expanded(lineage.get());
    if (whole.equals(given)) {
      return request;
    }
    String from = replaced(got.from(), whole);
    return new Frame.Got(
        got.ask(),
        from,
        got.behind(),
        got.delay(),
        got.room(),
        got.digest(),
        got.holds(),
        got.check());
  }

  /** Shortens the response to a frame that {@link #expand} has turned into {@code request}. */
  List<Frame> shorten(Frame sent, Frame request, List<Frame> response) {
    Lineage now = lineage.get();
    if (now.retired().isEmpty() && sent == request) {
      return response;
    }
    return response.stream()
        .map(frame -> {
          if (frame instanceof Frame.Changes changes) {
            // A node that is joining cannot expand a cursor, and must not return less than it
            // got.
            boolean isUnchanged =
                sent != request && changes.from().equals(((Frame.Got) request).from());
            return withCursor(
                changes,
                isUnchanged
                    ? Objects.requireNonNull(((Frame.Got) sent).from())
                    : replaced(changes.from(), SyncCursor.parse(changes.from()).shortened(now)));
          }
          return frame instanceof Frame.Mark mark
              ? new Frame.Mark(TimedPositions.shortened(mark.history(), now), mark.now())
              : frame;
        })
        .toList();
  }

  private static String replaced(String text, SyncCursor positions) {
    int groups = text.indexOf(GroupCursor.MARK);
    return groups < 0 ? positions.text() : positions.text() + text.substring(groups);
  }

  private static Frame withCursor(Frame.Changes it, String from) {
    return new Frame.Changes(
        it.ask(),
        it.items(),
        from,
        it.finalTo(),
        it.more(),
        it.access(),
        it.sums(),
        it.lagging(),
        it.continues());
  }
}
