package dev.converge.node.index.internal;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.derived.JournalFollower;
import dev.converge.node.derived.ManagedFile;
import dev.converge.node.derived.Renewal;
import dev.converge.replica.journal.JournalDatabase;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The indexes of one opening of a partition. Thread-safe. */
final class PartitionIndexes extends JournalFollower<IndexUpdater> {
  private static final ManagedFile.Description DESCRIPTION =
      new ManagedFile.Description("the indexes", "the update will be retried");

  private final JournalDatabase journal;
  private final Path directory;
  private final List<IndexedType> types;

  PartitionIndexes(Setup setup, List<IndexedType> types) {
    super(
        setup,
        DESCRIPTION,
        types.stream().map(IndexedType::name).collect(Collectors.toSet()),
        Runnable::run);
    this.journal = setup.partition().database();
    this.directory = setup.file().directory();
    this.types = types;
  }

  @Override
  protected IndexUpdater open() throws SQLException {
    List<IndexDefinition> all = types.stream().flatMap(type -> type.indexes().stream()).toList();
    IndexFile file =
        new IndexFile(directory, Renewal.of(journal), journal::held, all, journal.group());
    try {
      return new IndexUpdater(file, partition(), types, () -> !isClosed());
    } catch (SQLException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Completes with true once the file includes every change so far, or with false at the limit. */
  CompletableFuture<Boolean> catchUp(Duration limit) {
    return reach(journal.held(), limit);
  }

  /** See {@link IndexWrites#move}. Blocks. */
  synchronized void move(
      IndexDefinition index, KeyRange.Position entry, long stamp, List<byte[]> targets)
      throws SQLException {
    IndexFile present = file();
    if (present != null) {
      present.move(index, entry, stamp, targets);
    }
  }

  /** Returns the file; null before it is open, while it is being replaced, and after closing. */
  @Nullable IndexFile file() {
    IndexUpdater updater = updater();
    return updater == null ? null : updater.file();
  }

  IndexProgress progress(IndexDefinition index) {
    IndexFile present = file();
    if (present == null) {
      return new IndexProgress(0, 0, lag(), 0, failure());
    }
    IndexCatalog.Stored stored = present.stored(index);
    long built = stored.isBuilt() ? 1L << partition().id().number() : 0;
    return new IndexProgress(built, stored.scanned(), lag(), stored.unreadable(), failure());
  }

  /** Returns the number of rows that the file does not include yet; 0 while that is unknown. */
  private long lag() {
    VersionVector present = reached();
    if (present == null) {
      return 0;
    }
    return journal.held().entries().entrySet().stream()
        .mapToLong(log -> Math.max(0, log.getValue() - present.get(log.getKey())))
        .sum();
  }
}
