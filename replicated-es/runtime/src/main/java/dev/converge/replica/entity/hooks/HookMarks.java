package dev.converge.replica.entity.hooks;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.entity.hooks.HookLedger.Report;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.wire.CborRecords;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The stored progress of hooks, in named values of the journal; see replicated-es/FORMATS.md. Reads
 * block on the database.
 */
public final class HookMarks {
  private static final String OWN_MARK = "final-hooks";
  private static final String LEDGER = "final-hooks-of-others";

  private static final String NAMED_GROUPS = "reactions";

  /** The stored list of the groups of reactions, each by its {@link HookGroup#id}. */
  record NamedGroups(int version, List<String> lanes) {
    static final int VERSION = 1;
  }

  /**
   * The progress in a backup: the report of the unnamed hooks, which is all that earlier releases
   * read, with that of each named group.
   */
  record Backup(
      Map<String, Long> done,
      @Nullable Map<String, String> starts,
      @Nullable Map<String, HookProgress> logs,
      @Nullable Map<String, Report> reactions) {}

  private HookMarks() {}

  /** Reads {origin → LSN} up to which no event waits, from a node that may be running. */
  public static VersionVector of(ReplicaLog log) {
    HookLedger ledger = ledger(log, HookGroup.UNNAMED);
    Map<ReplicaId, Long> done = new TreeMap<>();
    for (ReplicaId origin : log.held().entries().keySet()) {
      done.put(origin, ledger.progress(origin).doneUpTo());
    }
    done.values().removeIf(lsn -> lsn < 1);
    return VersionVector.of(done);
  }

  /** Reads the exact progress, with the failing entities; empty if at most marks are stored. */
  public static Optional<byte[]> exact(ReplicaLog log) {
    Map<String, Report> reactions = new TreeMap<>();
    namedGroups(log).forEach(group -> reactions.put(group.id(), ledger(log, group).complete()));
    Report stored = report(log, HookGroup.UNNAMED);
    if (reactions.isEmpty() && (stored == null || stored.starts() == null)) {
      return Optional.empty();
    }
    Report hooks = ledger(log, HookGroup.UNNAMED).complete();
    Backup all = new Backup(hooks.done(), hooks.starts(), hooks.logs(), reactions);
    return Optional.of(reactions.isEmpty() ? CborRecords.write(hooks) : CborRecords.write(all));
  }

  /** Returns the named values to store in a new journal, given what {@link #of} returned. */
  public static Map<String, byte[]> states(VersionVector done) {
    Map<String, Long> marks = new TreeMap<>();
    done.forEach((origin, lsn) -> marks.put(origin.toString(), lsn));
    return states(CborRecords.write(new Report(marks, null, null, null)));
  }

  /** Returns the named values to store in a new journal, given what {@link #exact} returned. */
  public static Map<String, byte[]> states(byte[] exact) {
    Backup all = CborRecords.readPartial(exact, Backup.class);
    Map<String, Report> reactions = all.reactions();
    if (reactions == null) {
      return Map.of(LEDGER, exact);
    }
    Map<String, byte[]> states = new TreeMap<>();
    states.put(LEDGER, CborRecords.write(new Report(all.done(), all.starts(), all.logs(), null)));
    states.put(NAMED_GROUPS, encode(List.copyOf(reactions.keySet())));
    reactions.forEach(
        (id, report) -> states.put(ledgerName(HookGroup.parse(id)), CborRecords.write(report)));
    return states;
  }

  /**
   * Returns {old name → new name} of the values that move when a successor takes over a journal.
   */
  public static Map<String, String> renamedAfter(ReplicaId former) {
    return Map.of(OWN_MARK, OWN_MARK + "/" + former);
  }

  /**
   * Reads the groups of the reactions that have stored progress.
   *
   * @throws WireException if the list is damaged or has a newer format version
   */
  static List<HookGroup> namedGroups(ReplicaLog log) {
    Optional<byte[]> bytes = log.state(NAMED_GROUPS);
    if (bytes.isEmpty()) {
      return List.of();
    }
    NamedGroups stored = CborRecords.read(bytes.get(), NamedGroups.class);
    if (stored.version() != NamedGroups.VERSION) {
      throw new WireException(
          "the progress of reactions has format version "
              + stored.version()
              + "; upgrade this node",
          null);
    }
    return stored.lanes().stream().map(HookGroup::parse).toList();
  }

  static CompletionStage<Void> saveNamedGroups(ReplicaLog log, Collection<HookGroup> groups) {
    return log.putState(NAMED_GROUPS, encode(groups.stream().map(HookGroup::id).toList()));
  }

  private static byte[] encode(List<String> groups) {
    return CborRecords.write(new NamedGroups(NamedGroups.VERSION, groups));
  }

  /** Reads all that is stored for a group. */
  static HookLedger ledger(ReplicaLog log, HookGroup group) {
    HookLedger ledger = new HookLedger(report(log, group));
    // The own log is not among those held before its first row.
    read(log, group, log.self(), ledger);
    log.held().forEach((origin, _) -> read(log, group, origin, ledger));
    return ledger;
  }

  private static void read(ReplicaLog log, HookGroup group, ReplicaId origin, HookLedger into) {
    log.state(progressName(group, origin))
        .ifPresent(bytes -> into.put(origin, CborRecords.read(bytes, HookProgress.class)));
    if (!group.isNamed()) {
      log.state(markName(log, origin))
          .filter(bytes -> bytes.length == Long.BYTES)
          .ifPresent(bytes -> into.put(origin, ByteBuffer.wrap(bytes).getLong()));
    }
  }

  static @Nullable Report report(ReplicaLog log, HookGroup group) {
    return log.state(ledgerName(group))
        .map(bytes -> CborRecords.readPartial(bytes, HookLedger.Report.class))
        .orElse(null);
  }

  /** Returns whether hooks ran on this data under a release that did not store their starts. */
  static boolean hasOnlyMarks(ReplicaLog log) {
    Report report = report(log, HookGroup.UNNAMED);
    return (report == null || report.starts() == null)
        && (log.state(OWN_MARK).isPresent() || (report != null && !report.done().isEmpty()));
  }

  static CompletionStage<Void> save(ReplicaLog log, HookGroup group, Report report) {
    return log.putState(ledgerName(group), CborRecords.write(report));
  }

  static CompletionStage<Void> save(
      ReplicaLog log, HookGroup group, ReplicaId origin, HookProgress progress) {
    return log.putState(progressName(group, origin), CborRecords.write(progress));
  }

  private static String markName(ReplicaLog log, ReplicaId origin) {
    return origin.equals(log.self()) ? OWN_MARK : OWN_MARK + "/" + origin;
  }

  private static String ledgerName(HookGroup group) {
    return group.isNamed() ? NAMED_GROUPS + "/" + group.id() : LEDGER;
  }

  private static String progressName(HookGroup group, ReplicaId origin) {
    return (group.isNamed() ? ledgerName(group) : "final-hooks-progress") + "/" + origin;
  }
}
