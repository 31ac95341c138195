package dev.converge.node.security.access;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.entity.HostedType;
import dev.converge.pekko.EntityRef;
import dev.converge.replica.entity.command.CommandGuard;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node's access rules and document schemas. The default methods describe a node that has neither.
 * A rule that cannot be evaluated denies. Thread-safe; no method blocks.
 */
public interface AccessRules {
  /** No rules and no schemas. */
  AccessRules NONE = new AccessRules() {};

  /**
   * The parents of a type's entities.
   *
   * @param types those that a parent can have; only one with {@code isLike}
   * @param isLike whether the parent has the same id, and its rules also decide on writes
   * @param cascades whether nodes delete the children of a deleted parent
   */
  record Parent(List<String> types, boolean isLike, boolean cascades) {
    /** Returns the type that the child's type is like. */
    public String followed() {
      return types.get(0);
    }
  }

  /** Sets the index, which is built with these rules and therefore starts after them. */
  default void use(TreeIndex index) {}

  /** Returns whether any type has rules. Schemas do not count. */
  default boolean isEnabled() {
    return false;
  }

  /** Returns a hash of the rules, which is equal on nodes with equal rules; empty without rules. */
  default String hash() {
    return "";
  }

  /** Returns the types that have rules, including those that follow another type. */
  default Set<String> types() {
    return Set.of();
  }

  /** Returns the types whose entities grant groups, or can hide descendants that do. */
  default Set<String> grantingTypes() {
    return Set.of();
  }

  /** Returns the type of the parents of a type's entities, if it has any. */
  default Optional<Parent> parent(String type) {
    return Optional.empty();
  }

  /** Returns the types that an ancestor of a type's entities can have. */
  default Set<String> ancestorTypes(String type) {
    return Set.of();
  }

  /**
   * Returns whether a field of a document has a part in naming its place.
   *
   * @param isTop whether that place has no parent, so that readers apply which are ignored below
   */
  default boolean isPlaceField(String type, String field, boolean isTop) {
    return false;
  }

  /** Returns whether the entities of a type can have children. */
  default boolean isParent(String type) {
    return false;
  }

  /** Returns whether a descendant of a type's entities can have other readers than its parent. */
  default boolean hasOwnReadersBelow(String type) {
    return false;
  }

  /**
   * Returns what a state says about access. A deleted document keeps the readers and the parent of
   * its last fields. Pure; never throws.
   *
   * @param state null if the entity has no events
   */
  default Chain.Link link(String type, String id, @Nullable Object state) {
    return Chain.Link.none(Keys.key(type, id));
  }

  /** Returns the groups that a state grants, by user id. Pure; never throws. */
  default Map<String, Set<String>> grants(String type, String id, Object state) {
    return Map.of();
  }

  /** Reads an entity and its ancestors, which tell who may read it, and why. */
  default CompletionStage<Chain> chain(String type, String id, EntitySource from) {
    return chain(link(type, id, null), from);
  }

  /** Reads the present ancestors of one state of an entity. */
  default CompletionStage<Chain> chain(Chain.Link entity, EntitySource from) {
    return completedFuture(Chain.of(entity));
  }

  /** Returns the groups that may read an entity now. */
  default CompletionStage<Set<String>> readersOf(String type, String id, EntitySource from) {
    return chain(type, id, from).thenApply(Chain::readers);
  }

  /** Returns the refusal of a write for a user who may not know whether the entity exists. */
  default AccessDeniedException denied(String type, String id) {
    return AccessDeniedException.ofWrite(type, id, "");
  }

  /** Returns whether a user is a reader of an entity, and the rule {@code history} holds. */
  default CompletionStage<Boolean> mayReadHistory(
      String type, String id, User user, EntitySource from) {
    return completedFuture(false);
  }

  /**
   * Returns whether this node has been out of contact with a majority for longer than {@code
   * max-lag}, so that it must not serve users.
   */
  default boolean isLagging() {
    return false;
  }

  /** Returns the JSON Schema of a document type's fields. Callers must not modify it. */
  default Optional<JsonNode> schema(String type) {
    return Optional.empty();
  }

  /**
   * Returns a reference whose commands and decisions must satisfy the rules and the schema. They
   * fail with {@link AccessDeniedException} or {@link InvalidDocumentException}. Reads are not
   * checked, and neither is the state in the response to a write.
   *
   * @param user with all granted groups; null for a caller who is not subject to the rules
   */
  default <C, E, S> EntityRef<C, E, S> guard(
      HostedType<C, E, S> type, String id, @Nullable User user, EntitySource from) {
    return from.get(type.type(), id);
  }

  /**
   * Runs a device's write on a reference like that of {@link #guard}. The write may be older than
   * the deletion of an ancestor. It is accepted below one that the user's concurrent edit could
   * bring back, so that it returns whole; a refusal names the {@linkplain
   * AccessDeniedException#deleted deletion}.
   */
  default <C, E, S, T> CompletionStage<T> guardOffline(
      HostedType<C, E, S> type,
      String id,
      @Nullable User user,
      EntitySource from,
      Function<EntityRef<C, E, S>, CompletionStage<T>> write) {
    return write.apply(guard(type, id, user, from));
  }

  /**
   * Runs a batch under the rules and schemas. A part sees its ancestors as earlier parts leave
   * them, and the user also has the groups of the documents that earlier parts create.
   *
   * @param keys the entities, in the order of the parts
   * @param attempt runs the batch with a guard or null for each part, and calls the guards in that
   *     order. It is called again if a guard needs an ancestor that was not read
   */
  default <T> CompletionStage<T> guardBatch(
      List<String> keys,
      @Nullable User user,
      EntitySource from,
      Function<List<@Nullable CommandGuard<?>>, CompletionStage<T>> attempt) {
    return attempt.apply(Collections.<@Nullable CommandGuard<?>>nCopies(keys.size(), null));
  }
}
