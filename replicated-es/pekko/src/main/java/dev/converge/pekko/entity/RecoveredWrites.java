package dev.converge.pekko.entity;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.engine.fold.Folded;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.entity.command.EventRecovery;
import dev.converge.pekko.entity.command.LiveEntity;
import dev.converge.pekko.wire.EventRecord;
import dev.converge.pekko.wire.RecoveringResolver;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Looks up the writes that a {@link RecoveringResolver} compares a recovered event with. */
final class RecoveredWrites {
  private RecoveredWrites() {}

  private record Writers<E>(@Nullable RecoveringResolver<?, E> resolver, List<Dot> unseen) {}

  /**
   * Returns the writers of an entity's state that do not supersede a recovered event, although it
   * had not seen them. They may have left memory, so this cannot be decided inside the entity. A
   * writer that arrives meanwhile counts as later.
   */
  static <E> CompletionStage<Set<Dot>> notLater(
      EntityRuntime runtime,
      EntityType<?, E, ?> type,
      String key,
      EventRecord former,
      CausalContext seen) {
    if (former.fields().originalTime() != null) {
      return CompletableFuture.completedFuture(Set.of()); // the fold compares the times
    }
    CompletableFuture<Writers<E>> found = new CompletableFuture<>();
    runtime.give(
        key, new EntityMsg.Query<>(live -> RecoveredWrites.<Object, E>writers(live, seen), found));
    return found.thenCompose(writers -> notLater(runtime, type, key, former, writers));
  }

  @SuppressWarnings("unchecked") // the entity is of that type
  private static <S, E> Writers<E> writers(LiveEntity<?, ?, ?> any, CausalContext seen) {
    LiveEntity<?, E, S> live = (LiveEntity<?, E, S>) any;
    RecoveringResolver<S, E> resolver = EventRecovery.resolver(live);
    return new Writers<>(
        resolver,
        resolver == null
            ? List.of()
            : resolver.writers(live.state()).stream()
                .filter(EventRecovery.isUnseen(live, seen))
                .toList());
  }

  private static <E> CompletionStage<Set<Dot>> notLater(
      EntityRuntime runtime,
      EntityType<?, E, ?> type,
      String key,
      EventRecord former,
      Writers<E> writers) {
    RecoveringResolver<?, E> resolver = writers.resolver();
    if (resolver == null || writers.unseen().isEmpty()) {
      return CompletableFuture.completedFuture(Set.of());
    }
    return new Outcomes(runtime)
        .of(type, key, writers.unseen())
        .thenApply(
            found -> {
              Set<Dot> dots = new HashSet<>(writers.unseen());
              for (Folded<E> writer : found.outcomes().values()) {
                if (writer.event().time().compareTo(former.time()) > 0
                    && writer.effect().filter(resolver::overwrites).isPresent()) {
                  dots.remove(writer.dot());
                }
              }
              return dots;
            });
  }
}
