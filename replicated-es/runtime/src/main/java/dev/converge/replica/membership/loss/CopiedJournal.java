package dev.converge.replica.membership.loss;

import org.jspecify.annotations.Nullable;

/**
 * The change that lets a replica continue on an exact copy of its journal. Otherwise it would take
 * the new server for a standby that may have lost commits, and wait for all of its peers.
 */
public final class CopiedJournal {
  /** The named value to change. */
  public static final String STATE = DiskCheck.STATE;

  private CopiedJournal() {}

  /** Returns whether the value says that the last process closed the journal. */
  public static boolean wasClosed(byte[] stored) {
    return DiskCheck.isClean(stored);
  }

  /** Returns the new value, given the timeline of the original's server. */
  public static byte[] state(byte[] stored, @Nullable String timeline) {
    return DiskCheck.forCopy(stored, timeline);
  }
}
