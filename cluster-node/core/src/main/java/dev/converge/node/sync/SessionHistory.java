package dev.converge.node.sync;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events that a session's device has been given, here and before. Thread-safe. */
final class SessionHistory {
  private VersionVector known = VersionVector.empty();
  private List<Stamp> pending = List.of();
  private Frame.@Nullable Reset reset;

  /** Begins again with what a hello has named. */
  synchronized void greeted(HistoryCheck check) {
    if (reset != null) {
      known = VersionVector.empty();
      reset = null;
    }
    checked(check);
  }

  synchronized void checked(HistoryCheck check) {
    known = known.merge(check.known());
    pending = check.pending();
  }

  synchronized VersionVector known() {
    return known;
  }

  /** Returns what the device has seen elsewhere, and this node cannot judge yet. */
  synchronized List<Stamp> pending() {
    return pending;
  }

  /** Adds events that go to the device, and returns the text of its history. */
  synchronized String give(VersionVector events, long now) {
    known = known.merge(events);
    // What is pending keeps its time, which is the only evidence against it.
    return Stamp.text(new Stamp(known, now), pending);
  }

  /** Sets the answer to every frame until the next hello, as any one answer may be lost. */
  synchronized void reset(Frame.Reset frame) {
    reset = reset == null ? frame : reset;
  }

  synchronized Frame.@Nullable Reset reset() {
    return reset;
  }
}
