package dev.converge.node.index.internal;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.derived.PendingChanges.Change;
import dev.converge.node.derived.Renewal;
import dev.converge.node.derived.Updater;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.replica.Partition;
import dev.converge.replica.entity.StateReader;
import dev.converge.replica.entity.StateReader.Reading;
import dev.converge.replica.logging.Loggers;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/** Writes the entries of entities into an {@link IndexFile}, which it owns. */
final class IndexUpdater implements Updater {
  private static final Logger LOG = Loggers.of(IndexUpdater.class);

  private final IndexFile file;
  private final Partition partition;
  private final StateReader states;
  private final List<IndexedType> types;
  private final BooleanSupplier isWanted;

  /** The marked entities that have not been tried with the code of this process yet. */
  private final Deque<Retry> retries = new ArrayDeque<>();

  private record Retry(IndexedType type, IndexDefinition index, KeyRange markers) {}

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

  IndexFile file() {
    return file;
  }

  @Override
  public VersionVector upTo() {
    return file.upTo();
  }

  @Override
  public void update(Collection<String> keys, Map<String, Change> known, VersionVector reached)
      throws SQLException {
    update(keys, known);
    file.advance(reached);
  }

  private void update(Collection<String> keys, Map<String, Change> changes) throws SQLException {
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

  /** A query checks by itself whether its index is built, so it does not wait for other builds. */
  @Override
  public Remaining build() throws SQLException {
    boolean isBuilding = buildPages();
    boolean isRewriting = file.removeErasedWords();
    if (retry()) {
      return Remaining.REQUIRED;
    }
    return isBuilding || isRewriting ? Remaining.BACKGROUND : Remaining.NOTHING;
  }

  /** Reads a page for each type with an unfinished index; returns whether any is left. */
  private boolean buildPages() throws SQLException {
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
  private boolean retry() throws SQLException {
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
    return file.read(connection ->
        IndexReads.scan(connection, number, retry.markers(), IndexReads.ALL_IDS, false, limit));
  }

  @Override
  public Renewal renewal() {
    return file.renewal();
  }

  @Override
  public void saveProgress() throws SQLException {
    file.saveProgress();
  }

  @Override
  public void close() {
    file.close();
  }
}
