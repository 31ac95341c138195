package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.replica.entity.memory.Unsettled;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The part of an actor's state that outlasts it. It has one holder at a time: the registry passes
 * it to the actor's mailbox at the start, and gets it back in the message that reports the stop.
 * Other threads see it only as an {@link EntityStatus}.
 */
final class ActorState implements EntityStatus {
  /** The work being stored. */
  List<EntityMsg.Work> committing = List.of();

  /** Work taken from the inbox that has to wait. */
  List<EntityMsg.Work> backlog = new ArrayList<>();

  /** Callers waiting for a condition. */
  final List<EntityMsg.Await<?>> waiters = new ArrayList<>();

  final List<Feed<?>> feeds = new ArrayList<>();

  /** True if the actor stopped while stored events were waiting for a fold of the journal. */
  boolean hasUnfoldedRows;

  /** True if the actor stopped normally. */
  boolean clean;

  /** The failure that stops the actor, if any. */
  @Nullable RuntimeException reason;

  /** True if the journal refused a commit as too old. */
  boolean fenced;

  volatile @Nullable Unsettled unsettled;
  volatile boolean hasChanged;
  volatile boolean isWatched;
  volatile boolean isAwaited;
  volatile long parked;
  volatile List<Dot> cameTooLate = List.of();
  private volatile long bytes;

  /** The sum of {@link #bytes} over all live entities. */
  private final AtomicLong totalBytes;

  ActorState(AtomicLong totalBytes) {
    this.totalBytes = totalBytes;
  }

  /** Records the estimated heap of the entity. */
  void weighs(long estimate) {
    totalBytes.addAndGet(estimate - bytes);
    bytes = estimate;
  }

  /**
   * Takes the backlog, or else the next batch of the inbox. The backlog is not extended, so that it
   * stays bounded while commands keep failing.
   */
  List<EntityMsg.Work> takeWork(Inbox inbox) {
    if (backlog.isEmpty()) {
      return inbox.take();
    }
    inbox.unattended();
    List<EntityMsg.Work> work = backlog;
    backlog = new ArrayList<>();
    return work;
  }

  @Override
  public @Nullable Unsettled unsettled() {
    return unsettled;
  }

  @Override
  public boolean hasChanged() {
    return hasChanged;
  }

  @Override
  public boolean isWatched() {
    return isWatched;
  }

  @Override
  public boolean isAwaited() {
    return isAwaited;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public long parked() {
    return parked;
  }

  @Override
  public List<Dot> cameTooLate() {
    return cameTooLate;
  }
}
