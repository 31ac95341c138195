package dev.converge.node.http.rules;

import dev.converge.entity.internal.types.Keys;
import dev.converge.node.access.AccessLostException;
import dev.converge.node.access.UserGroups;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.index.internal.Candidates;
import dev.converge.node.index.internal.SortedCandidates;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.User;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.journal.JournalException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entities of one type that a user may read, for one request. The index of groups proposes them
 * and their states decide. All methods block.
 */
public final class ReadableEntities implements Candidates {
  private static final int IDS_AT_ONCE = 1_000;

  private final AccessRules rules;
  private final UserGroups groups;
  private final Entities entities;
  private final HostedTypes types;
  private final User user;
  private final EntityType<?, ?, ?> type;
  private final List<String> prefixes;

  /** An ancestor is not read again for each child, but in {@link #confirmAncestors}. */
  private final Map<String, Chain.Link> ancestors = new ConcurrentHashMap<>();

  /** One of the included children for each way in which their ancestors have decided. */
  private final Map<Descent, Chain.Link> included = new ConcurrentHashMap<>();

  private record Descent(String parent, @Nullable Set<String> readers, boolean inherits) {}

  ReadableEntities(
      AccessRules rules,
      UserGroups groups,
      Entities entities,
      HostedTypes types,
      User user,
      EntityType<?, ?, ?> type,
      List<String> prefixes) {
    this.rules = rules;
    this.groups = groups;
    this.entities = entities;
    this.user = user;
    this.type = type;
    this.types = types;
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
        .ids(user.groups(), type.name(), prefix, after, limit)
        .toCompletableFuture()
        .join();
  }

  @Override
  public Optional<SortedCandidates> sorted(SortedCandidates.Scan scan) {
    return groups.sorted(user.groups(), type.name(), scan).toCompletableFuture().join();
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
    Chain.Link link = rules.link(type.name(), id, state);
    boolean isReadable = isReadable(link);
    String parent = link.parent();
    if (isReadable && parent != null) {
      included.putIfAbsent(new Descent(parent, link.readers(), link.inherits()), link);
    }
    return isReadable;
  }

  /**
   * Returns the result of a list, if its children are also readable by ancestors that are not older
   * than they are.
   *
   * @throws AccessLostException if they are not
   */
  <T> T confirmAncestors(T result) {
    ancestors.clear();
    if (!included.values().stream().allMatch(this::isReadable)) {
      throw new AccessLostException();
    }
    return result;
  }

  private boolean isReadable(Chain.Link link) {
    try {
      return user.isInAny(Chain.of(link).complete(this::ancestor).readers());
    } catch (RuntimeException e) {
      rethrowUnlessCausedByEntity(e);
      return false;
    }
  }

  private Chain.Link ancestor(String key) {
    Chain.Link link = ancestors.get(key);
    if (link == null) {
      String name = Keys.typeOf(key);
      String id = Keys.idOf(key);
      link = rules.link(name, id, entities.peek(types.named(name).type(), id).orElse(null));
      if (ancestors.size() >= IDS_AT_ONCE) {
        ancestors.clear();
      }
      ancestors.put(key, link);
    }
    return link;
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
  boolean contains(String id) {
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
