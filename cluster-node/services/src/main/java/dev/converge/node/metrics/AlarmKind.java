package dev.converge.node.metrics;

import java.util.Locale;

/** The kinds of alarms, besides those that other modules define; see {@link Alarms#kinds}. */
public enum AlarmKind {
  DISK_LOW,
  STORE_LARGE,
  STORE_PEER_IGNORED,
  MEMBER_SUSPENDED,
  JOURNAL_GROWING,
  LOST_COMMITS,
  PARTITION_UNAVAILABLE,
  WORKER_UNREACHABLE,
  LAYOUT_MISMATCH,
  DUPLICATE_PEER,
  LINK_NARROW,
  DAMAGED,
  SET_ASIDE,
  OVERSOLD,
  DIFFERING,
  TOO_LATE,
  INCOMPATIBLE,
  LINEARIZABLE_MISMATCH,
  PARKED,
  HOOK,
  TIMER,
  TIMERS_PAUSED,
  PROJECTION;

  /** Returns the {@code kind} in the status and the metric. */
  public String code() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
