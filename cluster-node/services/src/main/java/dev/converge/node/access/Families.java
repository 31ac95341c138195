package dev.converge.node.access;

import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.AccessRules.Parent;
import dev.converge.node.security.access.Chain.Link;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The parents and children in a partition that is open here, as its index of groups knows them. An
 * entity may have moved since, so check its state before acting. Thread-safe; all methods block.
 */
public final class Families {
  private static final int PAGE = 200;

  private final GroupFollower follower;
  private final AccessRules rules;
  private final SessionToken indexed;

  /**
   * Some keys of a longer list.
   *
   * @param next where the following page starts; empty at the end
   */
  public record Page(List<String> keys, Optional<String> next) {}

  /** Waits until the index has every change so far. */
  Families(GroupFollower follower, AccessRules rules) {
    this.follower = follower;
    this.rules = rules;
    this.indexed = SessionToken.of(follower.catchUp().toCompletableFuture().join());
  }

  /** Returns the positions that the index had reached when this object was created. */
  public SessionToken indexed() {
    return indexed;
  }

  /** Returns the erased, missing or unreadable entities with a key prefix that have children. */
  public Page absentParents(String prefix, String after) {
    return page(follower.read(reads -> reads.links().absentParents(prefix, after, PAGE)));
  }

  /** Returns the unreadable entities with a key prefix whose parents are not known. */
  public Page unknown(String prefix, String after) {
    return page(follower.read(reads -> reads.links().unknown(prefix, after, PAGE)));
  }

  /** Returns the children of an entity, including deleted ones. */
  public Page children(String key, String after) {
    List<Link> links = follower.read(reads -> reads.links().children(key, after, PAGE));
    return page(links, links.stream().map(Link::key).toList());
  }

  /** Returns the children that are to be deleted with an entity, and are not yet. */
  public Page cascading(String key, String after) {
    List<Link> links = follower.read(reads -> reads.links().children(key, after, PAGE));
    return page(
        links,
        links.stream()
            .filter(link -> link.status() == Status.LIVE && cascades(Keys.typeOf(link.key())))
            .map(Link::key)
            .toList());
  }

  /** Returns the deleted documents that have {@link #cascading} children. */
  public Page deletedParents(String after) {
    List<String> types = rules.types().stream().filter(this::cascades).toList();
    return follower.read(reads -> {
      List<Link> deleted = reads.links().deleted(after, PAGE);
      List<String> keys = new ArrayList<>();
      for (Link parent : deleted) {
        for (String type : types) {
          if (reads.links().hasLiveChild(parent.key(), Keys.key(type, ""))) {
            keys.add(parent.key());
            break;
          }
        }
      }
      return page(deleted, keys);
    });
  }

  /** Returns whether a type's entities are deleted with their parents. */
  public boolean cascades(String type) {
    return rules.parent(type).filter(Parent::cascades).isPresent();
  }

  private static Page page(List<String> keys) {
    return new Page(keys, keys.size() < PAGE ? Optional.empty() : Optional.of(keys.get(PAGE - 1)));
  }

  private static Page page(List<Link> read, List<String> keys) {
    return new Page(
        keys, read.size() < PAGE ? Optional.empty() : Optional.of(read.get(PAGE - 1).key()));
  }
}
