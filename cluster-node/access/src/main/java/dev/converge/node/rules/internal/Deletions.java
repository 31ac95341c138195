package dev.converge.node.rules.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.security.access.AccessDeniedException;
import dev.converge.node.security.access.User;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The deleted documents that one user's write meets. */
record Deletions(RuleBook book, Ancestors read, User user) {
  /**
   * Returns an ancestor as the rules see it for an offline write: alive if the user could bring it
   * back. A visible entity cannot be moved there, since that would hide it.
   */
  Content shownTo(String entity, String ancestor) {
    Content content = read.get(ancestor);
    if (content.status() != Status.DELETED
        || content.isPurged()
        || !book.yieldsToEdits(Keys.typeOf(ancestor))) {
      return content;
    }
    Content own = read.get(entity);
    boolean isVisible = own.status() != Status.ABSENT && rulesOf(entity).chain(own).isWhole();
    return !isVisible && rulesOf(ancestor).mayRevive(read.beforeDeletion(user, ancestor), content)
        ? Content.live(content.doc())
        : content;
  }

  /** Passes on the result of a write, and notes in a refusal the deletion that it has met. */
  <T> CompletionStage<T> explain(List<String> keys, CompletionStage<T> write) {
    return write.exceptionallyCompose(error -> {
      Throwable cause = error;
      while (cause != null && !(cause instanceof AccessDeniedException)) {
        cause = cause.getCause();
      }
      if (!(cause instanceof AccessDeniedException refusal)) {
        return failedFuture(error);
      }
      return read.loadAll(keys)
          .thenCompose(
              _ -> Ancestors.retrying(Ancestors.RETRIES_PER_WRITE, read::load, () -> note(refusal)))
          .handle((_, _) -> error)
          .thenCompose(CompletableFuture::failedFuture);
    });
  }

  private CompletionStage<Boolean> note(AccessDeniedException refusal) {
    for (String key : read.deleted()) {
      if (rulesOf(key).wasReader(read.beforeDeletion(user, key), read.get(key))) {
        refusal.noteDeletion(key);
        return completedFuture(true);
      }
    }
    return completedFuture(false);
  }

  private EntityRules rulesOf(String key) {
    return new EntityRules(book, Keys.typeOf(key), Keys.idOf(key), read::get);
  }
}
