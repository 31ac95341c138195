package dev.converge.replica.membership.finality;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.MembershipInput;
import dev.converge.engine.internal.membership.MembershipMessage;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.frontier.Frontiers;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import org.slf4j.Logger;

/** The interpretation of log rows' contents for a member of the set. */
public final class MembershipRecords {
  /** The name of the stored summary of joins and floors. */
  public static final String MARKS = "marks";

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
        _ -> {},
        error ->
            LOG.debug(
                "cannot store the join and floor records; they are read again at the next"
                    + " start: {}",
                error.toString()));
  }
}
