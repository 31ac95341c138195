package dev.converge.pekko.entity;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.entity.HookLedger.Report;
import dev.converge.pekko.journal.ReplicaLog;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The stored progress of hooks, in named values of the journal; see docs/storage-formats.md. Reads
 * block on the database.
 */
public final class HookMarks {
  private static final String OWN_MARK = "final-hooks";
  private static final String LEDGER = "final-hooks-of-others";

  private HookMarks() {}

  /** Reads {origin → LSN} up to which no event waits, from a node that may be running. */
  public static VersionVector of(ReplicaLog log) {
    HookLedger ledger = ledger(log);
    Map<ReplicaId, Long> done = new TreeMap<>();
    for (ReplicaId origin : log.held().entries().keySet()) {
      done.put(origin, ledger.progress(origin).doneUpTo());
    }
    done.values().removeIf(lsn -> lsn < 1);
    return VersionVector.of(done);
  }

  /** Reads the exact progress, with the failing entities; empty if at most marks are stored. */
  public static Optional<byte[]> exact(ReplicaLog log) {
    Report stored = report(log);
    return stored == null || stored.starts() == null
        ? Optional.empty()
        : Optional.of(PeerForms.write(ledger(log).complete()));
  }

  /** Returns the named values to store in a new journal, given what {@link #of} returned. */
  public static Map<String, byte[]> states(VersionVector done) {
    Map<String, Long> marks = new TreeMap<>();
    done.forEach((origin, lsn) -> marks.put(origin.toString(), lsn));
    return states(PeerForms.write(new Report(marks, null, null)));
  }

  /** Returns the named values to store in a new journal, given what {@link #exact} returned. */
  public static Map<String, byte[]> states(byte[] exact) {
    return Map.of(LEDGER, exact);
  }

  /**
   * Returns {old name → new name} of the values that move when a successor takes over a journal.
   */
  public static Map<String, String> renamedAfter(ReplicaId former) {
    return Map.of(OWN_MARK, OWN_MARK + "/" + former);
  }

  /** Reads all that is stored. */
  static HookLedger ledger(ReplicaLog log) {
    HookLedger ledger = new HookLedger(report(log));
    // The own log is not among those held before its first row.
    read(log, log.self(), ledger);
    log.held().forEach((origin, end) -> read(log, origin, ledger));
    return ledger;
  }

  private static void read(ReplicaLog log, ReplicaId origin, HookLedger into) {
    log.state(progressName(origin))
        .ifPresent(bytes -> into.put(origin, PeerForms.read(bytes, HookProgress.class)));
    log.state(markName(log, origin))
        .filter(bytes -> bytes.length == Long.BYTES)
        .ifPresent(bytes -> into.put(origin, ByteBuffer.wrap(bytes).getLong()));
  }

  static @Nullable Report report(ReplicaLog log) {
    return log.state(LEDGER).map(PeerForms::hookReport).orElse(null);
  }

  /** Returns whether hooks ran on this data under a release that did not store their starts. */
  static boolean hasOnlyMarks(ReplicaLog log) {
    Report report = report(log);
    return (report == null || report.starts() == null)
        && (log.state(OWN_MARK).isPresent() || (report != null && !report.done().isEmpty()));
  }

  static CompletionStage<Void> save(ReplicaLog log, Report report) {
    return log.putState(LEDGER, PeerForms.write(report));
  }

  /** Stores a log's progress, and the mark from which 5a07fdc5 would resume after a rollback. */
  static CompletionStage<Void> save(ReplicaLog log, ReplicaId origin, HookProgress progress) {
    byte[] mark = ByteBuffer.allocate(Long.BYTES).putLong(progress.doneUpTo()).array();
    return log.putState(progressName(origin), PeerForms.write(progress))
        .thenCombine(log.putState(markName(log, origin), mark), (first, second) -> null);
  }

  private static String markName(ReplicaLog log, ReplicaId origin) {
    return origin.equals(log.self()) ? OWN_MARK : OWN_MARK + "/" + origin;
  }

  private static String progressName(ReplicaId origin) {
    return "final-hooks-progress/" + origin;
  }
}
