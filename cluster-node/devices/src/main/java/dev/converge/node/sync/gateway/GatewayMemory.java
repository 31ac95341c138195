package dev.converge.node.sync.gateway;

import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.memory.MemoryBudget.Share;

/** The gateway's parts of the node's memory budget, in bytes of heap. */
public record GatewayMemory(MemoryBudget budget) {
  long sessions() {
    return budget.bytes(Share.SESSIONS) / 8 * 5;
  }

  /** Returns the part for what operators see of sessions that have ended. */
  long endedSessions() {
    return budget.bytes(Share.SESSIONS) / 8;
  }

  /** Returns the part for large commands that arrive in pieces. */
  long parts() {
    return budget.bytes(Share.SESSIONS) / 4;
  }

  /** Returns the part for batches that are queued or running; the rest of the share is HTTP's. */
  long writes() {
    return budget.bytes(Share.QUEUES) / 3;
  }

  /** Returns the part for the states of room members. */
  long presence() {
    return budget.bytes(Share.SESSIONS) / 4;
  }

  long latestStates() {
    return budget.bytes(MemoryBudget.Cache.LATEST_STATES);
  }

  long patchBases() {
    return budget.bytes(MemoryBudget.Cache.PATCH_BASES);
  }

  public long recentChanges() {
    return budget.bytes(MemoryBudget.Cache.RECENT_CHANGES);
  }
}
