package dev.converge.node.http.rules;

import dev.converge.node.access.UserGroups;
import dev.converge.node.index.Candidates;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.User;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.journal.JournalException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The entities of one type that a user may read, for one request. The index of groups proposes them
 * and their states decide. All methods block.
 */
public final class ReadableEntities implements Candidates {
  private static final int IDS_AT_ONCE = 1_000;

  private final AccessRules rules;
  private final UserGroups groups;
  private final Entities entities;
  private final User user;
  private final EntityType<?, ?, ?> type;
  private final EntityType<?, ?, ?> deciding;
  private final List<String> prefixes;

  ReadableEntities(
      AccessRules rules,
      UserGroups groups,
      Entities entities,
      User user,
      EntityType<?, ?, ?> type,
      EntityType<?, ?, ?> deciding,
      List<String> prefixes) {
    this.rules = rules;
    this.groups = groups;
    this.entities = entities;
    this.user = user;
    this.type = type;
    this.deciding = deciding;
    this.prefixes = prefixes;
  }

  /** Returns proposals, none of which may be shown to the user unchecked. */
  @Override
  public List<String> ids(String after, int limit) {
    List<String> ids = new ArrayList<>();
    for (String prefix : prefixes) {
      if (ids.size() < limit) {
        ids.addAll(proposed(prefix, after, limit - ids.size()));
      }
    }
    return ids;
  }

  private List<String> proposed(String prefix, String after, int limit) {
    return groups
        .ids(user.groups(), deciding.name(), prefix, after, limit)
        .toCompletableFuture()
        .join();
  }

  /** Passes the proposals after an id to a visitor, until that returns false. */
  public void visit(String after, Predicate<String> visitor) {
    String last = after;
    List<String> ids;
    do {
      ids = ids(last, IDS_AT_ONCE);
      for (String id : ids) {
        if (!visitor.test(id)) {
          return;
        }
        last = id;
      }
    } while (ids.size() == IDS_AT_ONCE);
  }

  @Override
  public boolean includes(String id, Object state) {
    if (deciding == type) {
      return isReader(id, state);
    }
    try {
      return entities.peek(deciding, id).filter(its -> isReader(id, its)).isPresent();
    } catch (RuntimeException e) {
      rethrowUnlessCausedByEntity(e);
      return false;
    }
  }

  private boolean isReader(String id, Object state) {
    return user.isInAny(rules.readers(type.name(), id, state));
  }

  /** Returns whether a proposal holds. For an entity that cannot be read, the index decides. */
  public boolean confirms(String id) {
    try {
      return entities.peek(type, id).filter(state -> includes(id, state)).isPresent();
    } catch (RuntimeException e) {
      rethrowUnlessCausedByEntity(e);
      return true;
    }
  }

  /** Returns whether the user may read an entity, without loading a foreign one. */
  public boolean contains(String id) {
    return proposed(id, "", 1).contains(id) && confirms(id);
  }

  /**
   * Returns whether {@link Entities#peek} failed because of the entity, for example because its
   * history is too large, and not because of the journal or the partition.
   */
  public static boolean isCausedByEntity(RuntimeException failure) {
    Throwable cause = failure.getCause();
    return Readers.concernsOneEntity(failure)
        || (failure instanceof EntityUnavailableException
            && cause != null
            && !(cause instanceof JournalException));
  }

  private static void rethrowUnlessCausedByEntity(RuntimeException failure) {
    if (!isCausedByEntity(failure)) {
      throw failure;
    }
  }
}
