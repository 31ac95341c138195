package dev.converge.replica.journal.history;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.row.ExportCodec;
import dev.converge.replica.journal.row.PositionedRow;
import dev.converge.replica.journal.row.RowKind;
import dev.converge.replica.wire.EventHead;
import java.util.List;
import java.util.Map;

/**
 * A decoded {@code ReplicaLog.ExportPage}, for callers that use only parts of it. Immutable.
 *
 * @param rows log rows, entity by entity
 * @param snapshots the snapshots of entities whose rows begin in this page or later
 * @param fullFrom {origin → LSN} from which each log has no holes
 */
public record ExportedPage(
    List<Row> rows, List<Snapshot> snapshots, Map<ReplicaId, Long> fullFrom) {

  /** A snapshot; see {@code JournalDatabase.saveCheckpoint}. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Snapshot(String persistenceId, long position, byte[] bytes) {}

  /** A row of a log. */
  public static final class Row {
    private final PositionedRow row;
    private final ReplicaId origin;

    private Row(PositionedRow row) {
      ReplicaId of = row.origin();
      if (of == null) {
        throw new IllegalArgumentException("the row belongs to no replica's log");
      }
      this.row = row;
      this.origin = of;
    }

    public ReplicaId origin() {
      return origin;
    }

    public long lsn() {
      return row.lsn();
    }

    /** Returns the event's time; zero for other rows. */
    public HybridTimestamp time() {
      return row.time();
    }

    /** Returns the row's dependencies in other logs: {origin → LSN}. */
    public VersionVector after() {
      return row.after();
    }

    /** Returns the persistence id of the entity; empty for a row that belongs to none. */
    public String key() {
      return row.key();
    }

    public boolean isEvent() {
      return row.kind() == RowKind.EVENT;
    }

    /** Returns whether it is the record that lets a replica join. */
    public boolean isJoin() {
      return row.kind() == RowKind.JOIN;
    }

    public byte[] payload() {
      return row.payload();
    }

    /**
     * Checks the header of an event.
     *
     * @throws IllegalArgumentException if it is invalid, or its time differs from the row's
     */
    public void checkEvent() {
      if (!EventHead.of(row.payload()).time().equals(row.time())) {
        throw new IllegalArgumentException(
            "the timestamp of an event differs from that of its row");
      }
    }

    /** Returns a copy at another journal position. */
    public Row movedTo(long position) {
      return new Row(row.movedTo(position));
    }
  }

  /**
   * Reads a page.
   *
   * @throws IllegalArgumentException if the bytes are not a valid page
   */
  public static ExportedPage read(byte[] body) {
    ExportCodec.Page page = ExportCodec.read(body, 0);
    return new ExportedPage(
        page.rows().stream().map(Row::new).toList(),
        page.snapshots().stream()
            .map(one -> new Snapshot(one.persistenceId(), one.position(), one.payload()))
            .toList(),
        page.fullFrom());
  }

  /**
   * Converts the page to the journal's import form.
   *
   * @param now wall milliseconds
   */
  public ExportCodec.Page form(long now) {
    return new ExportCodec.Page(
        rows.stream().map(one -> one.row).toList(),
        snapshots.stream()
            .map(one ->
                dev.converge.replica.journal.row.Snapshot.ofEntity(
                    one.persistenceId(), one.position(), now, one.bytes()))
            .toList(),
        fullFrom);
  }
}
