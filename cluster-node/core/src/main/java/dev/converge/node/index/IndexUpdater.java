package dev.converge.node.index;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.index.KeyRange.Position;
import dev.converge.node.index.PendingChanges.Change;
import dev.converge.pekko.Partition;
import dev.converge.pekko.entity.StateReader;
import dev.converge.pekko.entity.StateReader.Reading;
import dev.converge.pekko.journal.DamagedRowException;
import dev.converge.pekko.peer.Keys;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings one {@link IndexFile} up to date, in steps of bounded size. Every step replaces entries by
 * those of an entity's present state, so steps can be repeated, and a build needs no snapshot: an
 * entity that changes meanwhile is indexed again. Single-threaded; blocks.
 */
final class IndexUpdater {
  private static final Logger LOG = LoggerFactory.getLogger(IndexUpdater.class);

  /** The entities that a step reads from the journal, which other steps wait for. */
  private static final int PAGE = 500;

  private static final long PAGE_BYTES = 4 << 20;

  private final IndexFile file;
  private final Partition partition;
  private final StateReader states;
  private final List<IndexedType> types;
  private final BooleanSupplier isWanted;

  /** The marked entities that have not been tried with the code of this process yet. */
  private final Deque<Retry> retries = new ArrayDeque<>();

  private record Retry(IndexedType type, IndexDefinition index, KeyRange markers) {}

  /** Rows that the file lacks were compacted, so the entities that they changed are unknown. */
  static final class MissedRowsException extends Exception {
    private static final long serialVersionUID = 1L;
  }

  IndexUpdater(
      IndexFile file, Partition partition, List<IndexedType> types, BooleanSupplier isWanted)
      throws SQLException {
    this.file = file;
    this.partition = partition;
    this.states = partition.entities().stateReader();
    this.types = types;
    this.isWanted = isWanted;
    for (IndexedType type : types) {
      for (IndexDefinition index : type.indexes()) {
        Retry retry = new Retry(type, index, EntityEntries.ALL_MARKERS);
        if (!marked(retry, 1).isEmpty()) {
          retries.add(retry);
        }
      }
    }
  }

  /** Applies a batch if it continues the file, and otherwise a page of each log that it follows. */
  void follow(PendingChanges.Batch batch) throws SQLException, MissedRowsException {
    if (file.upTo().covers(batch.from())) {
      update(batch.changes().keySet(), batch.changes());
      file.advance(batch.to());
      return;
    }
    for (Map.Entry<ReplicaId, Long> log : batch.to().entries().entrySet()) {
      if (file.upTo().get(log.getKey()) < log.getValue()) {
        followLog(log.getKey());
      }
    }
  }

  private void followLog(ReplicaId origin) throws SQLException, MissedRowsException {
    long first = file.upTo().get(origin);
    long last = first;
    Set<String> keys = new HashSet<>();
    try {
      for (LogRow row : partition.database().log(origin, first, PAGE, PAGE_BYTES)) {
        if (row.lsn() != last + 1) {
          throw new MissedRowsException();
        }
        last = row.lsn();
        if (row.entry() instanceof LogEntry.Event event) {
          keys.add(event.key());
        }
      }
    } catch (DamagedRowException e) {
      // The row's entity is marked as unreadable, and must not hold back the others.
      if (e.lsn() == last + 1) {
        keys.add(e.persistenceId());
        last++;
      }
    }
    if (last == first) {
      throw new MissedRowsException();
    }
    update(keys, Map.of());
    file.advance(VersionVector.empty().with(origin, last));
  }

  /** Indexes entities again; ignores those of other types. */
  void update(Collection<String> keys, Map<String, Change> changes) throws SQLException {
    for (IndexedType type : types) {
      String prefix = Keys.key(type.name(), "");
      List<EntityEntries> chunk = new ArrayList<>();
      long bytes = 0;
      for (String key : keys.stream().filter(each -> each.startsWith(prefix)).sorted().toList()) {
        EntityEntries entries = entries(type, key, changes);
        chunk.add(entries);
        bytes += entries.bytes();
        if (bytes > PAGE_BYTES) {
          file.write(type, chunk);
          chunk.clear();
          bytes = 0;
        }
      }
      if (!chunk.isEmpty()) {
        file.write(type, chunk);
      }
    }
  }

  private EntityEntries entries(IndexedType type, String key, Map<String, Change> changes) {
    if (!isWanted.getAsBoolean()) {
      throw new CancellationException();
    }
    String id = Keys.idOf(key);
    if (partition.database().isErased(key)) {
      return type.none(id, true);
    }
    Change change = changes.get(key);
    Reading<?> known = change == null ? null : change.reading();
    if (known != null) {
      return type.entries(id, () -> known);
    }
    return type.entries(id, () -> states.read(type.type(), id, isWanted));
  }

  /**
   * Reads a page of entities for each type with an unfinished index; returns whether any is left.
   */
  boolean build() throws SQLException {
    boolean hasMore = false;
    for (IndexedType type : types) {
      for (IndexDefinition index : type.indexes()) {
        String after = file.stored(index).buildAfter();
        if (after != null) {
          hasMore |= buildPage(type, index, after);
          break; // the page serves all indexes of the type
        }
      }
    }
    return hasMore;
  }

  private boolean buildPage(IndexedType type, IndexDefinition index, String after)
      throws SQLException {
    List<String> ids = partition.entities().ids(type.type(), "", after, PAGE);
    update(ids.stream().map(id -> Keys.key(type.name(), id)).toList(), Map.of());
    boolean isDone = ids.size() < PAGE;
    file.advanceBuild(type, isDone ? after : ids.get(PAGE - 1), ids.size(), isDone);
    long scanned = file.stored(index).scanned();
    if (isDone && scanned > 0) {
      LOG.info("{} has indexed {} entities of type {}", partition.id(), scanned, type.name());
    }
    return !isDone;
  }

  /** Reads a page of the entities that earlier code could not fold; returns whether any is left. */
  boolean retry() throws SQLException {
    Retry next = retries.peek();
    if (next == null) {
      return false;
    }
    List<Position> page = marked(next, PAGE);
    String type = next.type().name();
    update(page.stream().map(entry -> Keys.key(type, entry.id())).distinct().toList(), Map.of());
    retries.remove();
    if (page.size() == PAGE) {
      KeyRange rest = next.markers().following(page.get(PAGE - 1), false);
      retries.add(new Retry(next.type(), next.index(), rest));
    }
    return !retries.isEmpty();
  }

  private List<Position> marked(Retry retry, int limit) throws SQLException {
    int number = file.stored(retry.index()).number();
    return file.read(
        connection ->
            IndexReads.scan(connection, number, retry.markers(), IndexReads.ALL_IDS, false, limit));
  }
}
