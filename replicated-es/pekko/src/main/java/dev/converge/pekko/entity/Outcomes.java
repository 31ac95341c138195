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
   * The result of a look-up. An event is in neither part if its entity is erased, or if compaction
   * has removed the history from which it would be folded.
   *
   * @param parked the events that only newer code can fold
   */
  public record Found<E>(Map<Dot, Folded<E>> outcomes, Set<Dot> parked) {}

  /**
   * Returns the outcomes of some events of an entity.
   *
   * @param type the entity's
   */
  public <E> CompletionStage<Found<E>> of(
      EntityType<?, E, ?> type, String key, Collection<Dot> dots) {
    CompletableFuture<InMemory<E>> found = new CompletableFuture<>();
    hosting.give(key, new EntityMsg.Look<>(live -> inMemory(live, dots), found));
    return found
        .thenCompose(
            live ->
                live.others().isEmpty()
                    ? CompletableFuture.completedFuture(new Found<>(live.found(), live.parked()))
                    : CompletableFuture.supplyAsync(
                        () -> new Found<>(old(type, key, live), live.parked()), hosting.blocking()))
        .exceptionallyCompose(
            error ->
                hosting.isErased(key)
                    ? CompletableFuture.completedFuture(new Found<E>(Map.of(), Set.of()))
                    : CompletableFuture.failedFuture(error));
  }

  /**
   * The part of the answer that a live entity gives.
   *
   * @param others those that have left memory
   * @param gone the end of what has
   */
  private record InMemory<E>(
      Map<Dot, Folded<E>> found, Set<Dot> parked, Set<Dot> others, Place gone) {}

  @SuppressWarnings("unchecked") // the entity is of that type
  private static <E> InMemory<E> inMemory(LiveEntity<?, ?, ?> live, Collection<Dot> dots) {
    Map<Dot, Folded<E>> found = new TreeMap<>();
    Set<Dot> others = new HashSet<>();
    Set<Dot> parked = new HashSet<>();
    Place gone = live.gone();
    for (Dot dot : dots) {
      Optional<Folded<E>> event = (Optional<Folded<E>>) (Optional<?>) live.event(dot);
      event.ifPresent(folded -> found.put(dot, folded));
      if (event.isEmpty() && gone.dots().contains(dot)) {
        others.add(dot);
      } else if (event.isEmpty() && live.memory().parked().contains(dot)) {
        parked.add(dot);
      }
    }
    return new InMemory<>(found, parked, others, gone);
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
