package dev.converge.replica.journal;

import dev.converge.replica.journal.row.Row;
import dev.converge.replica.threads.Failures;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Pekko's journal plugin over a {@link JournalDatabase}: all entities of a replica write to one
 * log. Configured by {@link JournalDatabase#pluginConfig}; Pekko's own test kit for journals
 * passes.
 *
 * <p>A write is <em>rejected</em> if it cannot be serialised or is {@linkplain FencedException
 * fenced}; it <em>fails</em> if the database does not take it. Nothing of it is stored then.
 */
public final class ReplicaLogJournal extends AsyncWriteJournal implements Pekko2Plugins.Journal {
  private static final int PAGE = 500;

  private final CompletionStage<JournalDatabase> database;
  private final RowCodec codec;
  private final Executor blocking;

  /** The last unfinished write of each persistence id. */
  private final Map<String, CompletionStage<?>> inFlight = new ConcurrentHashMap<>();

  /** A database call with a result. */
  private interface Query<T> {
    T on(JournalDatabase database) throws SQLException;
  }

  /** A database call without one. */
  private interface Action {
    void on(JournalDatabase database) throws SQLException;
  }

  /** Called by Pekko. */
  public ReplicaLogJournal() {
    ExtendedActorSystem system = (ExtendedActorSystem) context().system();
    this.database = JournalBinding.of(system).database();
    this.codec = new RowCodec(system);
    this.blocking = system.dispatchers().lookup("pekko.actor.default-blocking-io-dispatcher");
  }

  @Override
  public PluginFuture<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> messages) {
    List<CompletableFuture<Optional<Exception>>> outcomes = new ArrayList<>();
    for (AtomicWrite message : messages) {
      CompletionStage<Optional<Exception>> outcome = write(message);
      inFlight.put(message.persistenceId(), outcome);
      outcome.whenComplete((_, _) -> inFlight.remove(message.persistenceId(), outcome));
      outcomes.add(outcome.toCompletableFuture());
    }
    return PluginFuture.of(
        CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new))
            .thenApply(_ -> outcomes.stream().map(CompletableFuture::join).toList()));
  }

  private CompletionStage<Optional<Exception>> write(AtomicWrite message) {
    List<Row> rows = new ArrayList<>();
    try {
      for (PersistentRepr part : CollectionConverters.asJava(message.payload())) {
        rows.add(codec.row(part));
      }
    } catch (Exception e) { // Scala code throws checked exceptions without declaring them
      return CompletableFuture.completedFuture(Optional.of(e));
    }
    Write write = new Write(message.persistenceId(), rows, new CompletableFuture<>());
    return database
        .thenCompose(opened -> {
          opened.commits().submit(write);
          return write.done();
        })
        .handle((_, error) -> {
          if (error == null) {
            return Optional.<Exception>empty();
          }
          Throwable cause = Failures.cause(error);
          if (cause instanceof FencedException fenced) {
            return Optional.of(fenced);
          }
          throw new CompletionException(cause);
        });
  }

  @Override
  public PluginFuture<Void> doAsyncDeleteMessagesTo(String persistenceId, long to) {
    return run(opened -> {
      if (opened.reader().highest(persistenceId) > 0) {
        throw new JournalException(
            "the events of the replicated entity "
                + persistenceId
                + " cannot be deleted by its actor: compaction removes them once no replica"
                + " needs them",
            null);
      }
      opened.messages().delete(persistenceId, to);
    });
  }

  @Override
  public PluginFuture<Void> doAsyncReplayMessages(
      String persistenceId, long from, long to, long max, Consumer<PersistentRepr> consumer) {
    return run(opened -> {
      long next = from;
      long left = max;
      while (left > 0 && next <= to) {
        List<StoredRow> page = page(opened, persistenceId, next, to, left);
        for (StoredRow row : page) {
          consumer.accept(message(row));
          next = row.position() + 1;
        }
        if (page.isEmpty()) {
          break;
        }
        left -= page.size();
      }
    });
  }

  private static List<StoredRow> page(
      JournalDatabase opened, String persistenceId, long from, long to, long max)
      throws SQLException {
    List<StoredRow> events = opened.reader().rows(persistenceId, from, to, max);
    return events.isEmpty()
        ? opened.messages().rows(persistenceId, from, to, (int) Math.min(max, PAGE))
        : events;
  }

  private PersistentRepr message(StoredRow row) {
    try {
      return codec.message(row);
    } catch (DamagedRowException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new JournalException(
          "row "
              + row.position()
              + " of "
              + row.key()
              + " in the journal cannot be read: "
              + e.getMessage(),
          e);
    }
  }

  /**
   * Reads the highest sequence number, which Pekko requests first when an actor starts. Waits for
   * any pending write of the actor's previous instance, which would otherwise take effect unnoticed
   * by the new one.
   */
  @Override
  public PluginFuture<Long> doAsyncReadHighestSequenceNr(String persistenceId, long from) {
    return query(
        inFlight
            .getOrDefault(persistenceId, database)
            .handle((_, _) -> database)
            .thenCompose(opened -> opened),
        opened ->
            Math.max(
                opened.reader().highest(persistenceId),
                opened.messages().highestSequence(persistenceId)));
  }

  @SuppressWarnings("NullAway") // null is the only value of Void
  private PluginFuture<Void> run(Action action) {
    return query(
        database,
        opened -> {
          action.on(opened);
          return null;
        });
  }

  /**
   * Runs a database call outside the plugin's actor, whose dispatcher has too few threads to block.
   */
  private <T> PluginFuture<T> query(CompletionStage<JournalDatabase> ready, Query<T> query) {
    return PluginFuture.of(
        ready.thenApplyAsync(
            opened -> opened.readCurrent("the journal", () -> query.on(opened)), blocking));
  }
}
