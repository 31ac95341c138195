package dev.converge.node.http.entity;

import dev.converge.node.changes.NodeLineage;
import dev.converge.node.security.access.EntitySource;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.RepairReport;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.Partitions;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Backlog;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The routes' view of a node's entities: in a node, {@link Entities}. */
public interface EntityHost extends EntitySource {
  @Override
  <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id);

  /** Blocks on the database. */
  List<String> ids(EntityType<?, ?, ?> type, String prefix, String after, int limit);

  /** See {@link Entities#awaitSession}. */
  CompletionStage<Void> awaitSession(SessionToken token, String prefix, @Nullable Duration limit);

  ReplicaNames names();

  /** Returns a token in the form for clients, without the retired logs that it implies. */
  default SessionToken shorten(SessionToken token) {
    return token;
  }

  /** Returns the time of this node, by which it shows whether a lease is held. */
  long trustedMillis();

  /** Returns the partitions' layout. */
  default PartitionLayout layout() {
    return PartitionLayout.SINGLE;
  }

  /** See {@link Entities#runHere}. */
  CompletionStage<LocalBatch.Outcome> runBatch(List<LocalBatch.Part<?, ?, ?>> parts);

  /** Returns the entities with a conflict that awaits a human decision, sorted. */
  List<EntityKey> conflicted();

  /** Repairs an entity, with the state of the node {@code from} if that is given. */
  CompletionStage<RepairReport> repair(EntityType<?, ?, ?> type, String id, Optional<String> from);

  CompletionStage<Erasure> erase(
      EntityType<?, ?, ?> type, String id, String reason, RunOptions options);

  /** Returns whether an entity is erased, without accessing the database. */
  boolean isErased(EntityType<?, ?, ?> type, String id);

  /** Works like {@link #isErased}, but does not block on a worker. */
  default CompletionStage<Boolean> isErasedAsync(EntityType<?, ?, ?> type, String id) {
    return CompletableFuture.completedFuture(isErased(type, id));
  }

  /** Works like {@link #conflicted}, but does not block on a worker. */
  default CompletionStage<List<EntityKey>> conflictedAsync() {
    return CompletableFuture.completedFuture(conflicted());
  }

  /** Returns the node's unfinished work. */
  Backlog backlog();

  /**
   * Returns the entities for a handler that runs at their host. Unlike those of a whole region,
   * they do not wait for a handover, which is itself waiting for that handler.
   */
  default EntityHost hostedHere() {
    return this;
  }

  static EntityHost of(Entities entities) {
    NodeLineage lineage =
        new NodeLineage(
            entities.partitions().map(it -> it.layout().count()).orElse(1), entities::lineage);
    return new EntityHost() {
      @Override
      public SessionToken shorten(SessionToken token) {
        return lineage.shorten(token);
      }

      @Override
      public <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id) {
        return entities.get(type, id);
      }

      @Override
      public List<String> ids(EntityType<?, ?, ?> type, String prefix, String after, int limit) {
        return entities.ids(type, prefix, after, limit);
      }

      @Override
      public CompletionStage<Void> awaitSession(
          SessionToken token, String prefix, @Nullable Duration limit) {
        return entities.awaitSession(token, prefix, limit);
      }

      @Override
      public long trustedMillis() {
        return entities.clock().trustedMillis();
      }

      @Override
      public PartitionLayout layout() {
        return entities.partitions().map(Partitions::layout).orElse(PartitionLayout.SINGLE);
      }

      @Override
      public CompletionStage<LocalBatch.Outcome> runBatch(List<LocalBatch.Part<?, ?, ?>> parts) {
        return entities.runHere(parts);
      }

      @Override
      public EntityHost hostedHere() {
        return of(entities.hostedHere());
      }

      @Override
      public CompletionStage<Boolean> isErasedAsync(EntityType<?, ?, ?> type, String id) {
        return entities.isErasedAsync(type, id);
      }

      @Override
      public CompletionStage<List<EntityKey>> conflictedAsync() {
        return entities.conflictedAsync();
      }

      @Override
      public Backlog backlog() {
        return entities.backlog();
      }

      @Override
      public ReplicaNames names() {
        return entities.names();
      }

      @Override
      public List<EntityKey> conflicted() {
        return entities.conflicted();
      }

      @Override
      public CompletionStage<RepairReport> repair(
          EntityType<?, ?, ?> type, String id, Optional<String> from) {
        return from.isPresent() ? entities.repair(type, id, from.get()) : entities.repair(type, id);
      }

      @Override
      public CompletionStage<Erasure> erase(
          EntityType<?, ?, ?> type, String id, String reason, RunOptions options) {
        return entities.erase(type, id, reason, options);
      }

      @Override
      public boolean isErased(EntityType<?, ?, ?> type, String id) {
        return entities.isErased(type, id);
      }
    };
  }
}
