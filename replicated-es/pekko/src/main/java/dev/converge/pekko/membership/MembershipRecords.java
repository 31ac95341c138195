package dev.converge.pekko.membership;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.membership.JoinRecord;
import dev.converge.engine.membership.MembershipInput;
import dev.converge.engine.membership.MembershipMessage;
import dev.converge.pekko.logging.Loggers;
import dev.converge.pekko.membership.frontier.Frontiers;
import dev.converge.pekko.membership.frontier.LogSummary;
import dev.converge.pekko.types.EventRecord;
import dev.converge.pekko.types.WireException;
import dev.converge.pekko.wire.EventRecordCodec;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import java.util.List;
import org.slf4j.Logger;

/** The interpretation of log rows' contents for a member of the set. */
final class MembershipRecords {
  /** The name of the stored summary of joins and floors. */
  static final String MARKS = "marks";

  private static final Logger LOG = Loggers.of(MembershipRecords.class);

  private final MembershipContext context;
  private final LogSummary summary;
  private final Epochs epochs;
  private final Frontiers frontiers;

  MembershipRecords(
      MembershipContext context, LogSummary summary, Epochs epochs, Frontiers frontiers) {
    this.context = context;
    this.summary = summary;
    this.epochs = epochs;
    this.frontiers = frontiers;
  }

  /** Returns an event's creation time; zero if its row is damaged. */
  static HybridTimestamp timeOf(LogRow row, LogEntry.Event event) {
    try {
      EventRecord known = event.known();
      return known == null ? EventRecordCodec.timeOf(event.encoded()) : known.time();
    } catch (WireException e) {
      LOG.error(
          "row {} of {} ({}) is damaged: {}", row.lsn(), row.origin(), event.key(), e.getMessage());
      return HybridTimestamp.ZERO;
    }
  }

  /** Handles a join or floor row. */
  void take(LogRow row) {
    try {
      JoinRecord join = summary.take(row);
      if (join != null) {
        context.clock.observe(join.time());
        epochs.offer(
            new MembershipInput.Came(
                row.origin(), new MembershipMessage.Decided(List.of(join.change()))));
        if (join.equals(summary.reopeningOf(join.joiner()))) {
          frontiers.reopened(join);
        } else {
          frontiers.joined(join);
        }
      } else if (row.entry() instanceof LogEntry.Floor floor) {
        frontiers.floor(row.origin(), summary.lineage().expand(floor.seen()));
      }
    } catch (WireException e) {
      LOG.error("row {} of {} is damaged: {}", row.lsn(), row.origin(), e.getMessage());
    }
  }

  /** Stores the summary of the handled rows. */
  void store() {
    context.then(
        context.log.putState(MARKS, summary.encode(context.log.lineage())),
        stored -> {},
        error ->
            LOG.debug(
                "cannot store the join and floor records; they are read again at the next"
                    + " start: {}",
                error.toString()));
  }
}
