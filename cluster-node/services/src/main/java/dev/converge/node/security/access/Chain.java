package dev.converge.node.security.access;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.entity.internal.builtin.Document.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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
  /**
   * What one entity's state says about access.
   *
   * @param key the entity's type and id, as {@code Keys.key} joins them
   * @param status absent also if the entity is erased, or its parent's id cannot be used
   * @param readers the groups that it names itself; null if it has only those of its parent
   * @param parent the key of its parent; null if it has none
   * @param inherits whether the readers of its parent can read it too
   */
  public record Link(
      String key,
      Status status,
      @Nullable Set<String> readers,
      @Nullable String parent,
      boolean inherits) {
    /** Creates a link that either names its readers or inherits them. */
    public Link(String key, Status status, @Nullable Set<String> readers, @Nullable String parent) {
      this(key, status, readers, parent, readers == null);
    }

    /** Returns the link of an entity that nobody may read, and whose children are hidden. */
    public static Link none(String key) {
      return new Link(key, Status.ABSENT, Set.of(), null);
    }
  }

  /** Returns a chain whose ancestors are still to be read. */
  public static Chain of(Link entity) {
    return new Chain(List.of(entity));
  }

  /**
   * A chain that is being read. Moves can make a tree arbitrarily deep, so each step takes constant
   * time and no stack. Used by one thread at a time.
   */
  public static final class Walk {
    private final List<Link> links = new ArrayList<>();
    private final Set<String> keys = new HashSet<>();

    /** Continues a chain. */
    public Walk(Chain start) {
      start.links.forEach(this::add);
    }

    /** Returns the key of the next ancestor to read; null if the readers are known. */
    public @Nullable String missing() {
      String parent = chain().last().parent();
      return parent == null || chain().endsWithoutParent() || keys.contains(parent) ? null : parent;
    }

    /** Adds the {@linkplain #missing missing} ancestor. */
    public void add(Link ancestor) {
      links.add(ancestor);
      keys.add(ancestor.key());
    }

    /** Returns the chain, to which nothing must be added afterwards. */
    public Chain chain() {
      return new Chain(links);
    }

    private void run(
        Function<String, CompletionStage<Link>> source, CompletableFuture<Chain> result) {
      try {
        for (String key = missing(); key != null; key = missing()) {
          CompletableFuture<Void> step =
              source.apply(key).thenAccept(this::add).toCompletableFuture();
          if (!step.isDone() || step.isCompletedExceptionally()) {
            step.whenComplete((_, error) -> {
              if (error == null) {
                run(source, result);
              } else {
                result.completeExceptionally(error);
              }
            });
            return;
          }
        }
        result.complete(chain());
      } catch (RuntimeException e) {
        result.completeExceptionally(e);
      }
    }
  }

  /** Adds all missing ancestors, given a function from keys to links. */
  public Chain complete(Function<String, Link> source) {
    if (last().parent() == null) {
      return this;
    }
    Walk walk = new Walk(this);
    for (String key = walk.missing(); key != null; key = walk.missing()) {
      walk.add(source.apply(key));
    }
    return walk.chain();
  }

  /** Works like {@link #complete}. Each ancestor is read after its child, so it is never older. */
  public CompletionStage<Chain> completeAsync(Function<String, CompletionStage<Link>> source) {
    if (last().parent() == null) {
      return completedFuture(this);
    }
    CompletableFuture<Chain> result = new CompletableFuture<>();
    new Walk(this).run(source, result);
    return result;
  }

  /** Returns whether every ancestor exists, and they form no cycle. */
  public boolean isWhole() {
    return last().parent() == null && !endsWithoutParent();
  }

  /** Returns whether neither the entity nor an ancestor hides what is below it. */
  public boolean showsChildren() {
    return isWhole() && links.get(0).status() == Status.LIVE;
  }

  /** Returns the groups that may read the entity. */
  public Set<String> readers() {
    if (!isWhole()) {
      return Set.of();
    }
    Set<String> added = new HashSet<>();
    for (Link link : links) {
      Set<String> own = Objects.requireNonNullElse(link.readers(), Set.of());
      if (!link.inherits() && added.isEmpty()) {
        return own;
      }
      added.addAll(own);
      if (!link.inherits()) {
        break;
      }
    }
    return added;
  }

  /** Returns the keys of the ancestors that were read, the parent first. */
  public List<String> ancestors() {
    return links.stream().skip(1).map(Link::key).toList();
  }

  /** A deleted document keeps its readers, who must learn of the deletion; its children do not. */
  private boolean endsWithoutParent() {
    return links.size() > 1 && last().status() != Status.LIVE;
  }

  /** Returns the highest link, which is the root if the chain {@link #isWhole}. */
  public Link last() {
    return links.getLast();
  }
}
