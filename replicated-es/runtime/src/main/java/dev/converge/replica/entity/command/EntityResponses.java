package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.value.Copies;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.wire.BatchMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds the responses of a live entity. Changes nothing. */
public final class EntityResponses {
  private EntityResponses() {}

  /** Returns the entity's current state. */
  static <S> EntityAnswer<S> current(LiveEntity<?, ?, S> live) {
    EntityMemory<S, ?> memory = live.memory();
    S state = live.state();
    boolean isFinal =
        memory.parked().isEmpty() && !memory.hasDeferred() && live.isFinalState(live.version());
    return response(live, state, live.version(), isFinal, List.of(), null);
  }

  /** Refuses a linearizable request that would miss events which this node cannot read. */
  public static void requireReadable(LiveEntity<?, ?, ?> live) {
    if (!live.memory().parked().isEmpty()) {
      throw new EntityUnavailableException(
          Keys.shown(live.kind().type().key(live.id()))
              + " has events that only newer code can read; upgrade this node, or use another",
          null);
    }
  }

  /**
   * Returns the state after the final events; null while others have left memory too, or the final
   * time divides the events of a command.
   */
  public static <S> @Nullable EntityAnswer<S> finalPart(LiveEntity<?, ?, S> live) {
    IndexedFold<S, ?> fold = live.replica().fold();
    VersionVector version = fold.releasedVector();
    if (!live.isFinal(version)) {
      return null;
    }
    Dot last = null;
    for (ReplicatedEvent<?> event : fold.eventsInMemory()) {
      if (live.isFinal(event.time())) {
        last = event.dot();
        version = version.with(last.replica(), last.sequence());
      } else {
        BatchMark mark = BatchMark.of(event.fields());
        if (mark != null && live.isFinal(mark.start(event.time()))) {
          return null;
        }
      }
    }
    S state;
    if (version.equals(live.version())) {
      state = live.state();
    } else {
      state =
          last == null
              ? fold.stateSeenBy(CausalContext.of(version))
              : fold.stateAfter(last).orElseThrow();
    }
    return response(live, state, version, true, List.of(), null);
  }

  /** Returns the current state without a token: uncommitted events have no log positions yet. */
  static <S> EntityAnswer<S> beforeCommit(LiveEntity<?, ?, S> live) {
    return new EntityAnswer<>(
        live.id(),
        live.kind().copy(live.state()),
        live.memory().shown(live.version()),
        false,
        SessionToken.EMPTY,
        List.of(),
        live.memory().parked().count());
  }

  /** Returns the response to a command whose events are stored, so that they have positions. */
  public static <S> EntityAnswer<S> afterCommit(
      LiveEntity<?, ?, S> live, CommandResult<S> result, CommandRequest request) {
    boolean isFinal = live.memory().parked().isEmpty() && live.isFinalState(result.version());
    String lost = request.seen() == null ? null : lost(live, result.written());
    return response(live, result.state(), result.version(), isFinal, result.written(), lost);
  }

  /**
   * Returns why the first of these events did not take effect as written; null if it did, or has
   * left memory.
   */
  private static <E> @Nullable String lost(LiveEntity<?, E, ?> live, List<Dot> written) {
    Optional<Folded<E>> first;
    try {
      first =
          live.memory().missed() == null
              ? written.stream().findFirst().flatMap(live::event)
              : Optional.empty();
    } catch (FoldException e) {
      return null; // a peer's event that arrived during the commit; the write is stored
    }
    return first
        .map(Folded::decision)
        .filter(decision ->
            decision instanceof Decision.Discard || decision instanceof Decision.Replace)
        .flatMap(Decision::explanation)
        .orElse(null);
  }

  private static <S> EntityAnswer<S> response(
      LiveEntity<?, ?, S> live,
      S state,
      VersionVector version,
      boolean isFinal,
      List<Dot> written,
      @Nullable String lost) {
    VersionVector seen = live.memory().positions().lsnsOf(version);
    return new EntityAnswer<>(
        live.id(),
        live.kind().copy(state),
        live.memory().shown(version),
        isFinal,
        SessionToken.of(seen),
        written,
        live.memory().parked().count(),
        positionsOf(live, written, seen),
        live.replica().latestTime(),
        lost);
  }

  /** Returns the log positions of these events, or an upper bound for those released long ago. */
  private static SessionToken positionsOf(
      LiveEntity<?, ?, ?> live, List<Dot> written, VersionVector seen) {
    VersionVector dots = VersionVector.empty();
    for (Dot dot : written) {
      dots = dots.with(dot.replica(), dot.sequence());
    }
    VersionVector lsns = written.isEmpty() ? dots : live.memory().positions().lsnsOf(dots);
    for (Dot dot : written) {
      if (lsns.get(dot.replica()) == 0) {
        lsns = lsns.with(dot.replica(), seen.get(dot.replica()));
      }
    }
    return SessionToken.of(lsns);
  }

  /** Returns the conflicts that wait for a person. */
  static <E> List<OpenConflict<E>> conflicts(LiveEntity<?, E, ?> live) {
    SessionToken token = SessionToken.of(live.memory().positions().lsnsOf(live.replica().vector()));
    List<OpenConflict<E>> open = new ArrayList<>();
    for (Escalation escalation : live.replica().openConflicts()) {
      open.add(
          new OpenConflict<>(
              live.kind().type().name(),
              live.id(),
              escalation,
              live.replica().sides(escalation.id()).stream().map(Copies::ofSide).toList(),
              token));
    }
    return open;
  }
}
