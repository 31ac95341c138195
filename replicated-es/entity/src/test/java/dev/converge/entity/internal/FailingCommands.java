package dev.converge.entity.internal;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.converge.engine.event.OriginId;
import dev.converge.pekko.CommandBatch;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityQuery;
import dev.converge.pekko.EntityType;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Fails every command, and expects no read after one. */
record FailingCommands(RuntimeException failure) implements NamedReaction.Commands {
  @Override
  public <C, T> CompletionStage<T> run(
      EntityType<C, ?, T> type, String id, C command, OriginId request) {
    return failedFuture(failure);
  }

  @Override
  public CompletionStage<List<EntityAnswer<?>>> run(
      CommandBatch<?> batch, OriginId request, byte[] content) {
    return failedFuture(failure);
  }

  @Override
  public <T> CompletionStage<T> get(EntityType<?, ?, T> type, String id) {
    throw new AssertionError("the entity was read");
  }

  @Override
  public <P> CompletionStage<P> find(EntityType<?, ?, ?> type, EntityQuery<P> query) {
    throw new AssertionError("the index was queried");
  }
}
