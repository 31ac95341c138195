package dev.converge.node.rules.internal;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.pekko.Choice;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.HistoryWithStates;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.replica.entity.command.CommandGuard;
import dev.converge.replica.entity.command.Guardable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An entity in a tree, whose writes are guarded with the {@link Ancestors} that they need.
 *
 * @param sources gives each write ancestors of its own, so that none is older than the write
 */
record ChildRef<C, E, S>(
    EntityRef<C, E, S> ref,
    String key,
    Supplier<Ancestors> sources,
    Function<Ancestors, CommandGuard<S>> guards)
    implements EntityRef<C, E, S> {
  private CompletionStage<EntityAnswer<S>> write(
      Function<EntityRef<C, E, S>, CompletionStage<EntityAnswer<S>>> write) {
    Ancestors ancestors = sources.get();
    EntityRef<C, E, S> guarded =
        Guardable.guard(ref, () -> ancestors.load(key).thenApply(_ -> guards.apply(ancestors)));
    return Ancestors.retrying(
        Ancestors.RETRIES_PER_WRITE, ancestors::load, () -> write.apply(guarded));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> run(C command, RunOptions options) {
    return write(guarded -> guarded.run(command, options));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> runIf(
      Predicate<EntityAnswer<S>> condition, C command, RunOptions options) {
    return write(guarded -> guarded.runIf(condition, command, options));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> decide(
      Dot conflict, Choice<C> choice, RunOptions options) {
    return write(guarded -> guarded.decide(conflict, choice, options));
  }

  @Override
  public String id() {
    return ref.id();
  }

  @Override
  public CompletionStage<EntityAnswer<S>> get() {
    return ref.get();
  }

  @Override
  public CompletionStage<EntityAnswer<S>> get(ReadLevel level, @Nullable Duration limit) {
    return ref.get(level, limit);
  }

  @Override
  public CompletionStage<HistoryPage<E>> history(int from, int limit) {
    return ref.history(from, limit);
  }

  @Override
  public CompletionStage<HistoryWithStates<E, S>> historyWithStates(int from, int limit) {
    return ref.historyWithStates(from, limit);
  }

  @Override
  public CompletionStage<EntityAnswer<S>> stateAt(Instant time) {
    return ref.stateAt(time);
  }

  @Override
  public CompletionStage<Optional<EntityAnswer<S>>> stateAfter(Dot event) {
    return ref.stateAfter(event);
  }

  @Override
  public CompletionStage<Optional<Folded<E>>> awaitFinal(Dot event, Duration limit) {
    return ref.awaitFinal(event, limit);
  }

  @Override
  public CompletionStage<EntityAnswer<S>> awaitFinal(VersionVector version, Duration limit) {
    return ref.awaitFinal(version, limit);
  }

  @Override
  public CompletionStage<Outcome<E, S>> awaitOutcome(
      EntityAnswer<S> written, @Nullable Duration limit) {
    return ref.awaitOutcome(written, limit);
  }

  @Override
  public Flow.Publisher<EntityAnswer<S>> changes() {
    return ref.changes();
  }

  @Override
  public CompletionStage<List<OpenConflict<E>>> conflicts() {
    return ref.conflicts();
  }
}
