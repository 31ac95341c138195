package dev.converge.client;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The pages of a query, each requested when it is needed. Blocks; for one thread at a time. */
final class Pages implements Iterator<EntityPage> {
  private final Function<Find, CompletionStage<EntityPage>> request;
  private Optional<Find> remaining;

  Pages(Find query, Function<Find, CompletionStage<EntityPage>> request) {
    this.request = request;
    this.remaining = Optional.of(query);
  }

  @Override
  public boolean hasNext() {
    return remaining.isPresent();
  }

  @Override
  public EntityPage next() {
    Find query = remaining.orElseThrow(NoSuchElementException::new);
    try {
      EntityPage page = request.apply(query).toCompletableFuture().join();
      remaining = page.next().map(query::after);
      return page;
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
