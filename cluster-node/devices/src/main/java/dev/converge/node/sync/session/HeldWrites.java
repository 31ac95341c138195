package dev.converge.node.sync.session;

import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.WriteItem;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The writes of a session that wait for other nodes. A device sends its queue in passes, so these
 * precede every other write that arrives, until one of them comes again. Thread-safe.
 */
public final class HeldWrites {
  private static final int MAX_ENTRIES = 50_000;
  private static final int ENTRY_BYTES = 200;

  /** What a write can change, and what its outcome depends on, as opaque names. */
  public record Footprint(Set<String> changes, Set<String> needs) {}

  private final Set<WriteName> names = new HashSet<>();
  private final Set<String> changed = new HashSet<>();
  private final Set<String> needed = new HashSet<>();
  private boolean isRepeat;

  /**
   * Forgets all writes if this upload starts a new pass, as each does unless the device skips held
   * writes.
   */
  public synchronized void uploading(List<WriteItem> items, boolean skipsHeld) {
    isRepeat =
        !names.isEmpty()
            && (!skipsHeld || items.stream().map(WriteItem::name).anyMatch(names::contains));
    if (isRepeat) {
      names.clear();
      changed.clear();
      needed.clear();
    }
  }

  public synchronized boolean isEmpty() {
    return names.isEmpty();
  }

  /** Returns whether writes are held, or were until the present upload. */
  public synchronized boolean isWaiting() {
    return isRepeat || !names.isEmpty();
  }

  /** Returns whether the device has to keep the order of further writes itself. */
  public synchronized boolean isFull() {
    return entries() >= MAX_ENTRIES;
  }

  public synchronized void add(WriteName name, Footprint write) {
    names.add(name);
    changed.addAll(write.changes());
    needed.addAll(write.needs());
  }

  /** Returns whether a write must not overtake the held ones. */
  public synchronized boolean blocks(Footprint write) {
    return !Collections.disjoint(changed, write.needs())
        || !Collections.disjoint(needed, write.changes());
  }

  synchronized long bytes() {
    return (long) entries() * ENTRY_BYTES;
  }

  private int entries() {
    return names.size() + changed.size() + needed.size();
  }
}
