package dev.converge.replica.journal;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's journal as replication sees it: the logs of all replicas, each in order and without
 * gaps, and small named values that must be equally durable.
 *
 * <p>Thread-safe. Methods that return a stage do not block. The others may block on the database,
 * except {@link #self}, {@link #held} and {@link #promise()}. Failures are {@link
 * JournalException}s, and nothing is stored then. Writes are committed in the order of the calls,
 * including {@link #putState} and {@link #promise(HybridTimestamp)} after {@link #store}.
 */
public interface ReplicaLog {
  /** Returns this replica's id. */
  ReplicaId self();

  /**
   * Returns the identity and timeline of the database server, if it reports them. If they have
   * changed, acknowledged commits may be missing. From memory.
   */
  default @Nullable String timeline() {
    return null;
  }

  /**
   * Returns whether this process may serve reads, send and run hooks from what it knows of the log.
   * It may not once another process has opened the database. On a server it also may not after a
   * pause of this process, until the next check of the owner, which follows at once. A database
   * outage alone does not change the answer. From memory.
   */
  default boolean isConfirmed() {
    return true;
  }

  /**
   * Returns the time by which this log dates its snapshots, in milliseconds since 1970; the latest
   * possible one for a log without a clock.
   */
  default long wallMillis() {
    return Long.MAX_VALUE;
  }

  /**
   * Completes once this process is known to have owned the log after the call, which {@link
   * #isConfirmed} can tell only by the clock. On a server, this costs a commit.
   */
  default CompletionStage<Void> verifyOwner() {
    return CompletableFuture.allOf();
  }

  /**
   * Refuses, or accepts again, new rows of the local log. A write that is not refused commits
   * before any that is submitted after this call.
   */
  default void seal(boolean isSealed) {}

  /**
   * Returns what positions in these logs imply. It knows every replica with a stored row. From
   * memory.
   */
  default Lineage lineage() {
    return Lineage.NONE;
  }

  /** Replaces the {@link #lineage}, which also shortens the dependencies of later local rows. */
  default void setLineage(Lineage lineage) {}

  /** Returns all rows that a row's origin held once it had written it. */
  default VersionVector heldAt(LogRow row) {
    return lineage().expand(row.after().with(row.origin(), row.lsn()));
  }

  /** Returns why this log may lack data that its replica should have; null if it does not. */
  default @Nullable MissingData missingData() {
    return null;
  }

  /** Sets {@link #missingData}, which only the replica set can know. From memory. */
  default void setMissingData(@Nullable MissingData missing) {}

  /**
   * Reports how many callers were waiting when nearby replicas confirmed rows, so that the next
   * commit can wait for their next writes.
   */
  default void confirmed(int writers) {}

  /**
   * Returns the committed end of each log, including the local one: {origin → LSN}. From memory;
   * never decreases, unless the database loses commits.
   */
  VersionVector held();

  /** Returns the newest local watermark, with the local LSN at which it was stored. From memory. */
  Promise promise();

  /**
   * Stores a watermark, after all queued writes: no local row with a time at or before {@code time}
   * will be committed any more.
   */
  CompletionStage<Promise> promise(HybridTimestamp time);

  /**
   * Stores rows of other replicas, or lost local rows, atomically. Each row must be the next of its
   * log, and its dependencies ({@code after}) must be stored or precede it in the list. Rows that
   * are already stored are skipped.
   *
   * @return completed after the commit and the notification of listeners; fails with an {@link
   *     IllegalArgumentException} if a row does not fit
   */
  CompletionStage<Void> store(List<LogRow> rows);

  /**
   * Writes local events of an entity, atomically.
   *
   * @param key the entity
   * @param events at least one
   * @return completed after the commit and the notification of listeners; fails with a {@link
   *     FencedException} if an event is not later than the watermark, and with an {@link
   *     ErasedException} if the entity is erased
   */
  CompletionStage<Void> write(String key, List<EventRecord> events);

  /**
   * Works like the other overload for several entities, whose rows are adjacent and in this order.
   */
  default CompletionStage<Void> write(Map<String, List<EventRecord>> batch) {
    throw new UnsupportedOperationException("this log does not store batches");
  }

  /**
   * Writes one local row that is not an event, such as a join record or a floor. The row is created
   * inside the transaction that locks the LSN and the watermark.
   *
   * @param make receives the newest watermark and the stored log positions; it must give its result
   *     a time later than the watermark
   */
  CompletionStage<LogRow> append(BiFunction<Promise, VersionVector, LogEntry> make);

  /**
   * Returns a page of an origin's log: rows after {@code after}, in order; at least one if there is
   * one, then as many as the limits allow. Rows that were compacted away are left out.
   */
  List<LogRow> log(ReplicaId origin, long after, int maxRows, long maxBytes);

  /** Reads one row; empty if it is not held, or was compacted away. */
  Optional<LogRow> row(ReplicaId origin, long lsn);

  /**
   * Returns a page of an entity's rows in the order of their positions, after {@code
   * afterPosition}. For repair, and for an entity that reads its tail again.
   */
  List<LogRow> entityRows(String key, long afterPosition, int maxRows);

  /**
   * Works like the other overload, but the page may end with the row that exceeds {@code maxBytes}.
   */
  default List<LogRow> entityRows(String key, long afterPosition, int maxRows, long maxBytes) {
    return entityRows(key, afterPosition, maxRows);
  }

  /** Returns the rows that an entity has at one or more ascending positions. */
  default List<LogRow> entityRowsAt(String key, long[] positions) {
    return Arrays.stream(positions)
        .boxed()
        .flatMap(at -> entityRows(key, at - 1, 1).stream().filter(row -> row.position() == at))
        .toList();
  }

  /**
   * Returns false only if no row and no snapshot of an entity is stored; reading them then does not
   * block. Answers from memory.
   */
  default boolean mayHave(String key) {
    return true;
  }

  /**
   * Returns how many rows an entity has had before the one at a position; -1 if that is not known.
   * Answers from memory, and so knows only entities that were created recently.
   */
  default int rowsBefore(String key, long position) {
    return -1;
  }

  /**
   * Runs a load of an entity, during which compaction does not replace all its rows with a snapshot
   * that the load has not seen.
   */
  default <T> T withRowsOf(String key, Supplier<T> load) {
    return load.get();
  }

  /**
   * Returns whether an entity is erased: a record of that, or a row without contents, is committed
   * here. From memory. From then on no row of it that is read here has contents, and writes of it
   * fail with an {@link ErasedException}.
   */
  default boolean isErased(String key) {
    return false;
  }

  /** Returns an entity's first erasure record; empty until one has arrived. From memory. */
  default Optional<EventRecord> erasure(String key) {
    return Optional.empty();
  }

  /** Notifies {@code listener} of all later commits. */
  void addRowListener(RowListener listener);

  /**
   * Returns the rows that are not events (join records, floors), of all origins, in the order of
   * their positions, after {@code afterPosition}. They are never compacted away.
   */
  List<LogRow> marks(long afterPosition, int maxRows);

  /**
   * A page of all that is stored here, for a replica that joins.
   *
   * <p>Its components define a message format between workers.
   *
   * @param body part of it, for {@link #importPage}
   * @param cursor where the next page begins; empty after the last
   * @param held with the last page: {origin → LSN} that all pages together hold, else empty
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record ExportPage(byte[] body, byte[] cursor, VersionVector held) {}

  /**
   * Reads a page: first the newest snapshot of each entity, then the retained rows in the order of
   * their positions, up to those stored when the last page is read. Compaction pauses from the
   * first page until some minutes after the last request.
   *
   * @param cursor empty for the first page, then that of the previous page
   * @throws IllegalArgumentException if the cursor is invalid or has expired
   */
  ExportPage exportPage(byte[] cursor, int maxBytes);

  /** Begins to import another replica's export, and drops what an earlier attempt left. */
  CompletionStage<Void> importBegin();

  /** Imports a page. Its rows do not count as {@link #held} yet. */
  CompletionStage<Void> importPage(byte[] body);

  /**
   * Finishes an import: one transaction makes the pages this journal's contents and {@linkplain
   * #putState puts} the given values. Listeners are not notified. Fails if the journal has local
   * rows.
   *
   * @param held of the last page
   */
  CompletionStage<Void> importEnd(VersionVector held, Map<String, byte[]> states);

  /** Returns the value last {@link #putState put} under that name. */
  Optional<byte[]> state(String name);

  /** Stores a small value durably, in place of the one before. */
  CompletionStage<Void> putState(String name, byte[] value);
}
