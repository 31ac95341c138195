package dev.converge.projection.query;

import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityRef;
import dev.converge.replica.threads.Failures;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds events in their entity's history. The position of a final event is the same on every node
 * and survives compaction, so it serves as Pekko's sequence number.
 */
final class Histories {
  /** Bounds the encoded events of one page. */
  static final long PAGE_BYTES = 4L << 20;

  private static final int PROBE = 32;

  private Histories() {}

  /** Returns the zero-based position of a final event; empty if compaction has removed it. */
  static CompletionStage<OptionalInt> positionOf(
      EntityRef<?, ?, ?> entity, ReplicatedEvent<?> event) {
    // The event follows all that its author had seen, and usually few others.
    int guess = (int) Math.min(event.context().size(), Integer.MAX_VALUE - 1);
    return search(entity, event, 0, Integer.MAX_VALUE, guess);
  }

  /** Searches from {@code low} up to, but excluding, {@code high}. */
  private static CompletionStage<OptionalInt> search(
      EntityRef<?, ?, ?> entity, ReplicatedEvent<?> event, int low, int high, int guess) {
    if (low >= high) {
      return CompletableFuture.completedFuture(OptionalInt.empty());
    }
    return entity
        .history(guess, PROBE, PAGE_BYTES)
        .thenCompose(page -> {
          List<? extends Folded<?>> events = page.events();
          for (int i = 0; i < events.size(); i++) {
            if (events.get(i).dot().equals(event.dot())) {
              return CompletableFuture.completedFuture(OptionalInt.of(page.from() + i));
            }
          }
          boolean isLater =
              !events.isEmpty()
                  && ReplicatedEvent.TOTAL_ORDER.compare(event, events.get(0).event()) > 0;
          int from = isLater ? page.next() : low;
          int to = Math.min(isLater ? high : guess, page.total());
          return search(entity, event, from, to, (from + to) >>> 1);
        });
  }

  /** Returns the result of a read, or {@code erased} if its entity has been erased meanwhile. */
  static <T> CompletionStage<T> unlessErased(CompletionStage<T> read, T erased) {
    return read.exceptionallyCompose(error ->
        Failures.cause(error) instanceof EntityErasedException
            ? CompletableFuture.completedFuture(erased)
            : CompletableFuture.failedFuture(error));
  }

  /** Returns whether an event has an effect, and is therefore emitted. */
  static boolean counts(Folded<?> outcome) {
    return outcome.duplicateOf() == null && outcome.effect().isPresent();
  }
}
