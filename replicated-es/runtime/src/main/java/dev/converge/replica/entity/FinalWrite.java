package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.entity.internal.value.Copies;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityRef.Outcome;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.entity.command.WriteProgress;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.storage.HistoryFold.Position;
import dev.converge.replica.entity.storage.PastEvent;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One wait for the final outcome of a committed command. It waits until the command's events are
 * final, and reads their decisions and the state after them from memory or the journal. If another
 * execution of the request counts, it does the same for that one.
 */
public final class FinalWrite<C, E, S> {
  private static final Logger LOG = Loggers.of(FinalWrite.class);

  private final EntityRuntime runtime;
  private final EntityType<C, E, S> type;
  private final String key;
  private final EntityAnswer<S> written;
  private final Duration limit;
  private final long deadline;

  FinalWrite(
      EntityRuntime runtime, EntityType<C, E, S> type, EntityAnswer<S> written, Duration limit) {
    this.runtime = runtime;
    this.type = type;
    this.key = type.key(written.id());
    this.written = written;
    this.limit = limit;
    this.deadline = runtime.nanoTime() + limit.toNanos();
  }

  /**
   * What one fold has of some final events.
   *
   * @param after the entity after the last of them; null unless the fold has that one
   * @param gone the end of what the fold has released
   */
  private record Found<E, S>(
      List<Folded<E>> events, @Nullable EntityAnswer<S> after, Position gone) {}

  CompletionStage<Outcome<E, S>> outcome() {
    if (written.written().isEmpty()) {
      // Only a linearizable type orders this command among the others.
      return CompletableFuture.completedFuture(
          new Outcome<>(with(written, type.isLinearizable(), null), List.of()));
    }
    long last = written.token().positions().get(runtime.self());
    Runnable release = runtime.awaited.hold(key, Math.max(0, last - written.written().size()));
    return Failures.attempt(() -> read(written.written()))
        .whenComplete((_, _) -> release.run())
        .thenCompose(this::ofCountedExecution)
        .thenApply(FinalWrite::outcomeOf)
        .exceptionally(error -> {
          throw failure(Failures.cause(error));
        });
  }

  /**
   * A retry names only a request's first event, and an earlier execution may have arrived since.
   */
  private CompletionStage<Found<E, S>> ofCountedExecution(Found<E, S> found) {
    Folded<E> first = found.events().get(0);
    OriginId id = first.event().originId();
    if (id == null) {
      return CompletableFuture.completedFuture(found);
    }
    Dot counted = Objects.requireNonNullElse(first.duplicateOf(), first.dot());
    return ask(live -> live.memory().replica().fold().events(id.request()))
        .thenApply(dots -> dots.contains(counted) ? dots : List.of(counted))
        .thenCompose(dots ->
            dots.equals(written.written()) ? CompletableFuture.completedFuture(found) : read(dots));
  }

  /** Waits until consecutive events of one replica are final, and reads all of them. */
  private CompletionStage<Found<E, S>> read(List<Dot> dots) {
    Dot last = dots.getLast();
    VersionVector version = VersionVector.empty().with(last.replica(), last.sequence());
    return ask(live -> live.memory().finalFrom(version))
        .thenCompose(time ->
            runtime
                .awaitFinal(time, left())
                .thenCompose(_ -> ask(live -> inMemory(live, dots, time))))
        .thenCompose(found ->
            found.events().size() == dots.size()
                ? CompletableFuture.completedFuture(found)
                : CompletableFuture.supplyAsync(
                    () -> withReleased(found, dots), runtime.blocking()));
  }

  /** An entity lags behind its replica's final time while it has events that it cannot fold. */
  private @Nullable Found<E, S> inMemory(
      LiveEntity<C, E, S> live, List<Dot> dots, HybridTimestamp time) {
    return live.isFinal(time) ? find(live.memory(), dots, live.gone()) : null;
  }

  private Found<E, S> withReleased(Found<E, S> newer, List<Dot> dots) {
    List<Dot> released = dots.subList(0, dots.size() - newer.events().size());
    List<PastEvent<S, E>> older =
        runtime.readOld(
            type,
            key,
            storage ->
                runtime
                    .oldEvents()
                    .find(storage, Set.copyOf(released), List.of(), true, newer.gone()));
    if (older.size() < released.size()) {
      throw new EntityUnavailableException(
          "its events have been compacted (converge.entities.retention), so read the entity instead",
          null);
    }
    List<Folded<E>> events = new ArrayList<>();
    older.forEach(one -> events.add(asFinal(one.outcome())));
    events.addAll(newer.events());
    PastEvent<S, E> last = older.getLast();
    EntityAnswer<S> after =
        newer.after() != null
            ? newer.after()
            : after(
                last.outcome().event(),
                Objects.requireNonNull(last.state()),
                last.version(),
                last.lsns(),
                dots);
    return new Found<>(events, after, newer.gone());
  }

  /** A fold marks its events lazily. */
  private static <E> Folded<E> asFinal(Folded<E> it) {
    return Copies.ofOutcome(
        new Folded<>(it.event(), it.decision(), it.concurrentWith(), it.duplicateOf(), true));
  }

  private Found<E, S> find(EntityMemory<S, E> memory, List<Dot> dots, Position gone) {
    IndexedFold<S, E> fold = memory.replica().fold();
    List<Folded<E>> events = new ArrayList<>();
    for (Dot dot : dots) {
      fold.find(dot).map(FinalWrite::asFinal).ifPresent(events::add);
    }
    return new Found<>(events, after(memory, dots), gone);
  }

  private @Nullable EntityAnswer<S> after(EntityMemory<S, E> memory, List<Dot> dots) {
    IndexedFold<S, E> fold = memory.replica().fold();
    Dot last = dots.getLast();
    VersionVector version = fold.releasedVector();
    for (ReplicatedEvent<E> event : fold.eventsInMemory()) {
      version = version.with(event.dot().replica(), event.dot().sequence());
      if (event.dot().equals(last)) {
        VersionVector seen = memory.positions().lsnsOf(version);
        return after(event, fold.stateAfter(last).orElseThrow(), version, seen, dots);
      }
    }
    return null;
  }

  private EntityAnswer<S> after(
      ReplicatedEvent<E> last, S state, VersionVector version, VersionVector seen, List<Dot> dots) {
    VersionVector place = VersionVector.empty().with(last.replica(), seen.get(last.replica()));
    return new EntityAnswer<>(
        written.id(),
        Copies.of(state),
        version,
        true,
        SessionToken.of(seen),
        dots,
        0,
        SessionToken.of(place),
        last.time(),
        null);
  }

  private static <E, S> Outcome<E, S> outcomeOf(Found<E, S> found) {
    EntityAnswer<S> after = Objects.requireNonNull(found.after());
    String lost =
        new Outcome<>(after, found.events())
            .decision()
            .filter(it -> it instanceof Decision.Discard || it instanceof Decision.Replace)
            .flatMap(Decision::explanation)
            .orElse(null);
    return new Outcome<>(with(after, true, lost), found.events());
  }

  public static <S> EntityAnswer<S> with(
      EntityAnswer<S> it, boolean isFinal, @Nullable String lost) {
    return new EntityAnswer<>(
        it.id(),
        it.state(),
        it.version(),
        isFinal,
        it.token(),
        it.written(),
        it.parked(),
        it.place(),
        it.time(),
        lost);
  }

  /** Completes with the first result of a query that is not null. */
  @SuppressWarnings("unchecked") // the key names an entity of this type
  private <A> CompletionStage<A> ask(Function<LiveEntity<C, E, S>, @Nullable A> query) {
    CompletableFuture<A> response = new CompletableFuture<>();
    runtime.give(
        key, new EntityMsg.Await<>(live -> query.apply((LiveEntity<C, E, S>) live), response));
    return response.orTimeout(left().toMillis(), TimeUnit.MILLISECONDS);
  }

  private Duration left() {
    return Duration.ofNanos(Math.max(1_000_000, deadline - runtime.nanoTime()));
  }

  /** The command is committed, so no failure may look as if it had not run. */
  private RuntimeException failure(Throwable cause) {
    if (cause instanceof TimeoutException) {
      return new WriteLevelNotReachedException(
          "the write is committed locally and will be replicated; within "
              + limit.toMillis()
              + " ms it did not become final, which needs every replica that is not suspended. Repeat it with the same"
              + " idempotency key to learn its outcome",
          written);
    }
    return committed(cause, written);
  }

  /** Returns the exception for a committed command whose final outcome cannot be read. */
  static RuntimeException committed(Throwable cause, EntityAnswer<?> written) {
    if (cause instanceof EntityErasedException || cause instanceof WriteLevelNotReachedException) {
      return (RuntimeException) cause;
    }
    if (!(cause instanceof EntityUnavailableException)) {
      LOG.warn("cannot read the final outcome of a command to '{}'", written.id(), cause);
    }
    return new WriteLevelNotReachedException(
        "the write is committed, but its final outcome is unknown: " + WriteProgress.reason(cause),
        written);
  }
}
