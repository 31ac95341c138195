package dev.converge.node.sync.gateway;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.engine.membership.Lineage;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.changes.NodeLineage;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.session.OpenSession;
import java.util.List;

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
    GroupCursor groups = GroupCursor.parse(got.from());
    String from = whole.text() + (groups == null ? "" : groups.text());
    return new Frame.Got(
        got.ask(), from, got.behind(), got.delay(), got.room(), got.digest(), got.holds());
  }

  List<Frame> shorten(List<Frame> response) {
    Lineage now = lineage.get();
    return now.retired().isEmpty()
        ? response
        : response.stream().map(it -> shorten(it, now)).toList();
  }

  private static Frame shorten(Frame frame, Lineage lineage) {
    if (frame instanceof Frame.Mark mark) {
      return new Frame.Mark(TimedPositions.shortened(mark.history(), lineage), mark.now());
    }
    if (!(frame instanceof Frame.Changes it)) {
      return frame;
    }
    GroupCursor groups = GroupCursor.parse(it.from());
    String from =
        SyncCursor.parse(it.from()).shortened(lineage).text()
            + (groups == null ? "" : groups.text());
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
