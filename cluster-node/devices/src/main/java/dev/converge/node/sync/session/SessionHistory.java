package dev.converge.node.sync.session;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.sync.partition.HistoryCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The events that a session's device has received, in this session and earlier ones. Thread-safe.
 */
public final class SessionHistory {
  private static final TimedPositions NONE = new TimedPositions(VersionVector.empty(), 0);

  private VersionVector known = VersionVector.empty();
  private List<TimedPositions> pending = List.of();
  private VersionVector checked = VersionVector.empty();

  /** What the device has seen of the writes that a suspended member will bring back. */
  private TimedPositions tail = NONE;

  /** Up to these positions, the device has no batch that the cluster could come to lack. */
  private VersionVector batchless = VersionVector.empty();

  private Frame.@Nullable Reset reset;

  /** Begins again with what a hello has named. */
  public synchronized void helloReceived(HistoryCheck check, VersionVector withoutBatches) {
    if (reset != null) {
      known = VersionVector.empty();
      reset = null;
    }
    tail = NONE;
    batchless = withoutBatches;
    checked(check);
  }

  public synchronized void checked(HistoryCheck check) {
    known = known.merge(check.known());
    checked = check.known();
    pending = check.pending();
    tail = tail.merge(check.tail());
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

  /** Returns what the device has seen elsewhere, and this node lacked at the last check. */
  public synchronized VersionVector awaited() {
    return TimedPositions.rowsOf(pending).merge(tail.rows());
  }

  /** Returns whether the device may show a batch among these rows, and notes that it will not. */
  public synchronized boolean dropBatches(VersionVector rows) {
    boolean mayHaveAny = !batchless.covers(rows);
    batchless = batchless.merge(rows);
    return mayHaveAny;
  }

  /**
   * Adds events that go to the device, and returns the text of its history.
   *
   * @param areBatchesStable whether every member has all batches up to these positions
   */
  public synchronized String give(
      VersionVector events, long now, Predicate<VersionVector> areBatchesStable) {
    known = known.merge(events);
    if (!batchless.covers(known) && areBatchesStable.test(known)) {
      batchless = batchless.merge(known);
    }
    // What is pending keeps its time, which is the only evidence against it. The number of
    // stamps is limited, so the tail shares one.
    List<TimedPositions> elsewhere = new ArrayList<>(pending.isEmpty() ? List.of(NONE) : pending);
    elsewhere.set(0, elsewhere.get(0).merge(tail));
    return TimedPositions.text(new TimedPositions(known, now), elsewhere, batchless);
  }

  /** Sets the response to every frame until the next hello, as any one response may be lost. */
  public synchronized void reset(Frame.Reset frame) {
    reset = reset == null ? frame : reset;
  }

  public synchronized Frame.@Nullable Reset reset() {
    return reset;
  }
}
