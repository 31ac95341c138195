package dev.converge.node.rules;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.node.entity.Document;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.EntitySource;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.threads.Failures;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Turns the states of a node's entities into what rules see. Thread-safe. */
final class States {
  private static final Content UNSEEN = Content.live(Content.EMPTY);

  private final Map<String, HostedType<?, ?, ?>> types;

  /** Rendering a long text for every key stroke is wasted on rules that use only the id. */
  private final Set<String> rendered = new HashSet<>();

  States(RuleBook book, Map<String, HostedType<?, ?, ?>> types) {
    this.types = types;
    for (String type : book.types()) {
      if (book.rulesOf(type).usesState()) {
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

  /** Reads the present content of an entity; an erased one is absent. */
  CompletionStage<Content> read(String type, String id, EntitySource from) {
    HostedType<?, ?, ?> hosted = types.get(type);
    if (hosted == null) {
      return completedFuture(Content.ABSENT);
    }
    // Inside the stage, so that a closed partition fails it instead of throwing.
    return completedFuture(id)
        .thenCompose(same -> present(hosted, same, from))
        .exceptionallyCompose(
            error ->
                Failures.cause(error) instanceof EntityErasedException
                    ? completedFuture(Content.ABSENT)
                    : CompletableFuture.<Content>failedFuture(error));
  }

  private <C, E, S> CompletionStage<Content> present(
      HostedType<C, E, S> hosted, String id, EntitySource from) {
    return from.get(hosted.type(), id)
        .get()
        .thenApply(answer -> of(hosted.type().name(), answer.state()));
  }
}
