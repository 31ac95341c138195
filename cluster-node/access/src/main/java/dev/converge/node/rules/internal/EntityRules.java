package dev.converge.node.rules.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.rules.internal.Expression.Input;
import dev.converge.node.rules.internal.Expression.Place;
import dev.converge.node.security.access.AccessDeniedException;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.InvalidDocumentException;
import dev.converge.node.security.access.User;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The decisions about one entity, shared by nodes and the test kit. Pure.
 *
 * @param ancestors returns the content of an ancestor by its key, and may throw if it lacks that
 */
public record EntityRules(
    RuleBook book, String type, String id, Function<String, Content> ancestors) {
  /** Limits where users put an entity. Its descendants may end up deeper, and stay readable. */
  private static final int MAX_ANCESTORS = 64;

  public boolean mayRead(User user, Content content) {
    return user.isInAny(chain(content).readers());
  }

  /** The history of a deleted document is only for those who could bring the document back. */
  public boolean mayReadHistory(User user, Content content) {
    if (!mayRead(user, content)) {
      return false;
    }
    if (book.isLike(type)) {
      EntityRules followed = followed();
      return followed.mayReadHistory(user, followed.present());
    }
    return holds(RuleKind.HISTORY, user, content)
        && (content.status() != Status.DELETED || mayRecreate(user, content));
  }

  /**
   * Returns whether a user may use the id of a deleted document again, if {@code create} holds too.
   * The groups that the document granted count here, or its owner could never restore it.
   */
  public boolean mayRecreate(User user, Content deleted) {
    if (deleted.status() != Status.DELETED) {
      return false;
    }
    User former = former(user, deleted);
    return mayRead(former, deleted) && holds(own().recreation(), former, deleted);
  }

  /** Returns whether a user's write may bring a deleted document back with its old fields. */
  boolean mayRevive(User user, Content deleted) {
    return mayRecreate(user, deleted) || passesRestore(user, deleted);
  }

  /**
   * Checks the command {@code restore}. Without its rule, it is only for a user who could read the
   * last fields in the history and write them again.
   */
  public void requireRestore(User user, Content deleted) {
    Content live = Content.live(deleted.doc());
    boolean isAllowed =
        own().has(RuleKind.RESTORE)
            ? passesRestore(user, deleted)
            : mayReadHistory(user, deleted)
                && (book.isLike(type) || mayCreate(user, live, live.changedSince(Content.ABSENT)));
    if (!isAllowed) {
      throw denied(former(user, deleted), deleted, type + ".restore");
    }
  }

  /** The rule does not get the document's grants, or a removed lead could return as a lead. */
  private boolean passesRestore(User user, Content deleted) {
    return deleted.status() == Status.DELETED
        && mayRead(former(user, deleted), deleted)
        && holds(RuleKind.RESTORE, user, deleted);
  }

  /** Returns whether a user could read a document before its deletion. */
  boolean wasReader(User user, Content deleted) {
    return mayRead(former(user, deleted), deleted);
  }

  private User former(User user, Content deleted) {
    return user.with(book.granted(user, type, id, Content.live(deleted.doc())));
  }

  private boolean mayCreate(User user, Content next, List<String> changed) {
    return next.status() == Status.LIVE
        && (!own().has(RuleKind.PARENT_ID) || placeProblem(user, next) == null)
        && holds(RuleKind.CREATE, user, Content.EMPTY, next.doc(), changed, place(next));
  }

  /**
   * Checks a user before the command is looked at. Even a deleted document is reserved, because its
   * history, its files and its children are still there.
   *
   * @param exists whether the entity has events
   * @throws AccessDeniedException if the user may not write at all
   */
  public void admit(User user, Content old, boolean exists) {
    if (book.isLike(type)) {
      EntityRules followed = followed();
      if (!mayRead(user, old) || !followed.holds(RuleKind.UPDATE, user, followed.present())) {
        throw denied(user, old, followed.type + ".update");
      }
    } else if (exists && !mayRead(user, old) && !mayRevive(user, old)) {
      throw book.denied(type, id);
    }
  }

  /**
   * Checks the outcome of an {@linkplain #admit admitted} write: the rule first, so that the
   * schema's errors reach only those who may write.
   *
   * @param user null for a caller who is not subject to the rules
   * @param old absent if the write creates the entity
   * @throws AccessDeniedException if the rule does not hold
   * @throws InvalidDocumentException if the write violates the schema
   */
  public void check(@Nullable User user, Content old, Content next) {
    List<String> changed = next.changedSince(old);
    if (user == null || book.isLike(type)) {
      if (isPlaced(old, next, changed)) {
        book.requirePartitionKey(type, id, next);
      }
      book.validate(type, old, next, changed);
      return;
    }
    requireRule(user, old, next, changed);
    book.validate(type, old, next, changed);
    if (next.status() == Status.LIVE) {
      boolean inherits =
          own().has(RuleKind.PARENT_ID)
              && own().has(RuleKind.READERS)
              && book.link(type, id, next).readers() == null;
      own().requireGroups(id, old, next, changed, inherits);
      if (!inherits) {
        book.requireReachableAddresses(type, id, old, next);
      }
    }
  }

  /** Checks only the condition for a write to a type with rules of its own. */
  void requireRule(User user, Content old, Content next, List<String> changed) {
    if (old.status() == Status.ABSENT) {
      if (!mayCreate(user, next, changed)) {
        throw book.denied(type, id);
      }
      return;
    }
    RuleKind kind = next.status() == Status.LIVE ? RuleKind.UPDATE : RuleKind.DELETE;
    if (old.status() != Status.LIVE && !mayRead(user, old)) {
      throw book.denied(type, id);
    }
    if (isPlaced(old, next, changed)) {
      requireMove(user, old, next, changed);
    }
    if (!holds(kind, user, old.doc(), next.doc(), changed, place(old))) {
      throw denied(user, old, type + "." + kind.key());
    }
  }

  /**
   * A rule can reach a parent through {@code parent}, {@code old} or {@code doc}. It must therefore
   * also hold as if the entity had stayed under each of the two parents.
   */
  private void requireMove(User user, Content old, Content next, List<String> changed) {
    Chain.Link moved = book.link(type, id, next);
    if (moved.status() == Status.LIVE
        && Objects.equals(moved.parent(), book.link(type, id, old).parent())) {
      return;
    }
    book.requirePartitionKey(type, id, next);
    String problem = placeProblem(user, next);
    if (problem != null) {
      throw denied(user, old, type + ".parent, because " + problem);
    }
    JsonNode stayed = own().underParentOf(old.doc(), next.doc());
    JsonNode wasThere = own().underParentOf(next.doc(), old.doc());
    Place target = place(next);
    if (!holds(RuleKind.UPDATE, user, old.doc(), stayed, changed, place(old))) {
      throw denied(user, old, type + ".update under the old parent");
    }
    if (!holds(RuleKind.UPDATE, user, old.doc(), next.doc(), changed, target)
        || !holds(RuleKind.UPDATE, user, wasThere, next.doc(), changed, target)) {
      throw denied(user, old, type + ".update under the new parent");
    }
  }

  /** Returns whether a write may give the entity its first parent, or another one. */
  private boolean isPlaced(Content old, Content next, List<String> changed) {
    return next.status() == Status.LIVE
        && own().has(RuleKind.PARENT_ID)
        && (old.status() == Status.ABSENT || own().mayMove(changed));
  }

  /** Returns why a user may not put the entity under the parent that it names; null if so. */
  private @Nullable String placeProblem(User user, Content next) {
    Chain.Link link = book.link(type, id, next);
    String parent = link.parent();
    if (parent == null) {
      return link.status() == Status.LIVE && own().has(RuleKind.READERS)
          ? null
          : "the entity would name no valid parent";
    }
    Content content = ancestors.apply(parent);
    if (content.status() != Status.LIVE || !at(parent).mayRead(user, content)) {
      return Keys.shown(parent) + " does not exist, or you may not read it";
    }
    Chain chain = chain(next);
    return chain.isWhole() && chain.links().size() <= MAX_ANCESTORS + 1
        ? null
        : "the entity would be its own ancestor, or have more than %s".formatted(MAX_ANCESTORS);
  }

  /** Names the rule that refused, if the user may know that the entity exists. */
  AccessDeniedException denied(User user, Content old, String rule) {
    return mayRead(user, old) ? AccessDeniedException.of(type, id, rule) : book.denied(type, id);
  }

  public Chain chain(Content content) {
    return Chain.of(book.link(type, id, content))
        .complete(key -> book.link(key, ancestors.apply(key)));
  }

  private Place place(Content content) {
    if (book.parentOf(type) == null) {
      return Place.NONE;
    }
    Chain chain = chain(content);
    if (chain.links().size() == 1) {
      return new Place(NullNode.getInstance(), content.doc(), id);
    }
    String root = chain.last().key();
    return new Place(
        ancestors.apply(chain.links().get(1).key()).doc(),
        ancestors.apply(root).doc(),
        Keys.idOf(root));
  }

  /** Evaluates a rule for a write that changes nothing. */
  private boolean holds(RuleKind kind, User user, Content content) {
    return holds(kind, user, content.doc(), content.doc(), List.of(), place(content));
  }

  private boolean holds(
      RuleKind kind, User user, JsonNode old, JsonNode doc, List<String> changed, Place place) {
    return own().holds(kind, new Input(id, old, doc, changed, user, place));
  }

  private TypeRules own() {
    return book.rulesOf(type);
  }

  /** Returns the rules of the entity that this one is like. */
  private EntityRules followed() {
    return at(Keys.key(Objects.requireNonNull(book.parentOf(type)).followed(), id));
  }

  private EntityRules at(String key) {
    return new EntityRules(book, Keys.typeOf(key), Keys.idOf(key), ancestors);
  }

  /** Returns the content of an entity that is an ancestor. */
  private Content present() {
    return ancestors.apply(Keys.key(type, id));
  }
}
