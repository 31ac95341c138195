package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.IndexedFold;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * One run of a linearizable command: what it saw and did. A command runs again if it turns out to
 * have missed an event. In each <em>round</em>, the waiting commands of an entity run in a row, and
 * then wait together until their outcomes are final. The entity fills an attempt in before it
 * responds, and only the receiver of that response reads it.
 */
public final class Attempt {
  private enum Stage {
    /** It has not reached its entity yet. */
    WAITING,
    /** Its caller no longer waits, or its batch has failed, so it never runs. */
    SKIPPED,
    /** Another event came between it and its predecessor, so it waits for the next round. */
    DEFERRED,
    RUN
  }

  private final Future<?> caller;
  private final @Nullable Attempt previous;
  private Stage stage = Stage.WAITING;
  private VersionVector seen = VersionVector.empty();
  private VersionVector left = VersionVector.empty();
  private HybridTimestamp time = HybridTimestamp.ZERO;
  private int events;
  private boolean isRefused;
  private @Nullable Runnable sideEffects;

  /**
   * Creates an attempt for a caller that waits until this future is done.
   *
   * @param previous the attempt that must run immediately before this one
   */
  public Attempt(Future<?> caller, @Nullable Attempt previous) {
    this.caller = caller;
    this.previous = previous;
  }

  /**
   * Records the state on which the command is about to be decided.
   *
   * @return false if it must not run, because it is {@linkplain #isDeferred deferred}, or its
   *     caller has timed out and may have sent it to another node
   */
  public boolean begin(LiveEntity<?, ?, ?> live) {
    seen = live.version();
    left = seen;
    time = live.replica().latestTime();
    events = 0;
    isRefused = false;
    Attempt before = predecessor();
    if (caller.isDone()) {
      stage = Stage.SKIPPED;
    } else if (before == null || (before.stage == Stage.RUN && before.left.equals(seen))) {
      stage = Stage.RUN;
    } else {
      stage = Stage.DEFERRED;
    }
    return stage == Stage.RUN;
  }

  private @Nullable Attempt predecessor() {
    Attempt before = previous;
    while (before != null && before.stage == Stage.SKIPPED) {
      before = before.previous;
    }
    return before;
  }

  /** Records that the command has failed on that state, and stored nothing. */
  public void refused(LiveEntity<?, ?, ?> live) {
    // The state may include events of earlier attempts, which an entity that must reload does not
    // store.
    isRefused = !live.isSpoiled() || predecessor() == null;
    stage = isRefused ? stage : Stage.DEFERRED;
  }

  /**
   * Records that the command's batch has failed, and stored nothing.
   *
   * @param isRefusal whether a part was refused, as opposed to unavailable
   */
  public void failedInBatch(boolean isRefusal) {
    stage = stage == Stage.WAITING ? Stage.SKIPPED : stage;
    isRefused = isRefusal && stage == Stage.RUN;
    left = seen;
    events = 0;
  }

  /** Records that the command's events need a fold of the journal, after which it begins again. */
  public void interrupted() {
    stage = Stage.WAITING;
  }

  /**
   * Returns whether the command must wait for the next round. If it ran after an event of another
   * node, it could be applied although an earlier command of its sender has lost.
   */
  public boolean isDeferred() {
    return stage == Stage.DEFERRED;
  }

  /** Records the number of events that the command has just created. */
  public void created(LiveEntity<?, ?, ?> live, int count) {
    events = count;
    left = live.version();
    time = live.replica().latestTime();
  }

  /** Keeps the side effects until the outcome is final. */
  public void postpone(Runnable action) {
    sideEffects = action;
  }

  public boolean isRefused() {
    return isRefused;
  }

  /** Returns the events of the state before the command. */
  public VersionVector seen() {
    return seen;
  }

  /** Returns the events of the state after the command. */
  public VersionVector left() {
    return left;
  }

  public int events() {
    return events;
  }

  /** Returns the time of the last event that the command saw or wrote. */
  public HybridTimestamp time() {
    return time;
  }

  public void runSideEffects() {
    if (sideEffects != null) {
      sideEffects.run();
    }
  }

  /**
   * Returns whether the command saw the final state at its {@link #time}; false if that is unknown,
   * because events that it missed have left memory. Call it once that time is final.
   */
  public boolean sawFinalState(LiveEntity<?, ?, ?> live) {
    IndexedFold<?, ?> fold = live.replica().fold();
    for (ReplicatedEvent<?> event : fold.eventsInMemory()) {
      if (event.time().compareTo(time) <= 0
          && !seen.contains(event.dot())
          && (!event.fields().isLinearizable()
              || fold.find(event.dot()).flatMap(Folded::effect).isPresent())) {
        return false;
      }
    }
    return seen.covers(fold.releasedVector());
  }
}
