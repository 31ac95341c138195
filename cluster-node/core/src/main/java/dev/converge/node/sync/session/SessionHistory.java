package dev.converge.node.sync.session;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.sync.partition.HistoryCheck;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The events that a session's device has received, in this session and earlier ones. Thread-safe.
 */
public final class SessionHistory {
  private VersionVector known = VersionVector.empty();
  private List<TimedPositions> pending = List.of();
  private VersionVector checked = VersionVector.empty();
  private Frame.@Nullable Reset reset;

  /** Begins again with what a hello has named. */
  public synchronized void helloReceived(HistoryCheck check) {
    if (reset != null) {
      known = VersionVector.empty();
      reset = null;
    }
    checked(check);
  }

  public synchronized void checked(HistoryCheck check) {
    known = known.merge(check.known());
    checked = check.known();
    pending = check.pending();
  }

  /** Returns the events that the device had at the last check, possibly from other nodes. */
  public synchronized VersionVector lastChecked() {
    return pending.isEmpty() ? checked : checked.merge(TimedPositions.rowsOf(pending));
  }

  public synchronized VersionVector known() {
    return known;
  }

  /** Returns what the device has seen elsewhere, and this node cannot judge yet. */
  public synchronized List<TimedPositions> pending() {
    return pending;
  }

  /** Adds events that go to the device, and returns the text of its history. */
  public synchronized String give(VersionVector events, long now) {
    known = known.merge(events);
    // What is pending keeps its time, which is the only evidence against it.
    return TimedPositions.text(new TimedPositions(known, now), pending);
  }

  /** Sets the response to every frame until the next hello, as any one response may be lost. */
  public synchronized void reset(Frame.Reset frame) {
    reset = reset == null ? frame : reset;
  }

  public synchronized Frame.@Nullable Reset reset() {
    return reset;
  }
}
