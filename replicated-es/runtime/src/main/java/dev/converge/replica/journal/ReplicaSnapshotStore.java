package dev.converge.replica.journal;

import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.journal.row.Serialized;
import dev.converge.replica.journal.row.Snapshot;
import dev.converge.replica.journal.write.Job;
import dev.converge.replica.logging.Loggers;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.slf4j.Logger;
import scala.jdk.javaapi.OptionConverters;

/**
 * Pekko's snapshot plugin over a {@link JournalDatabase}. An entity gets its newest readable {@link
 * StoredSnapshot}, and an ordinary actor its deserialized snapshot. Configured by {@link
 * JournalDatabase#pluginConfig}; it passes Pekko's test kit for snapshot stores.
 */
public final class ReplicaSnapshotStore extends SnapshotStore implements Pekko2Plugins.Snapshots {
  private static final Logger LOG = Loggers.of(ReplicaSnapshotStore.class);

  private final CompletionStage<JournalDatabase> database;
  private final Serialization serialization;
  private final Executor blocking;

  /** A database call. */
  private interface Call<T> {
    T on(JournalDatabase database) throws SQLException;
  }

  /** Called by Pekko. */
  public ReplicaSnapshotStore() {
    ExtendedActorSystem system = (ExtendedActorSystem) context().system();
    this.database = JournalBinding.of(system).database();
    this.serialization = SerializationExtension.get(system);
    this.blocking = system.dispatchers().lookup("pekko.actor.default-blocking-io-dispatcher");
  }

  @Override
  public PluginFuture<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return call(opened -> {
      long to = criteria.maxSequenceNr();
      DamagedRowException damage = null;
      while (true) {
        try {
          Snapshot found =
              opened
                  .snapshots()
                  .newest(
                      persistenceId,
                      criteria.minSequenceNr(),
                      to,
                      criteria.minTimestamp(),
                      criteria.maxTimestamp());
          if (found == null && damage != null) {
            throw damage;
          }
          return Optional.ofNullable(found).map(this::selected);
        } catch (DamagedRowException e) {
          if (e == damage) {
            throw e;
          }
          LOG.warn("falling back to an older snapshot: {}", e.getMessage());
          damage = e;
          to = e.position() - 1;
        }
      }
    });
  }

  private SelectedSnapshot selected(Snapshot snapshot) {
    SnapshotMetadata metadata =
        SnapshotMetadata.apply(snapshot.persistenceId(), snapshot.position(), snapshot.created());
    if (snapshot.isOfEntity()) {
      return SelectedSnapshot.create(
          metadata, new StoredSnapshot(snapshot.payload(), snapshot.position()));
    }
    Serialized.Content content =
        new Serialized(snapshot.serializer(), snapshot.manifest(), snapshot.payload())
            .content(serialization);
    return SelectedSnapshot.create(
        content.metadata() == null ? metadata : metadata.withMetadata(content.metadata()),
        content.value());
  }

  @Override
  public PluginFuture<Void> doSaveAsync(SnapshotMetadata metadata, Object state) {
    return PluginFuture.of(
        database.thenCompose(opened -> {
          try {
            CompletableFuture<Void> done = new CompletableFuture<>();
            opened.commits().submit(new Job.Save(snapshot(metadata, state), done));
            return done;
          } catch (RuntimeException e) { // it cannot be serialised
            return CompletableFuture.failedFuture(e);
          }
        }));
  }

  private Snapshot snapshot(SnapshotMetadata metadata, Object state) {
    if (state instanceof StoredSnapshot stored) {
      return Snapshot.ofEntity(
          metadata.persistenceId(), stored.position(), metadata.timestamp(), stored.bytes());
    }
    Serialized stored =
        Serialized.of(
            serialization, state, OptionConverters.toJava(metadata.metadata()).orElse(null));
    return new Snapshot(
        metadata.persistenceId(),
        metadata.sequenceNr(),
        metadata.timestamp(),
        stored.serializer(),
        stored.manifest(),
        stored.bytes());
  }

  @Override
  public PluginFuture<Void> doDeleteAsync(SnapshotMetadata metadata) {
    boolean anyTime = metadata.timestamp() == 0;
    return delete(
        metadata.persistenceId(),
        metadata.sequenceNr(),
        metadata.sequenceNr(),
        anyTime ? Long.MIN_VALUE : metadata.timestamp(),
        anyTime ? Long.MAX_VALUE : metadata.timestamp());
  }

  @Override
  public PluginFuture<Void> doDeleteAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return delete(
        persistenceId,
        criteria.minSequenceNr(),
        criteria.maxSequenceNr(),
        criteria.minTimestamp(),
        criteria.maxTimestamp());
  }

  @SuppressWarnings("NullAway") // null is the only value of Void
  private PluginFuture<Void> delete(
      String persistenceId, long from, long to, long fromTime, long toTime) {
    return call(opened -> {
      opened.snapshots().deletePlain(persistenceId, from, to, fromTime, toTime);
      return null;
    });
  }

  /**
   * Runs a database call outside the plugin's actor, whose dispatcher has too few threads to block.
   */
  private <T> PluginFuture<T> call(Call<T> call) {
    return PluginFuture.of(
        database.thenApplyAsync(
            opened -> opened.read("snapshots", () -> call.on(opened)), blocking));
  }
}
