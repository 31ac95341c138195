package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Reads the events that an actor has not seen, one page at a time. */
final class NewEvents {
  /** The most events of one replica in a page. */
  private static final int PAGE = 200;

  private NewEvents() {}

  /** See {@link ActorLink#read}. */
  @SuppressWarnings("unchecked") // the actor casts them back
  static CompletionStage<ActorLink.Update> read(
      EntityRuntime runtime, String key, @Nullable VersionVector after) {
    // A node that is joining or returning may lack events that the actor has written.
    String refusal = runtime.parts().replicas().refusesWrites();
    if (refusal != null) {
      return CompletableFuture.failedFuture(new EntityUnavailableException(refusal, null));
    }
    var type =
        (EntityType<?, Object, ?>) Objects.requireNonNull(runtime.types().get(Keys.typeOf(key)));
    return state(runtime, type, key)
        .thenCompose(present -> {
          if (after == null || after.covers(present.version())) {

            return CompletableFuture.completedFuture(
                new ActorLink.Update(present.state(), List.of(), present.version(), false));
          }
          List<Dot> dots = new ArrayList<>();
          for (Dot last : present.version().lastDots()) {
            long known = after.get(last.replica());
            for (long next = known + 1; next <= Math.min(last.sequence(), known + PAGE); next++) {
              dots.add(new Dot(last.replica(), next));
            }
          }
          return new Outcomes(runtime)
              .of(type, key, dots)
              .thenApply(found -> page(present, after, dots, found.outcomes()));
        });
  }

  /** The actor of a linearizable entity sees only final events, because others may still lose. */
  private static CompletionStage<EntityAnswer<?>> state(
      EntityRuntime runtime, EntityType<?, ?, ?> type, String key) {
    if (type.isLinearizable()) {
      return FinalReads.finalState(runtime, type, key, runtime.settings().askTimeout())
          .exceptionallyCompose(error ->
              CompletableFuture.failedFuture(
                  Failures.cause(error) instanceof TimeoutException
                      ? new EntityUnavailableException(
                          "its events are not final, which needs every replica that is not suspended",
                          error)
                      : error));
    }
    CompletableFuture<EntityAnswer<?>> read = new CompletableFuture<>();
    runtime.give(key, new EntityMsg.Query<>(LiveEntity::response, read));
    return read;
  }

  private static ActorLink.Update page(
      EntityAnswer<?> present,
      VersionVector after,
      List<Dot> dots,
      Map<Dot, Folded<Object>> found) {
    // A return after a suspension removes events, which later authors have then not seen.
    VersionVector reached = after.meet(present.version());
    for (Dot dot : dots) {
      if (!found.containsKey(dot)) { // compacted
        reached = reached.with(dot.replica(), dot.sequence());
      }
    }
    List<Folded<Object>> sorted = new ArrayList<>(found.values());
    sorted.sort(
        Comparator.comparing((Folded<Object> it) -> it.event().time()).thenComparing(Folded::dot));
    List<Folded<Object>> page = new ArrayList<>();
    for (Folded<Object> event : sorted) {
      Dot dot = event.dot();
      page.add(event);
      reached = reached.with(dot.replica(), dot.sequence());
      if (dot.sequence() == after.get(dot.replica()) + PAGE) {
        break; // the rest may depend on this replica's next page
      }
    }
    return new ActorLink.Update(present.state(), page, reached, !reached.covers(present.version()));
  }
}
