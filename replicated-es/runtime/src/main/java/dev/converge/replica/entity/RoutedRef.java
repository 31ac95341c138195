package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.entity.internal.DefaultLevels;
import dev.converge.pekko.Choice;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.HistoryWithStates;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.entity.command.BulkRef;
import dev.converge.replica.entity.command.CommandGuard;
import dev.converge.replica.entity.command.Guardable;
import dev.converge.replica.entity.command.OrderedRef;
import dev.converge.replica.entity.command.SessionRef;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A reference that finds the entity's partition for each call, and so outlasts its reopening. */
public final class RoutedRef<C, E, S>
    implements Guardable<C, E, S>,
        BulkRef<C, E, S>,
        OrderedRef<C>,
        SessionRef<C, S>,
        ActorLink.Source {
  private final EntityRoute route;
  private final EntityType<C, E, S> type;
  private final String id;
  private final @Nullable Supplier<CompletionStage<CommandGuard<S>>> guards;
  private final boolean isBulk;

  /** Creates a reference to an entity of the route's partition. */
  public RoutedRef(EntityRoute route, EntityType<C, E, S> type, String id) {
    this(route, type, id, null, false);
  }

  private RoutedRef(
      EntityRoute route,
      EntityType<C, E, S> type,
      String id,
      @Nullable Supplier<CompletionStage<CommandGuard<S>>> guards,
      boolean isBulk) {
    this.route = route;
    this.type = type;
    this.id = id;
    this.guards = guards;
    this.isBulk = isBulk;
  }

  @Override
  public EntityRef<C, E, S> guardedBy(Supplier<CompletionStage<CommandGuard<S>>> guards) {
    return new RoutedRef<>(route, type, id, guards, isBulk);
  }

  @Override
  public EntityRef<C, E, S> inBulk() {
    return new RoutedRef<>(route, type, id, guards, true);
  }

  @Override
  public ActorLink attach(ActorLink.Actor actor) {
    return route.ref(type, id).attach(actor);
  }

  private <A> CompletionStage<A> call(Function<EntityRef<C, E, S>, CompletionStage<A>> request) {
    EntityRef<C, E, S> ref;
    try {
      ref = isBulk ? BulkRef.of(route.ref(type, id)) : route.ref(type, id);
    } catch (EntityUnavailableException e) {
      return CompletableFuture.failedFuture(e);
    }
    return request.apply(guards == null ? ref : Guardable.guard(ref, guards));
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public CompletionStage<EntityAnswer<S>> run(C command, RunOptions options) {
    return call(ref -> ref.run(command, options));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> runAfter(
      SessionToken session, C command, RunOptions options) {
    return call(ref -> SessionRef.run(ref, session, command, options));
  }

  @Override
  public CompletionStage<?> runInOrder(C command) {
    return call(ref -> OrderedRef.run(ref, command).thenApply(_ -> true));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> runIf(
      Predicate<EntityAnswer<S>> condition, C command, RunOptions options) {
    return call(ref -> ref.runIf(condition, command, options));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> get() {
    return get(DefaultLevels.read(type), null);
  }

  @Override
  public CompletionStage<EntityAnswer<S>> get(ReadLevel level, @Nullable Duration limit) {
    return call(ref -> ref.get(level, limit));
  }

  @Override
  public CompletionStage<HistoryPage<E>> history(int from, int limit) {
    return call(ref -> ref.history(from, limit));
  }

  @Override
  public CompletionStage<HistoryPage<E>> history(int from, int limit, long maxBytes) {
    return call(ref -> ref.history(from, limit, maxBytes));
  }

  @Override
  public CompletionStage<HistoryWithStates<E, S>> historyWithStates(int from, int limit) {
    return call(ref -> ref.historyWithStates(from, limit));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> stateAt(Instant time) {
    return call(ref -> ref.stateAt(time));
  }

  @Override
  public CompletionStage<Optional<EntityAnswer<S>>> stateAfter(Dot event) {
    return call(ref -> ref.stateAfter(event));
  }

  @Override
  public CompletionStage<Optional<Folded<E>>> awaitFinal(Dot event, Duration limit) {
    return call(ref -> ref.awaitFinal(event, limit));
  }

  @Override
  public CompletionStage<EntityAnswer<S>> awaitFinal(VersionVector version, Duration limit) {
    return call(ref -> ref.awaitFinal(version, limit));
  }

  @Override
  public CompletionStage<Outcome<E, S>> awaitOutcome(
      EntityAnswer<S> written, @Nullable Duration limit) {
    return committed(written, call(ref -> ref.awaitOutcome(written, limit)));
  }

  /** Keeps an unavailable partition from looking as if a committed command had not run. */
  public static <A> CompletionStage<A> committed(EntityAnswer<?> written, CompletionStage<A> wait) {
    return wait.exceptionallyCompose(error ->
        CompletableFuture.failedFuture(FinalWrite.committed(Failures.cause(error), written)));
  }

  @Override
  public Flow.Publisher<EntityAnswer<S>> changes() {
    return subscriber ->
        route.subscribe(type, id, Objects.requireNonNull(subscriber, "subscriber"));
  }

  @Override
  public CompletionStage<List<OpenConflict<E>>> conflicts() {
    return call(EntityRef::conflicts);
  }

  @Override
  public CompletionStage<EntityAnswer<S>> decide(
      Dot conflict, Choice<C> choice, RunOptions options) {
    return call(ref -> ref.decide(conflict, choice, options));
  }
}
