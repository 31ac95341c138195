package dev.converge.node.rules.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.EntitySource;
import dev.converge.node.security.access.TreeIndex;
import dev.converge.node.security.access.User;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.ReadLevel;
import dev.converge.replica.threads.Failures;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The entities that were read for one request. A guard cannot wait for a read, and only the outcome
 * of a command names a new parent. A guard that lacks an ancestor therefore refuses, and the write
 * is tried again after the read. Thread-safe.
 */
final class Ancestors {
  /** The old and the new parent of a write, and a few for concurrent moves. */
  static final int RETRIES_PER_WRITE = 6;

  private final RuleBook book;
  private final States states;
  private final EntitySource from;
  private final TreeIndex index;
  private final Map<String, CompletableFuture<Set<String>>> hiddenGrants =
      new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<Content>> reads = new ConcurrentHashMap<>();

  /** The refusal of a guard that lacks an ancestor. */
  private static final class Unread extends CommandRefusedException {
    private static final long serialVersionUID = 1L;

    private final String key;

    Unread(String key) {
      super("an ancestor has to be read first");
      this.key = key;
    }
  }

  Ancestors(RuleBook book, States states, EntitySource from, TreeIndex index) {
    this.index = index;
    this.book = book;
    this.states = states;
    this.from = from;
  }

  /** Returns an entity that was read. Otherwise it throws, for {@link #retrying} to handle. */
  Content get(String key) {
    CompletableFuture<Content> read = reads.get(key);
    if (read == null || !read.isDone()) {
      throw new Unread(key);
    }
    return read.join();
  }

  /**
   * Returns a user with the groups that a document's deletion has withdrawn through its
   * descendants, which may be all that allows undoing it. Throws like {@link #get}.
   */
  User beforeDeletion(User user, String key) {
    if (!book.hasGrantsBelow(Keys.typeOf(key))) {
      return user;
    }
    CompletableFuture<Set<String>> groups =
        hiddenGrants.computeIfAbsent(
            key, _ -> completedFuture(key).thenCompose(it -> index.hiddenGrants(user.id(), it)));
    if (!groups.isDone() || groups.isCompletedExceptionally()) {
      throw new Unread(key);
    }
    return user.with(book.grantable(groups.join()));
  }

  /** Returns the keys of the deleted documents that were read, sorted. */
  List<String> deleted() {
    return reads.entrySet().stream()
        .filter(it -> it.getValue().state() == Future.State.SUCCESS)
        .filter(it -> it.getValue().join().status() == Document.Status.DELETED)
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  /** Reads an entity and its ancestors, unless that was done before. */
  CompletionStage<Chain> load(String key) {
    return hiddenGrants
        .getOrDefault(key, completedFuture(Set.of()))
        .thenCompose(_ -> link(key))
        .thenCompose(link -> Chain.of(link).completeAsync(it -> withoutDetails(it, link(it))));
  }

  /** Returns the chain of an entity, without the contents that {@link #get} needs. */
  CompletionStage<Chain> chain(String key) {
    return link(key).thenCompose(this::above);
  }

  /** Works like {@link #chain} for one state of an entity. */
  CompletionStage<Chain> above(Chain.Link link) {
    return Chain.of(link)
        .completeAsync(key ->
            index.link(
                key,
                level ->
                    withoutDetails(key, states.read(key, from, level))
                        .thenApply(content -> book.link(key, content))));
  }

  /** The reader of a child may not be a reader of an ancestor, whose error can quote its data. */
  private static <T> CompletionStage<T> withoutDetails(String ancestor, CompletionStage<T> read) {
    return read.exceptionallyCompose(error -> {
      Throwable cause = Failures.cause(error);
      boolean isIncompatible = cause instanceof IncompatibleDataException;
      if (!(isIncompatible
          || cause instanceof EntityDamagedException
          || cause instanceof FoldException
          || cause instanceof UserCodeException)) {
        return failedFuture(error);
      }
      String message =
          "an ancestor of type '%s' cannot be read on this node".formatted(Keys.typeOf(ancestor));
      return failedFuture(
          isIncompatible
              ? new IncompatibleDataException(message, null)
              : new EntityDamagedException(message));
    });
  }

  CompletionStage<Void> loadAll(Collection<String> keys) {
    return CompletableFuture.allOf(
        keys.stream()
            .map(key -> load(key).toCompletableFuture())
            .toArray(CompletableFuture[]::new));
  }

  private CompletionStage<Chain.Link> link(String key) {
    return reads
        .computeIfAbsent(key, _ -> states.read(key, from, ReadLevel.local()).toCompletableFuture())
        .thenApply(content -> book.link(key, content));
  }

  /**
   * Makes an attempt, and another one whenever a guard lacks an ancestor.
   *
   * @param load reads the ancestor of a key, and whatever else the next attempt is likely to need
   */
  static <T> CompletionStage<T> retrying(
      int retries,
      Function<String, CompletionStage<?>> load,
      Supplier<CompletionStage<T>> attempt) {
    return completedFuture(attempt)
        .thenCompose(Supplier::get)
        .exceptionallyCompose(error -> {
          Throwable cause = error;
          while (cause != null && !(cause instanceof Unread)) {
            cause = cause.getCause();
          }
          if (!(cause instanceof Unread unread)) {
            return failedFuture(error);
          }
          if (retries == 0) {
            return failedFuture(
                new EntityUnavailableException("the entity's parent keeps changing; retry", null));
          }
          return withoutDetails(unread.key, load.apply(unread.key))
              .thenCompose(_ -> retrying(retries - 1, load, attempt));
        });
  }
}
