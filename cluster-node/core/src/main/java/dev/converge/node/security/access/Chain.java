package dev.converge.node.security.access;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.node.entity.Document.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An entity and its ancestors, which together decide who may read it. Reads, writes and the index
 * of groups differ only in where they get the links. Immutable.
 *
 * @param links the entity, its parent, and so on, as far as they were read
 */
public record Chain(List<Link> links) {
  /** The most ancestors of an entity that has readers. */
  public static final int MAX_ANCESTORS = 4;

  /**
   * What one entity's state says about access.
   *
   * @param key the entity's type and id, as {@code Keys.key} joins them
   * @param status absent also if the entity is erased, or its parent's id cannot be used
   * @param readers null if it has those of its parent
   * @param parent the key of its parent; null if it has none
   */
  public record Link(
      String key, Status status, @Nullable Set<String> readers, @Nullable String parent) {
    /** Returns the link of an entity that nobody may read, and whose children are hidden. */
    public static Link none(String key) {
      return new Link(key, Status.ABSENT, Set.of(), null);
    }
  }

  /** Returns a chain whose ancestors are still to be read. */
  public static Chain of(Link entity) {
    return new Chain(List.of(entity));
  }

  /** Returns the key of the next ancestor to read; null if the readers are known. */
  public @Nullable String missing() {
    String parent = last().parent();
    return parent == null
            || endsWithoutParent()
            || links.size() > MAX_ANCESTORS
            || links.stream().anyMatch(link -> link.key().equals(parent))
        ? null
        : parent;
  }

  /** Adds the {@linkplain #missing missing} ancestor. */
  public Chain with(Link ancestor) {
    List<Link> longer = new ArrayList<>(links);
    longer.add(ancestor);
    return new Chain(List.copyOf(longer));
  }

  /** Adds all missing ancestors, given a function from keys to links. */
  public Chain complete(Function<String, Link> source) {
    String key = missing();
    return key == null ? this : with(source.apply(key)).complete(source);
  }

  /** Works like {@link #complete}. Each ancestor is read after its child, so it is never older. */
  public CompletionStage<Chain> completeAsync(Function<String, CompletionStage<Link>> source) {
    String key = missing();
    return key == null
        ? completedFuture(this)
        : source.apply(key).thenCompose(link -> with(link).completeAsync(source));
  }

  /** Returns whether every ancestor exists, and they are neither too many nor in a cycle. */
  public boolean isWhole() {
    return last().parent() == null && !endsWithoutParent();
  }

  /** Returns the groups that may read the entity. */
  public Set<String> readers() {
    if (isWhole()) {
      for (Link link : links) {
        Set<String> readers = link.readers();
        if (readers != null) {
          return readers;
        }
      }
    }
    return Set.of();
  }

  /** Returns the chain of a link, whose {@link #readers} are those of that ancestor. */
  public Chain from(int index) {
    return new Chain(links.subList(index, links.size()));
  }

  /** Returns the keys of the ancestors that were read, the parent first. */
  public List<String> ancestors() {
    return links.stream().skip(1).map(Link::key).toList();
  }

  /** A deleted document keeps its readers, who must learn of the deletion; its children do not. */
  private boolean endsWithoutParent() {
    return links.size() > 1 && last().status() != Status.LIVE;
  }

  private Link last() {
    return links.get(links.size() - 1);
  }
}
