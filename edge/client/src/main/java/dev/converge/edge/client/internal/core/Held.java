package dev.converge.edge.client.internal.core;

import dev.converge.crdt.persistent.PersistentSet;
import dev.converge.edge.client.core.Queued;
import java.util.List;

/**
 * The writes that the gateway holds back until other nodes respond. Each sync sends them once, and
 * then passes them.
 *
 * @param all those that the gateway remembers
 * @param passed those that this sync has sent
 */
record Held(PersistentSet<Long> all, PersistentSet<Long> passed) {
  static final Held NONE = new Held(PersistentSet.empty(), PersistentSet.empty());

  Held with(long seq) {
    return new Held(all.add(seq), passed.add(seq));
  }

  Held inNextSync() {
    return new Held(all, PersistentSet.empty());
  }

  /** The gateway forgets all of them when one comes again. */
  Held sending(List<Queued> batch) {
    return batch.stream().anyMatch(write -> all.contains(write.seq())) ? NONE : this;
  }
}
