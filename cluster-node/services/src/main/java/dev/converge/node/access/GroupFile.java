package dev.converge.node.access;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.derived.DerivedFile;
import dev.converge.node.derived.DerivedTables;
import dev.converge.node.derived.Renewal;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.journal.JournalGroup;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The SQLite file with one partition's (group, entity) and (user, group, source) entries, and the
 * {@link Links} from which the former are derived, and their {@link SortKeys}.
 *
 * <p>An entry carries the number of the <em>step</em> in which its entity last changed, and each
 * step the log positions that it reached. A cursor from any node thus maps to the last step that it
 * covers. An entry whose entity has left the group stays for a while, with the time of that. Steps
 * that only mark entries are {@linkplain #defer deferred} until the next transaction.
 *
 * <p>Any thread may call {@link #read}; the other methods are for one thread at a time. All but the
 * getters block.
 */
final class GroupFile implements AutoCloseable {
  private static final int FORMAT = 3;

  /** The version of a file with the sort keys of indexes. */
  private static final int FORMAT_WITH_KEYS = 4;

  /** The value of {@link #buildAfter} once all entities are indexed; no key looks like it. */
  static final String BUILT = "*";

  /** The number of recent steps that are all kept; older ones are progressively thinned out. */
  private static final long DENSE_STEPS = 10_000;

  private static final List<String> TABLES =
      List.of(
          "CREATE TABLE IF NOT EXISTS progress (format INTEGER PRIMARY KEY, owner TEXT NOT NULL,"
              + " up_to TEXT NOT NULL, seen TEXT NOT NULL, build_after TEXT NOT NULL,"
              + " is_marked INTEGER NOT NULL, granted_at TEXT NOT NULL)",
          "CREATE TABLE IF NOT EXISTS step (number INTEGER PRIMARY KEY, up_to TEXT NOT NULL)",
          "CREATE TABLE IF NOT EXISTS entry (grp TEXT NOT NULL, entity TEXT NOT NULL,"
              + " step INTEGER NOT NULL, left_at INTEGER NOT NULL, PRIMARY KEY (grp, entity))"
              + " WITHOUT ROWID",
          "CREATE INDEX IF NOT EXISTS entry_by_entity ON entry (entity, left_at)",
          "CREATE INDEX IF NOT EXISTS entry_by_step ON entry (grp, step)",
          "CREATE INDEX IF NOT EXISTS entry_left ON entry (left_at) WHERE left_at > 0",
          "CREATE TABLE IF NOT EXISTS granted (user_id TEXT NOT NULL, grp TEXT NOT NULL,"
              + " source TEXT NOT NULL, PRIMARY KEY (user_id, grp, source)) WITHOUT ROWID",
          "CREATE INDEX IF NOT EXISTS granted_by_source ON granted (source)",
          "CREATE INDEX IF NOT EXISTS granted_by_group ON granted (grp)",
          "CREATE TABLE IF NOT EXISTS link (entity TEXT PRIMARY KEY, status TEXT NOT NULL,"
              + " readers TEXT, parent TEXT) WITHOUT ROWID",
          "CREATE INDEX IF NOT EXISTS link_by_parent ON link (parent, entity)",
          "CREATE INDEX IF NOT EXISTS link_deleted ON link (entity) WHERE status = 'DELETED'",
          "CREATE TABLE IF NOT EXISTS cycle (entity TEXT PRIMARY KEY) WITHOUT ROWID",
          "CREATE TABLE IF NOT EXISTS hidden (source TEXT PRIMARY KEY) WITHOUT ROWID",
          "CREATE TABLE IF NOT EXISTS rewrite (number INTEGER PRIMARY KEY, parent TEXT NOT NULL,"
              + " after TEXT NOT NULL, depth INTEGER NOT NULL, step INTEGER NOT NULL)",
          "CREATE TABLE IF NOT EXISTS rewritten (grp TEXT NOT NULL, number INTEGER NOT NULL,"
              + " PRIMARY KEY (grp, number)) WITHOUT ROWID",
          "CREATE INDEX IF NOT EXISTS rewritten_by_number ON rewritten (number)",
          "CREATE TABLE IF NOT EXISTS unscrubbed (number INTEGER PRIMARY KEY AUTOINCREMENT)",
          "CREATE TABLE IF NOT EXISTS unreadable (entity TEXT PRIMARY KEY) WITHOUT ROWID");

  /** The changes of one transaction. */
  interface Change {
    void apply(GroupWrites writes) throws SQLException;
  }

  /** The queries of one snapshot. */
  interface Query<T> {
    T run(GroupReads reads) throws SQLException;

    /** Returns the groups whose entries must be complete. */
    default Set<String> groups() {
      return Set.of();
    }
  }

  /**
   * What the file includes.
   *
   * @param isMarked whether entries carry the number of the step after {@code step}
   * @param grantedAt positions that cover every event that has changed a grant
   */
  private record Progress(
      VersionVector upTo,
      String buildAfter,
      long step,
      boolean isMarked,
      VersionVector grantedAt) {}

  private final DerivedTables tables;
  private final Renewal renewal;
  private final String rules;
  private final Supplier<VersionVector> held;
  private final VersionVector heldAtOpening;

  private final int format;

  /** The last request for a scrub that is met, but still stored; 0 if there is none. */
  private final AtomicLong scrubbed = new AtomicLong();

  private volatile DeferredMarks deferred = new DeferredMarks();
  private Progress progress;
  private VersionVector heldAtReplay = VersionVector.empty();
  private GroupStep marked = new GroupStep(true);
  private BiConsumer<GroupStep, VersionVector> onStep = (_, _) -> {};

  /**
   * Opens or creates the file.
   *
   * @param rules the hash of the access rules
   * @param indexes the ids of the indexes whose keys it holds
   * @param held returns the journal's present log positions
   * @throws SQLException also if the file is of another journal or other rules; delete it then
   */
  GroupFile(
      Path directory,
      Renewal renewal,
      String rules,
      Set<String> indexes,
      Supplier<VersionVector> held,
      JournalGroup group)
      throws SQLException {
    this.renewal = renewal;
    this.rules = rules;
    this.held = held;
    this.heldAtOpening = held.get();
    this.format = indexes.isEmpty() ? FORMAT : FORMAT_WITH_KEYS;
    this.progress = new Progress(heldAtOpening, "", 0, false, VersionVector.empty());
    this.tables =
        new DerivedTables(
            in(directory),
            Stream.concat(TABLES.stream(), SortKeys.TABLES.stream()).toList(),
            group);
    try {
      tables.write(connection -> {
        try (StatementCache sql = new StatementCache(connection)) {
          resume(sql);
          sql.update("DELETE FROM progress"); // its key is the format, which may change
          GroupWrites writes = new GroupWrites(sql, 0, new GroupChanges(), marked);
          if (writes.sortKeys().define(indexes, progress.buildAfter().isEmpty())) {
            writes.requireScrub(); // later erasures would not find these keys
          }
          return save(sql, progress);
        }
      });
      scrubIfRequired();
    } catch (SQLException | RuntimeException e) {
      tables.close();
      throw e;
    }
  }

  static DerivedFile in(Path directory) {
    return new DerivedFile(directory, "groups");
  }

  static VersionVector positions(String token) {
    return SessionToken.parse(token).positions();
  }

  private void resume(StatementCache sql) throws SQLException {
    long step = sql.number("SELECT max(number) FROM step");
    sql.query(
        "SELECT * FROM progress",
        row -> {
          if (row.getInt("format") != FORMAT && row.getInt("format") != FORMAT_WITH_KEYS) {
            throw new SQLException("it has format version " + row.getInt("format"));
          }
          String[] owner = row.getString("owner").split(" ", 2);
          if (owner.length < 2 || !rules.equals(owner[1]) || !renewal.accepts(owner[0])) {
            throw new SQLException("it belongs to other access rules or another incarnation");
          }
          if (!held.get().covers(renewal.cut(positions(row.getString("seen"))))) {
            throw new SQLException("it includes events that the journal has lost");
          }
          progress =
              new Progress(
                  renewal.cut(positions(row.getString("up_to"))),
                  row.getString("build_after"),
                  step,
                  row.getInt("is_marked") != 0,
                  renewal.cut(positions(row.getString("granted_at"))));
          return false;
        });
    if (renewal.isDue()) {
      cutSteps(sql);
    }
  }

  /** Keeps each step covering the one before. Only the newest ones can name removed rows. */
  private void cutSteps(StatementCache sql) throws SQLException {
    Map<Long, VersionVector> steps = new HashMap<>();
    sql.query(
        "SELECT number, up_to FROM step ORDER BY number DESC",
        row -> {
          VersionVector upTo = positions(row.getString(2));
          VersionVector kept = renewal.cut(upTo);
          if (!kept.equals(upTo)) {
            steps.put(row.getLong(1), kept);
          }
          return !kept.equals(upTo);
        });
    for (Map.Entry<Long, VersionVector> step : steps.entrySet()) {
      sql.update(
          "UPDATE step SET up_to = ? WHERE number = ?",
          SessionToken.of(step.getValue()).text(),
          step.getKey());
    }
  }

  /** Stores the progress. States may be newer than {@link #upTo}, but not newer than "seen". */
  private Progress save(StatementCache sql, Progress next) throws SQLException {
    long met = scrubbed.getAndSet(0);
    if (met > 0) {
      sql.update("DELETE FROM unscrubbed WHERE number <= ?", met);
    }
    sql.update(
        "REPLACE INTO progress VALUES (?, ?, ?, ?, ?, ?, ?)",
        format,
        renewal.owner() + ' ' + rules,
        SessionToken.of(next.upTo()).text(),
        SessionToken.of(held.get()).text(),
        next.buildAfter(),
        next.isMarked() ? 1 : 0,
        SessionToken.of(next.grantedAt()).text());
    return next;
  }

  Renewal renewal() {
    return renewal;
  }

  /** Returns the log positions up to which every row is reflected in the entries. */
  VersionVector upTo() {
    return progress.upTo();
  }

  /**
   * Returns the last key that the build has indexed; empty at first, and {@link #BUILT} at last.
   */
  String buildAfter() {
    return progress.buildAfter();
  }

  /** Applies changes and stores the progress that they make, in one transaction. */
  GroupChanges write(VersionVector reached, String buildAfter, Change change) throws SQLException {
    Progress before = progress;
    GroupChanges changes = new GroupChanges();
    progress =
        tables.write(connection -> {
          try (StatementCache sql = new StatementCache(connection)) {
            deferred.store(sql);
            change.apply(new GroupWrites(sql, before.step() + 1, changes, marked));
            VersionVector upTo = before.upTo().merge(reached);
            boolean isMarked = before.isMarked() || !changes.groups().isEmpty();
            // Cursors that exist already must not cover a new step.
            boolean endsStep =
                isMarked
                    && buildAfter.equals(BUILT)
                    && (before.step() == 0 || !upTo.equals(before.upTo()));
            long step = before.step() + (endsStep ? 1 : 0);
            if (endsStep) {
              String end = SessionToken.of(endOfStep(before, upTo)).text();
              sql.update("INSERT INTO step VALUES (?, ?)", step, end);
            }
            VersionVector grantedAt = changes.users().isEmpty() ? before.grantedAt() : held.get();
            return save(
                sql, new Progress(upTo, buildAfter, step, isMarked && !endsStep, grantedAt));
          }
        });
    deferred = new DeferredMarks();
    report(before, changes.groups());
    return changes;
  }

  /**
   * Works like a {@link #write} that only marks entities as changed, but keeps the step in memory.
   * The stored progress stays behind with it, so the logs repeat the step after a crash.
   *
   * @param unchanged returns the present groups of the entities; empty if marks are not enough
   * @return empty if it has done nothing, and the caller has to write
   */
  Optional<GroupChanges> defer(
      VersionVector reached, Query<Optional<Map<String, Set<String>>>> unchanged)
      throws SQLException {
    Progress before = progress;
    if (before.step() == 0 || before.isMarked() || before.upTo().covers(reached)) {
      return Optional.empty(); // the steps of a build or a repair span transactions
    }
    Map<String, Set<String>> changed = read(unchanged).orElse(null);
    if (changed == null || !deferred.hasRoom(changed)) {
      return Optional.empty();
    }
    GroupChanges changes = new GroupChanges();
    changed.values().forEach(changes.groups()::addAll);
    changed.forEach(marked::changed);
    VersionVector upTo = before.upTo().merge(reached);
    long step = before.step();
    if (!changes.groups().isEmpty()) {
      step++;
      deferred.add(step, endOfStep(before, upTo), changed);
    }
    progress = new Progress(upTo, before.buildAfter(), step, false, before.grantedAt());
    report(before, changes.groups());
    return Optional.of(changes);
  }

  /**
   * Returns the positions that a cursor needs to cover a new step. Cursors from before a crash
   * cover the repeated rows, but maybe not the states that were read for them, and the later row
   * would not mark a departure or the descendants again. Each step must also cover the one before.
   */
  private VersionVector endOfStep(Progress before, VersionVector upTo) {
    if (!before.upTo().covers(heldAtOpening)) {
      heldAtReplay = held.get();
    }
    return upTo.merge(heldAtReplay);
  }

  /** Sets the receiver of each advance of {@link #upTo}, and tells it the present position. */
  void onStep(BiConsumer<GroupStep, VersionVector> receiver) {
    onStep = receiver;
    marked = new GroupStep(!progress.isMarked());
    receiver.accept(new GroupStep(false), progress.upTo());
  }

  /** Marks without new rows wait for the next row, since existing cursors would cover them. */
  private void report(Progress before, Set<String> groups) {
    if (progress.step() != before.step() || !progress.upTo().equals(before.upTo())) {
      GroupStep ended = marked;
      marked = new GroupStep(!progress.isMarked());
      onStep.accept(ended, progress.upTo());
    } else if (!groups.isEmpty()) {
      GroupStep rewritten = new GroupStep(true);
      rewritten.regrouped(groups);
      onStep.accept(rewritten, progress.upTo());
    }
  }

  /** Advances over rows that change no entry. That is stored with the next write. */
  void skipTo(VersionVector reached) throws SQLException {
    Progress before = progress;
    if (before.isMarked() && !before.upTo().covers(reached)) {
      write(reached, before.buildAfter(), _ -> {});
      return;
    }
    progress =
        new Progress(
            before.upTo().merge(reached),
            before.buildAfter(),
            before.step(),
            before.isMarked(),
            before.grantedAt());
    report(before, Set.of());
  }

  void saveProgress() throws SQLException {
    write(progress.upTo(), progress.buildAfter(), _ -> {});
  }

  /** Forgets the departures before a time, and most old steps. */
  void prune(long leftBefore) throws SQLException {
    long last = progress.step();
    int departures =
        tables.write(connection -> {
          try (StatementCache sql = new StatementCache(connection)) {
            for (long gap = 16; gap / 16 * DENSE_STEPS < last; gap *= 16) {
              sql.update(
                  "DELETE FROM step WHERE number < ? AND number % ? <> 1",
                  last - gap / 16 * DENSE_STEPS, gap);
            }
            return sql.update("DELETE FROM entry WHERE left_at > 0 AND left_at < ?", leftBefore);
          }
        });
    if (departures > 0) {
      var unused = tables.scrub(); // some may be of erased entities
    }
  }

  /** Meets {@link GroupWrites#requireScrub}, in the background. */
  void scrubIfRequired() throws SQLException {
    long last = read(GroupReads::lastUnscrubbed);
    if (last > 0) {
      tables.scrub().thenRun(() -> scrubbed.accumulateAndGet(last, Math::max));
    }
  }

  /** Runs queries on one snapshot of the file; fails once the file is closed. */
  <T> T read(Query<T> query) throws SQLException {
    // Taken before the snapshot, which therefore has all marks that these lack.
    DeferredMarks marks = deferred;
    return tables.read(connection -> {
      try (StatementCache sql = new StatementCache(connection)) {
        return query.run(new GroupReads(sql, marks));
      }
    });
  }

  @Override
  public void close() {
    tables.close();
  }
}
