package dev.converge.node.files;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.ReadLevel;
import dev.converge.replica.Partitions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** The catalog of a node, which reads its entities. Thread-safe. */
final class EntityCatalog implements Catalog {
  /** Bounds the work for a caller who may not read the entity. */
  private static final int RECENT_EVENTS = 1_000;

  private static final long PAGE_BYTES = 1 << 20;

  private final Map<String, HostedType<?, ?, ?>> types = new HashMap<>();
  private final Partitions partitions;

  EntityCatalog(List<HostedType<?, ?, ?>> hosted, Partitions partitions) {
    hosted.forEach(type -> types.put(type.type().name(), type));
    this.partitions = partitions;
  }

  boolean isHosted(String type) {
    return types.containsKey(type);
  }

  private HostedType<?, ?, ?> typeOf(EntityKey entity) {
    HostedType<?, ?, ?> type = types.get(entity.type());
    if (type == null) {
      throw new IllegalStateException("entity type '" + entity.type() + "' is not hosted here");
    }
    return type;
  }

  private Entities entitiesOf(String id) {
    return partitions.of(id).entities();
  }

  @Override
  public boolean isErased(EntityKey entity) {
    return entitiesOf(entity.id()).isErased(typeOf(entity).type(), entity.id());
  }

  @Override
  public boolean hasUnreadEvents(EntityKey entity) {
    String id = entity.id();
    return !entitiesOf(id).stateReader().read(typeOf(entity).type(), id, () -> true).isComplete();
  }

  @Override
  public long finalMillis(EntityKey entity) {
    var partition = partitions.of(entity.id());
    // A fast clock can have moved the final time.
    long millis = Math.min(partition.completeMillis(), partition.entities().clock().provenMillis());
    // Even a released member returns with its writes, and those would lose their files.
    return partition.replicas().hasPendingTail() ? 0 : millis;
  }

  @Override
  public Map<String, Long> referenced(EntityKey entity, Set<String> hashes) {
    Map<String, Long> sizes = new HashMap<>(referenced(typeOf(entity), entity.id(), hashes));
    sizes.keySet().retainAll(hashes);
    return sizes;
  }

  private <C, E, S> Map<String, Long> referenced(
      HostedType<C, E, S> type, String id, Set<String> hashes) {
    Map<String, Long> sizes = peek(type, id);
    if (sizes.keySet().containsAll(hashes)) {
      return sizes;
    }
    // Only this case loads the entity. A decision moves a reference from a conflict into the
    // state, so the state is read again afterwards.
    Map<String, Long> all = new HashMap<>(inConflicts(type, id).toCompletableFuture().join());
    all.putAll(peek(type, id));
    return all;
  }

  private <C, E, S> Map<String, Long> peek(HostedType<C, E, S> type, String id) {
    return entitiesOf(id)
        .peek(type.type(), id)
        .map(state -> inState(type, state, true))
        .orElse(Map.of());
  }

  /** Returns the references of a state, optionally with those of a deleted document's fields. */
  private static <C, E, S> Map<String, Long> inState(
      HostedType<C, E, S> type, S state, boolean includesDeleted) {
    if (includesDeleted && state instanceof Document.State document) {
      ObjectNode fields = Json.object();
      document.fields().forEach((name, field) -> fields.set(name, field.value()));
      return References.inState(fields);
    }
    return References.inState(type.state(state));
  }

  /** Looks a reference up for a request, which fails if the entity is erased. Does not block. */
  <C, E, S> CompletionStage<Optional<Long>> size(
      HostedType<C, E, S> type, FileKey key, boolean includesDeleted, Executor executor) {
    String id = key.entity().id();
    return entitiesOf(id)
        .get(type.type(), id)
        .get(ReadLevel.local(), null)
        .thenApplyAsync(answer -> inState(type, answer.state(), includesDeleted), executor)
        .thenCompose(sizes -> {
          if (sizes.containsKey(key.hash())) {
            return CompletableFuture.completedFuture(sizes);
          }
          return inConflicts(type, id);
        })
        .thenApply(sizes -> Optional.ofNullable(sizes.get(key.hash())));
  }

  /** Returns whether one of an entity's latest events is by an author and references a file. */
  <C, E, S> CompletionStage<Boolean> isAttachedBy(
      HostedType<C, E, S> type, FileKey key, String author, Executor executor) {
    String id = key.entity().id();
    EntityRef<C, E, S> ref = entitiesOf(id).get(type.type(), id);
    Predicate<ReplicatedEvent<E>> attaches =
        event ->
            author.equals(event.fields().author())
                && References.inEvents(List.of(type.event(event.payload())))
                    .containsKey(key.hash());
    return ref.history(Integer.MAX_VALUE, 1)
        .thenCompose(
            end -> anyEvent(ref, Math.max(0, end.total() - RECENT_EVENTS), attaches, executor));
  }

  private static <E> CompletionStage<Boolean> anyEvent(
      EntityRef<?, E, ?> ref, int from, Predicate<ReplicatedEvent<E>> test, Executor executor) {
    return ref.history(from, RECENT_EVENTS, PAGE_BYTES)
        .thenComposeAsync(
            page -> {
              boolean isFound = page.events().stream().map(Folded::event).anyMatch(test);
              return isFound || !page.hasMore() || page.events().isEmpty()
                  ? CompletableFuture.completedFuture(isFound)
                  : anyEvent(ref, page.next(), test, executor);
            },
            executor);
  }

  private <C, E, S> CompletionStage<Map<String, Long>> inConflicts(
      HostedType<C, E, S> type, String id) {
    return entitiesOf(id)
        .get(type.type(), id)
        .conflicts()
        .thenApply(conflicts -> {
          List<JsonNode> events = new ArrayList<>();
          for (OpenConflict<E> conflict : conflicts) {
            conflict.sides().forEach(side -> events.add(type.event(side.event().payload())));
          }
          return References.inEvents(events);
        });
  }
}
