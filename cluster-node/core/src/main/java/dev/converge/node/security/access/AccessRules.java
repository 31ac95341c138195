package dev.converge.node.security.access;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.entity.Document;
import dev.converge.node.entity.HostedType;
import dev.converge.pekko.EntityRef;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A node's access rules and document schemas. The default methods describe a node that has neither.
 * A rule that cannot be evaluated denies. Thread-safe; no method blocks.
 */
public interface AccessRules {
  /** No rules and no schemas. */
  AccessRules NONE = new AccessRules() {};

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

  /** Returns the types whose entities grant groups. */
  default Set<String> grantingTypes() {
    return Set.of();
  }

  /** Returns the type whose entity of the same id decides: the one in {@code like}, or this one. */
  default String decidingType(String type) {
    return type;
  }

  /**
   * Returns the groups that may read an entity. A deleted document keeps the readers of its last
   * fields. The entities that follow it have none, like one that never existed. Pure; never throws.
   *
   * @param state the state of the entity that {@linkplain #decidingType decides} for this one
   */
  default Set<String> readers(String type, String id, Object state) {
    return Set.of();
  }

  /** Returns whether a state is that of a deleted document. */
  static boolean isDeleted(@Nullable Object state) {
    return state instanceof Document.State document && document.status() == Document.Status.DELETED;
  }

  /** Works like {@link #readers} for the groups that an entity grants, by user id. */
  default Map<String, Set<String>> grants(String type, String id, Object state) {
    return Map.of();
  }

  /** Reads the entity that decides for one of any type, and returns its readers. */
  default CompletionStage<Set<String>> readersOf(String type, String id, EntitySource from) {
    return completedFuture(Set.of());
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
}
