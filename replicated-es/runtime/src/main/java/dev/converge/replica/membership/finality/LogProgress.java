package dev.converge.replica.membership.finality;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.replica.membership.frontier.Frontiers;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.frontier.OpenEvents;
import dev.converge.replica.membership.frontier.RelayedWatermarks;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Feeds the frontiers and floors with a member's rows and all watermarks. Runs on the loop. */
public final class LogProgress {
  private final MembershipContext context;
  private final Frontiers frontiers;
  private final Floors floors;
  private final MembershipRecords markRows;
  private final Listener listener;
  private final WatermarkPublisher watermarks;
  private final RelayedWatermarks relayed = new RelayedWatermarks();
  private final OpenEvents openEvents = new OpenEvents();
  private VersionVector applied;
  private HybridTimestamp latest = HybridTimestamp.ZERO;
  private HybridTimestamp wanted = HybridTimestamp.ZERO;
  private Promise ownWatermark;

  public LogProgress(
      MembershipContext context,
      Epochs epochs,
      LogSummary summary,
      Floors floors,
      Listener listener) {
    this.context = context;
    this.floors = floors;
    this.listener = listener;
    this.applied = context.log.held();
    this.ownWatermark = context.log.promise();
    this.frontiers = new Frontiers(epochs.membership(), summary, applied, ownWatermark);
    this.markRows = new MembershipRecords(context, summary, epochs, frontiers);
    this.watermarks = new WatermarkPublisher(context, this::refreshWatermark);
  }

  public void start() {
    // The journal may have events later than the newest watermark; one new watermark covers them.
    watermarks.stored(context.clock.now());
  }

  /** Starts or stops publishing watermarks. */
  public void setActive(boolean isActive) {
    watermarks.setActive(isActive);
  }

  /** Applies committed rows; returns whether a join or floor row is among them. */
  public boolean stored(List<LogRow> rows) {
    HybridTimestamp newest = HybridTimestamp.ZERO;
    HybridTimestamp oldest = null;
    boolean marked = false;
    for (LogRow row : rows) {
      applied = applied.with(row.origin(), row.lsn());
      if (row.entry() instanceof LogEntry.Event event) {
        HybridTimestamp time = MembershipRecords.timeOf(row, event);
        newest = newest.max(time);
        // A damaged row has no time.
        if (time.millis() > 0 && (oldest == null || time.compareTo(oldest) < 0)) {
          oldest = time;
        }
        floors.stored(row.origin(), row.lsn());
      } else {
        marked = true;
        markRows.take(row);
      }
    }
    frontiers.received(applied);
    relayed.stored(applied);
    if (oldest != null) {
      openEvents.stored(oldest, newest, listener.finalTime());
    }
    if (newest.compareTo(latest) > 0) {
      latest = newest;
      context.clock.observe(newest);
      watermarks.stored(newest);
    }
    return marked;
  }

  public void storeSummary() {
    markRows.store();
  }

  /** Applies a peer's log positions, and the watermarks that it relays. */
  public void reported(
      ReplicaId from, long epoch, VersionVector held, Map<ReplicaId, Promise> peerWatermarks) {
    frontiers.confirmed(from, epoch, held);
    peerWatermarks.forEach((replica, promise) -> {
      if (!replica.equals(context.self())) {
        relayed.add(replica, promise, applied);
        frontiers.addWatermark(replica, promise);
      }
    });
  }

  /** Returns the rows whose meaning is known here, {origin → LSN}; the journal may be ahead. */
  public VersionVector applied() {
    return applied;
  }

  public Frontiers frontiers() {
    return frontiers;
  }

  /** Returns the end of a member's log here, and the time of its watermark within that. */
  public Promise progressOf(ReplicaId member) {
    Promise watermark = relayed.relayable().get(member);
    return new Promise(
        applied.get(member), watermark == null ? HybridTimestamp.ZERO : watermark.time());
  }

  /** Returns the latest time that a stored event has, or that a caller waits for. */
  public HybridTimestamp needed() {
    return latest.max(wanted);
  }

  /**
   * Schedules a watermark of this time, also where the local clock is behind it.
   *
   * @param waiting the node that needs it at once, or null
   */
  public void watermarkWanted(HybridTimestamp time, @Nullable String waiting) {
    context.clock.observe(time);
    wanted = wanted.max(time);
    watermarks.wanted(time, waiting);
  }

  /** See {@link WatermarkPublisher#anticipate}. */
  public void anticipateWatermark() {
    watermarks.anticipate();
  }

  /** Applies the newest local watermark, whichever component stored it. */
  public void refreshWatermark() {
    Promise newest = context.log.promise();
    if (newest.time().compareTo(ownWatermark.time()) > 0) {
      ownWatermark = newest;
      frontiers.addWatermark(context.self(), newest);
      context.link.changed();
      listener.settle();
    }
  }

  public Map<ReplicaId, Promise> relayableWatermarks() {
    Map<ReplicaId, Promise> all = new TreeMap<>(relayed.relayable());
    all.put(context.self(), context.log.promise());
    return all;
  }

  public Map<ReplicaId, Promise> newestWatermarks() {
    return relayed.newest();
  }

  /** Returns the events that were stored since the start, and may not be final. */
  public OpenEvents openEvents() {
    return openEvents;
  }

  /** The side of the entities. */
  public interface Listener {
    /** Returns the final time that the entities know. */
    HybridTimestamp finalTime();

    /** Rechecks the waits for held or safe positions. */
    void settle();
  }
}
