package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.crdt.internal.Sha256;
import dev.converge.entity.internal.StoredStates;
import dev.converge.pekko.EntityType;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.journal.history.ResultRow;
import dev.converge.replica.journal.history.ResultSql;
import dev.converge.replica.snapshot.CheckpointStore;
import dev.converge.replica.wire.CborRecords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One journal's stored results of folds, and the rules for their validity. A <em>result</em> is the
 * outcome of an event that has left memory; storing it spares the next reader a fold of the
 * entity's history. A <em>block</em> has the results of up to 64 consecutive events. Thread-safe.
 *
 * <p>Each block has a <em>stamp</em>, which is a hash of the conditions under which it was
 * computed. A reader sees only the blocks whose conditions still hold:
 *
 * <ul>
 *   <li>Final results of an entity with a snapshot hold as long as the type's definition does.
 *   <li>Other final results hold until a restart. Such an entity is always folded by the deployed
 *       code, which may have changed without a new revision.
 *   <li>Results that are not final hold only for the same set of events.
 * </ul>
 */
final class ResultStore {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final long COMMIT_SECONDS = 1;

  private final CheckpointStore store;
  private final Predicate<String> isRepairing;
  private final Map<String, Long> definitions = new ConcurrentHashMap<>();

  /** Changes whenever a fold in progress may have read outdated data. Written under this lock. */
  private volatile long generation = RANDOM.nextLong() >>> 1;

  /** The last commit that took too long; nothing else is stored until it ends. */
  private volatile CompletableFuture<?> slowCommit = CompletableFuture.allOf();

  ResultStore(CheckpointStore store, Predicate<String> isRepairing) {
    this.store = store;
    this.isRepairing = isRepairing;
  }

  /** Outdates the folds in progress, and all results that would not outlast a restart. */
  synchronized void renew() {
    generation = RANDOM.nextLong() >>> 1;
  }

  synchronized void delete(String key) {
    renew();
    store.replaceResults(key, 0, ResultSql.END, List.of());
  }

  private static long stamp(String conditions) {
    return ByteBuffer.wrap(Sha256.of(conditions.getBytes(StandardCharsets.UTF_8))).getLong() >>> 1;
  }

  private static long definition(EntityKind<?, ?, ?> kind) {
    EntityType<?, ?, ?> type = kind.type();
    return stamp(
        List.of(
                type.revision(),
                kind.schema().schemaVersion(),
                new TreeSet<>(type.upcasters().keySet()),
                StoredStates.fingerprints(type),
                type.states() == null ? "" : StoredStates.stateFingerprint(type))
            .toString());
  }

  /**
   * Begins a look-up; call it before reading the journal.
   *
   * @param folded the events that results which are not final must come from; null to ignore those
   */
  View open(EntityStorage<?, ?> storage, @Nullable VersionVector folded) {
    return new View(storage, folded);
  }

  /** The results of one entity during one look-up. Blocks on the database. */
  final class View {
    final long generation = ResultStore.this.generation;
    private final String key;
    private final long definition;
    private final long tentative;

    private View(EntityStorage<?, ?> storage, @Nullable VersionVector folded) {
      EntityKind<?, ?, ?> kind = storage.kind();
      this.key = storage.key();
      this.definition = definitions.computeIfAbsent(kind.type().name(), _ -> definition(kind));
      this.tentative =
          folded == null ? generation : stamp(generation + " " + CborRecords.vector(folded));
    }

    /** Returns the last block that begins at or before an index, or null. */
    @Nullable ResultBlock floor(long index) {
      return store
          .results(key, index, List.of(definition, generation, tentative))
          .map(ResultBlock::decode)
          .orElse(null);
    }

    ResultRow stamped(ResultBlock block, boolean outlastsRestart) {
      long ofFinal = outlastsRestart ? definition : generation;
      return block.toRow(block.isFinal() ? ofFinal : tentative);
    }

    /**
     * Stores consecutive blocks that end before an index. It waits for the commit, so that the next
     * look-up finds them, and so that readers cannot fill the commit queue.
     */
    void save(List<ResultRow> rows, long end) {
      CompletableFuture<?> commit =
          ifCurrent(() -> store.replaceResults(key, rows.get(0).first(), end, rows));
      try {
        commit.get(COMMIT_SECONDS, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        slowCommit = commit;
      } catch (ExecutionException e) {
        throw new CompletionException(e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    void saveMark(HistoryMark mark, byte[] snapshot) {
      ifCurrent(() -> store.saveMark(key, mark, snapshot));
    }

    /** The lock queues the write before the deletion that follows a new generation. */
    private CompletableFuture<?> ifCurrent(Supplier<CompletionStage<Void>> write) {
      synchronized (ResultStore.this) {
        return generation == ResultStore.this.generation
                && !isRepairing.test(key)
                && slowCommit.isDone()
            ? write.get().toCompletableFuture()
            : CompletableFuture.allOf();
      }
    }
  }
}
