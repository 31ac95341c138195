package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.crdt.internal.BeyondApi26;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A reference to the local replica of one entity. It is thread-safe, cheap to create and needs no
 * closing. Operations involve other nodes only if their consistency level requires it.
 *
 * <p>Every operation may fail with:
 *
 * <ul>
 *   <li>{@link EntityUnavailableException} if the replica cannot respond now; retry later.
 *   <li>{@link EntityDamagedException} if the entity's journal is damaged; repair it.
 *   <li>{@link dev.converge.engine.fold.FoldException} if the entity's event handler or resolver
 *       threw on a stored event.
 *   <li>{@link dev.converge.engine.fold.UserCodeException} if a command's events cannot be encoded,
 *       decoded or folded, or if its handler threw an error. In that case nothing is stored. An
 *       unchecked exception from the command handler is propagated unchanged.
 * </ul>
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
public interface EntityRef<C, E, S> {
  /** Returns the entity's id. */
  String id();

  /** Calls {@link #run(Object, RunOptions)} with {@link RunOptions#DEFAULT}. */
  default CompletionStage<EntityAnswer<S>> run(C command) {
    return run(command, RunOptions.DEFAULT);
  }

  /**
   * Runs a command. Completes with the resulting state once the events are committed to the local
   * journal and to as many replicas as the write level requires.
   *
   * <p>A request that was already applied, on this or another node, is deduplicated: it is not run
   * again, and the response has the current state. A request that wrote no events or was rejected
   * is not recorded, so a retry runs it again.
   *
   * @return the response. Fails with {@link CommandRefusedException} if the entity rejects the
   *     command, with {@link WriteLevelNotReachedException} if it is committed locally but does not
   *     reach enough replicas in time, with {@link WriteOutcomeUnknownException} if it may or may
   *     not take effect, and with another {@link EntityUnavailableException} if it could not be
   *     run. Every failure but the second and the third proves that this call has no effect
   */
  CompletionStage<EntityAnswer<S>> run(C command, RunOptions options);

  /**
   * Works like {@link #run(Object, RunOptions)} if the entity meets a condition. The command runs
   * like that of a {@linkplain EntityType#linearizable linearizable} type, so it needs every
   * replica, and its condition may be tested several times. That is possible for such types and for
   * documents; any other fails with {@link CommandRefusedException}.
   *
   * <p>With {@link RunOptions#LOCAL}, a type that is not linearizable checks the condition on this
   * replica alone, and other replicas may accept concurrent commands. The condition is not checked
   * for a deduplicated request.
   *
   * @param condition must not block. Its argument has the id, state, version and parked count; the
   *     other components are empty or false
   * @return the response. Fails with {@link PreconditionFailedException} if the condition does not
   *     hold
   */
  default CompletionStage<EntityAnswer<S>> runIf(
      Predicate<EntityAnswer<S>> condition, C command, RunOptions options) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not support conditional commands");
  }

  /**
   * Returns the state of the local replica, or for a linearizable type the result of a {@linkplain
   * ReadLevel#linearizable linearizable read}.
   */
  default CompletionStage<EntityAnswer<S>> get() {
    return get(ReadLevel.local(), null);
  }

  /**
   * Returns the state of the local replica, once it satisfies the consistency level.
   *
   * @param limit the timeout; null for the {@code askTimeout} of the entities' settings
   * @return the response. Fails with {@link EntityUnavailableException} on timeout
   */
  CompletionStage<EntityAnswer<S>> get(ReadLevel level, @Nullable Duration limit);

  /**
   * Returns a page of events in fold order, each with its conflict decision. Events that are no
   * longer in memory are read from the journal. If older events were compacted, {@link
   * HistoryPage#from} reports where the page starts.
   *
   * @param from the zero-based position of the first event
   * @param limit the maximum number of events, at least 1
   */
  CompletionStage<HistoryPage<E>> history(int from, int limit);

  /**
   * Works like {@link #history(int, int)}, but the page may end early, after at least one event,
   * once about {@code maxBytes} of encoded events have been read from the journal.
   */
  default CompletionStage<HistoryPage<E>> history(int from, int limit, long maxBytes) {
    return history(from, limit);
  }

  /**
   * Works like {@link #history(int, int)}, and also returns the state after each event. A page has
   * at most 100 events, and fewer if they or the states are large; continue at {@link
   * HistoryPage#next}.
   */
  CompletionStage<HistoryWithStates<E, S>> historyWithStates(int from, int limit);

  /**
   * Returns the local replica's state after all events up to a time, including that millisecond.
   * Before the first event, this is the empty state.
   *
   * @return the response, which is final only if no further event can get that time or an earlier
   *     one. Fails with {@link HistoryCompactedException} if later events have been compacted
   */
  CompletionStage<EntityAnswer<S>> stateAt(Instant time);

  /**
   * Returns the local replica's state after an event and all that precede it in the history.
   *
   * @return the response, which is final if the event is; empty if this replica has no such event.
   *     Fails with {@link HistoryCompactedException} if the event has been compacted
   */
  CompletionStage<Optional<EntityAnswer<S>>> stateAfter(Dot event);

  /**
   * Completes once an event is final.
   *
   * @return the event with its outcome; empty if it has been final for so long that it is no longer
   *     in memory. Fails with {@link EntityUnavailableException} if the event does not arrive and
   *     become final within the timeout
   */
  CompletionStage<Optional<Folded<E>>> awaitFinal(Dot event, Duration limit);

  /**
   * Completes with the current state once all events of {@code version} have arrived and are final.
   * Fails with {@link EntityUnavailableException} on timeout.
   */
  CompletionStage<EntityAnswer<S>> awaitFinal(VersionVector version, Duration limit);

  /**
   * The final outcome of a command.
   *
   * @param answer the entity immediately after the events. If there are none, it is the command's
   *     own response, and is not marked as final
   * @param events the events of the execution that counts, in order, with their decisions
   */
  record Outcome<E, S>(EntityAnswer<S> answer, List<Folded<E>> events) {
    public Outcome {
      events = List.copyOf(events);
    }

    /**
     * Returns the first decision that does not simply apply its event, or else the first one; empty
     * for a command without events.
     */
    public Optional<Decision<E>> decision() {
      for (Folded<E> event : events) {
        if (!(event.decision() instanceof Decision.Apply)) {
          return Optional.of(event.decision());
        }
      }
      return events.stream().findFirst().map(Folded::decision);
    }
  }

  /**
   * Completes once the events of a committed command are final, which needs every replica. If
   * several nodes executed the request, the outcome is that of the execution that counts. Events
   * that have left memory are read from the journal. The wait holds no thread.
   *
   * @param written the response to a command to this entity
   * @param limit the timeout; null for the {@code askTimeout} of the entities' settings
   * @return the outcome. Fails with {@link WriteLevelNotReachedException} if it is unknown when the
   *     timeout expires, or if the events have been compacted
   */
  default CompletionStage<Outcome<E, S>> awaitOutcome(
      EntityAnswer<S> written, @Nullable Duration limit) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not support final writes");
  }

  /**
   * Returns a publisher that emits the current state, and then the state after each local or
   * replicated change. It also emits when the state is unchanged but all its events have become
   * final. A slow subscriber skips to the newest state. The entity stays in memory while it has
   * subscribers.
   *
   * <p>The publisher supports any number of subscribers. A subscription fails with one of the
   * exceptions listed for this interface if the entity stops, and completes when the node stops. In
   * both cases, subscribe again. On a node with several partitions, a subscription continues if its
   * partition closes and opens again within 30 seconds, and fails otherwise.
   */
  @BeyondApi26("only nodes implement this interface")
  Flow.Publisher<EntityAnswer<S>> changes();

  /** Returns the conflicts that await manual resolution, in fold order. */
  CompletionStage<List<OpenConflict<E>>> conflicts();

  /**
   * Submits a manual decision on a conflict. It resolves the sides that {@code options.seen}
   * covers, or all sides on this replica if that is null. A side that the user had not seen stays
   * open.
   *
   * @param conflict the {@linkplain dev.converge.engine.conflict.Escalation#id conflict's id}
   * @return the same as {@link #run(Object, RunOptions)}. Also fails with {@link
   *     CommandRefusedException} if the conflict is not open, or if the type does not support
   *     manual resolution
   */
  CompletionStage<EntityAnswer<S>> decide(Dot conflict, Choice<C> choice, RunOptions options);
}
