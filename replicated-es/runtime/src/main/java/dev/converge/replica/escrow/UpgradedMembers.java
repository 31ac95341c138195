package dev.converge.replica.escrow;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.entity.internal.types.WireException;
import dev.converge.escrow.Escrow;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.LinearizableOptions;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.wire.CborRecords;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The members that read an escrow's events of version 2. They are remembered, because a node may
 * start while it is isolated. Thread-safe.
 */
final class UpgradedMembers {
  private static final Logger LOG = Loggers.of(UpgradedMembers.class);
  private static final String STATE = "escrow-members";

  /** The replica names of those members. */
  record Stored(SortedSet<String> members) {}

  private final EntityRuntime runtime;

  // Guarded by this.
  private SortedSet<String> upgraded = new TreeSet<>();
  private boolean isStored = true;

  /** Reads what is remembered. Blocks on the database. */
  UpgradedMembers(EntityRuntime runtime) {
    this.runtime = runtime;
    try {
      runtime
          .parts()
          .log()
          .state(STATE)
          .ifPresent(bytes -> upgraded = CborRecords.read(bytes, Stored.class).members());
    } catch (WireException e) {
      LOG.warn("ignoring the stored value '{}'; the members are asked again", STATE, e);
    }
  }

  /** Takes in what the members have said, and returns one that is not known to be upgraded. */
  synchronized @Nullable String outdated() {
    ReplicaSet set = runtime.parts().replicas().set();
    if (set == null) {
      return null;
    }
    String outdated = null;
    for (ReplicaId member : set.members()) {
      String name = member.name();
      if (runtime.options().hasHeard(name)) {
        String type = runtime.options().builtIn(name, Escrow.TYPE.name());
        boolean isUpgraded = type == null || type.contains(LinearizableOptions.EVENT_VERSION);
        isStored &= !(isUpgraded ? upgraded.add(name) : upgraded.remove(name));
      }
      outdated = upgraded.contains(name) || name.equals(runtime.self().name()) ? outdated : name;
    }
    if (!isStored) {
      isStored = true;
      runtime
          .parts()
          .log()
          .putState(STATE, CborRecords.write(new Stored(upgraded)))
          .exceptionallyAsync(_ -> storeAgain(), runtime.executor());
    }
    return outdated;
  }

  private synchronized @Nullable Void storeAgain() {
    isStored = false;
    return null;
  }

  /** Returns whether all members are upgraded, or a reachable one is about to say if it is. */
  boolean mayBeComplete() {
    LinearizableOptions options = runtime.options();
    return (!options.areKnown(Escrow.TYPE.name())
            && !runtime.parts().peers().peers().stream().allMatch(options::hasHeard))
        || outdated() == null;
  }
}
