package dev.converge.node.rules.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.EntitySource;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.ReadLevel;
import dev.converge.replica.threads.Failures;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Turns the states of a node's entities into what rules see. Thread-safe. */
final class States {
  private static final Content UNSEEN = Content.live(Content.EMPTY);

  private final RuleBook book;
  private final Map<String, HostedType<?, ?, ?>> types;

  /** Rendering a long text for every key stroke is wasted on rules that use only the id. */
  private final Set<String> rendered = new HashSet<>();

  States(RuleBook book, Map<String, HostedType<?, ?, ?>> types) {
    this.book = book;
    this.types = types;
    for (String type : book.types()) {
      if (book.rulesOf(type).usesState() || (book.isParent(type) && book.isRelated(type))) {
        rendered.add(type);
      }
    }
  }

  /**
   * Returns the content of a state.
   *
   * @throws dev.converge.engine.fold.UserCodeException if a custom type fails to render it
   */
  @SuppressWarnings("unchecked") // callers pass a state of the named type
  Content of(String type, Object state) {
    if (state instanceof Document.State document) {
      return Content.of(document);
    }
    HostedType<?, ?, Object> hosted = (HostedType<?, ?, Object>) types.get(type);
    return hosted == null || !rendered.contains(type) ? UNSEEN : Content.live(hosted.state(state));
  }

  /**
   * Reads the present content of an entity. An erased one is absent, and so is one that is like
   * another, since no rule depends on it.
   */
  CompletionStage<Content> read(String key, EntitySource from, ReadLevel level) {
    HostedType<?, ?, ?> hosted = types.get(Keys.typeOf(key));
    if (hosted == null || book.isLike(Keys.typeOf(key))) {
      return completedFuture(Content.ABSENT);
    }
    // Inside the stage, so that a closed partition fails it instead of throwing.
    return completedFuture(Keys.idOf(key))
        .thenCompose(same -> present(hosted, same, from, level))
        .exceptionallyCompose(error ->
            Failures.cause(error) instanceof EntityErasedException
                ? completedFuture(Content.ABSENT)
                : CompletableFuture.<Content>failedFuture(error));
  }

  private <C, E, S> CompletionStage<Content> present(
      HostedType<C, E, S> hosted, String id, EntitySource from, ReadLevel level) {
    String type = hosted.type().name();
    // Elsewhere, rules apply to the empty state of a type that is no document.
    boolean mustExist = book.isRelated(type);
    return from.get(hosted.type(), id)
        .get(level, null)
        .thenApply(answer ->
            mustExist && answer.version().isEmpty() ? Content.ABSENT : of(type, answer.state()));
  }
}
