package dev.converge.replica.journal.write;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.index.ErasedEntities;
import dev.converge.replica.journal.row.PositionedRow;
import dev.converge.replica.journal.row.RowKind;
import dev.converge.replica.journal.row.Snapshot;
import dev.converge.replica.wire.Erased;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The writes collected for one transaction. Not thread-safe. */
public final class Batch {
  private final ErasedEntities erased;
  private final Map<String, @Nullable EventRecord> erasing = new LinkedHashMap<>();
  private final List<PositionedRow> rows = new ArrayList<>();
  private final List<PositionedRow> imported = new ArrayList<>();
  private final Map<String, byte[]> values = new LinkedHashMap<>();
  private final List<Snapshot> snapshots = new ArrayList<>();
  private final List<Work> more = new ArrayList<>();
  private final List<Job.Prune> prunes = new ArrayList<>();
  private final Lineage lineage;
  private LogHead head;

  /** The result of {@link #after}, and the positions from which it was computed. */
  private VersionVector after = VersionVector.empty();

  private VersionVector afterOf = VersionVector.empty();

  /** Additional statements to run in the transaction. */
  interface Work {
    void run(Connection connection) throws SQLException;
  }

  /** Creates a batch that begins at {@code head}. */
  public Batch(LogHead head, ErasedEntities erased, Lineage lineage) {
    this.lineage = lineage;
    this.head = head;
    this.erased = erased;
  }

  /** Returns whether an entity is erased, or is by what the batch has so far. */
  public boolean isErased(String key) {
    return erased.contains(key) || erasing.containsKey(key);
  }

  /** Returns whether an entity was erased before this batch, and still has no record of that. */
  public boolean lacksErasureRecord(String key) {
    return erased.lacksRecord(key) && erasing.get(key) == null;
  }

  /**
   * Returns the entities that the batch erases, each with its first erasure record if that is among
   * the rows.
   */
  public Map<String, @Nullable EventRecord> erasing() {
    return erasing;
  }

  /** Returns the row to write, stripped of its contents if its entity is erased. */
  private PositionedRow admitted(PositionedRow row) {
    if (row.kind() != RowKind.EVENT) {
      return row;
    }
    int version = row.schemaVersion();
    if (version < Erased.EVENT) {
      return isErased(row.key()) ? row.erased() : row;
    }
    EventRecord record = version == Erased.RECORD ? row.event() : null;
    erasing.put(row.key(), ErasedEntities.first(erasing.get(row.key()), record));
    return row;
  }

  public LogHead head() {
    return head;
  }

  /** Returns the dependencies of the next local row, without those that the others imply. */
  public VersionVector after() {
    if (afterOf != head.others()) {
      afterOf = head.others();
      after = lineage.retired().isEmpty() ? afterOf : lineage.shorten(head.held()).meet(afterOf);
    }
    return after;
  }

  public void take(LogHead.Step step) {
    head = step.head();
    for (PositionedRow row : step.rows()) {
      rows.add(admitted(row));
    }
  }

  void take(LogHead next) {
    head = next;
  }

  void put(String name, byte[] value) {
    values.put(name, value);
  }

  /** Adds a snapshot, unless its entity is erased. */
  void save(Snapshot snapshot) {
    if (!isErased(snapshot.persistenceId())) {
      snapshots.add(snapshot);
    }
  }

  /** Adds rows of another replica's journal, with the positions that they have there. */
  void imports(List<PositionedRow> page) {
    for (PositionedRow row : page) {
      imported.add(admitted(row));
    }
  }

  void also(Work statements) {
    more.add(statements);
  }

  List<Work> more() {
    return more;
  }

  void prune(Job.Prune prune) {
    prunes.add(prune);
  }

  List<Job.Prune> prunes() {
    return prunes;
  }

  public List<PositionedRow> rows() {
    return rows;
  }

  /** Returns the rows of another replica's journal, with the positions that they have there. */
  public List<PositionedRow> imported() {
    return imported;
  }

  Map<String, byte[]> values() {
    return values;
  }

  public List<Snapshot> snapshots() {
    return snapshots;
  }

  /** Returns whether there is nothing to write, compared with {@code start}. */
  public boolean isEmpty(LogHead start) {
    return head.equals(start)
        && rows.isEmpty()
        && imported.isEmpty()
        && values.isEmpty()
        && snapshots.isEmpty()
        && more.isEmpty()
        && prunes.isEmpty();
  }
}
