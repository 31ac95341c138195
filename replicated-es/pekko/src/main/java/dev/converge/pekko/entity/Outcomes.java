package dev.converge.pekko.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.fold.Folded;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.entity.Stretch.Place;
import dev.converge.pekko.entity.Stretch.Wanted;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A look-up of event outcomes, from the live entity or else from a fold of old events. */
public final class Outcomes {
  private final EntityRuntime hosting;

  public Outcomes(EntityRuntime hosting) {
    this.hosting = hosting;
  }

  /**
   * Returns the outcomes of some events of an entity; those that are not there are left out, as are
   * all of an entity that is erased.
   *
   * @param type the entity's
   */
  public <E> CompletionStage<Map<Dot, Folded<E>>> of(
      EntityType<?, E, ?> type, String key, Collection<Dot> dots) {
    CompletableFuture<InMemory<E>> found = new CompletableFuture<>();
    hosting.give(key, new EntityMsg.Look<>(live -> inMemory(live, dots), found));
    return found
        .thenCompose(
            live ->
                live.others().isEmpty()
                    ? CompletableFuture.completedFuture(live.found())
                    : CompletableFuture.supplyAsync(() -> old(type, key, live), hosting.blocking()))
        .exceptionallyCompose(
            error ->
                hosting.isErased(key)
                    ? CompletableFuture.completedFuture(Map.of())
                    : CompletableFuture.failedFuture(error));
  }

  /**
   * The part of the answer that a live entity gives.
   *
   * @param others those that have left memory
   * @param gone the end of what has
   */
  private record InMemory<E>(Map<Dot, Folded<E>> found, Set<Dot> others, Place gone) {}

  @SuppressWarnings("unchecked") // the entity is of that type
  private static <E> InMemory<E> inMemory(LiveEntity<?, ?, ?> live, Collection<Dot> dots) {
    Map<Dot, Folded<E>> found = new TreeMap<>();
    Set<Dot> others = new HashSet<>();
    Place gone = live.gone();
    for (Dot dot : dots) {
      Optional<Folded<E>> event = (Optional<Folded<E>>) (Optional<?>) live.event(dot);
      event.ifPresent(folded -> found.put(dot, folded));
      if (event.isEmpty() && gone.dots().contains(dot)) {
        others.add(dot);
      }
    }
    return new InMemory<>(found, others, gone);
  }

  /** Reads events that have left memory. */
  private <C, E, S> Map<Dot, Folded<E>> old(
      EntityType<C, E, S> type, String key, InMemory<E> live) {
    return hosting.lookAtOld(
        type,
        key,
        Wanted.events(live.others()),
        live.gone(),
        replica -> {
          Map<Dot, Folded<E>> found = new TreeMap<>(live.found());
          for (Dot dot : live.others()) {
            replica.eventByDot(dot).ifPresent(folded -> found.put(dot, folded));
          }
          return found;
        });
  }
}
