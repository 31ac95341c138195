package dev.converge.projection.query;

import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The persistence ids of the entities that a node has, by type and then by id. */
final class CurrentIds implements Pager<String> {
  private static final int PAGE = 1_000;

  private final Entities entities;
  private final Executor blocking;
  private final Deque<EntityType<?, ?, ?>> types;

  /** The last id of the first of the remaining types; empty before its first. */
  private String after;

  /** Prepares a query that begins after a persistence id, or at the start if that is empty. */
  CurrentIds(Entities entities, String persistenceId, Executor blocking) {
    String type = Keys.typeOf(persistenceId);
    this.entities = entities;
    this.blocking = blocking;
    this.types = new ArrayDeque<>(entities.hostedTypes().values());
    this.after = entities.hostedTypes().containsKey(type) ? Keys.idOf(persistenceId) : "";
    types.removeIf(one -> one.name().compareTo(type) < 0);
  }

  @Override
  public boolean isDone() {
    return types.isEmpty();
  }

  @Override
  public CompletionStage<List<String>> next() {
    return CompletableFuture.supplyAsync(
        () -> {
          EntityType<?, ?, ?> type = types.getFirst();
          List<String> ids = entities.ids(type, "", after, PAGE);
          after = ids.isEmpty() ? "" : ids.getLast();
          if (ids.isEmpty()) {
            types.removeFirst();
          }
          return ids.stream().map(type::key).toList();
        },
        blocking);
  }
}
