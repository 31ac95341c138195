package dev.converge.pekko.entity.command;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.IndexedFold;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * One run of a linearizable command: what it saw and did. The entity fills it in before it
 * responds, and only the receiver of that response reads it.
 */
public final class Attempt {
  private final Future<?> caller;
  private VersionVector seen = VersionVector.empty();
  private HybridTimestamp time = HybridTimestamp.ZERO;
  private int events;
  private boolean isRefused;
  private @Nullable Runnable sideEffects;

  /** Creates an attempt for a caller that waits until this future is done. */
  public Attempt(Future<?> caller) {
    this.caller = caller;
  }

  /** Returns whether the caller has timed out, and may have sent the command to another node. */
  public boolean isAbandoned() {
    return caller.isDone();
  }

  /** Records the state on which the command is about to be decided. */
  public void begin(LiveEntity<?, ?, ?> live) {
    seen = live.version();
    time = live.replica().latestTime();
    events = 0;
    isRefused = false;
  }

  /** Records that the command has failed on that state, and stored nothing. */
  public void refused() {
    isRefused = true;
  }

  /** Records the number of events that the command has just created. */
  public void created(LiveEntity<?, ?, ?> live, int count) {
    events = count;
    time = live.replica().latestTime();
  }

  /** Keeps the side effects until the outcome is final. */
  public void postpone(Runnable action) {
    sideEffects = action;
  }

  public boolean isRefused() {
    return isRefused;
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
