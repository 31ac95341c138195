package dev.converge.replica.entity;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.HashMap;
import java.util.Map;

/**
 * The progress of a scan of the logs that sees most rows as they are committed, and reads the
 * others from the journal. It remembers the latest run of seen rows, so that closing a gap before
 * that run takes no longer however fast new rows arrive. Not thread-safe.
 */
final class ScanPosition {
  /** The rows after {@code after}, up to {@code last}. */
  private static final class Run {
    long after;
    long last;
  }

  private final Map<ReplicaId, Run> runs = new HashMap<>();
  private VersionVector read;

  ScanPosition(VersionVector start) {
    this.read = start;
  }

  /** Records a row that was handled when it was committed. */
  void seen(ReplicaId origin, long lsn) {
    Run run = runs.computeIfAbsent(origin, _ -> new Run());
    if (lsn > run.last + 1) {
      read = upTo();
      run.after = lsn - 1;
    }
    run.last = Math.max(run.last, lsn);
  }

  /** Records that all rows up to these positions are handled. */
  void passed(VersionVector positions) {
    read = read.merge(positions);
  }

  /** Returns the positions up to which no row is missing. */
  VersionVector upTo() {
    VersionVector all = read;
    for (Map.Entry<ReplicaId, Run> one : runs.entrySet()) {
      long last = read.get(one.getKey());
      if (last >= one.getValue().after && last < one.getValue().last) {
        all = all.with(one.getKey(), one.getValue().last);
      }
    }
    return all;
  }

  /** Returns the last row of a log, up to {@code end}, that must be read from the journal. */
  long gapEnd(ReplicaId origin, long end) {
    Run run = runs.get(origin);
    return run != null && run.after > read.get(origin) ? Math.min(end, run.after) : end;
  }
}
