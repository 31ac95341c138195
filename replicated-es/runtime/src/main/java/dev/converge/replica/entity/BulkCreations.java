package dev.converge.replica.entity;

import dev.converge.replica.entity.memory.EntityMemory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the first command of each new entity in a bulk write, and keeps none of these entities in
 * memory. Their turns run back to back, without a hand-off between threads. Thread-safe.
 *
 * <p>The command runs in an ordinary {@link EntityProcessor}, whose handle takes the key's slot as
 * one that is already leaving memory. So the rules for leaving entities settle every race: no
 * second actor starts, rows from peers reach the inbox, and later work waits in the {@link
 * Registry}, which also gets back whatever the actor has not answered.
 */
final class BulkCreations {
  /** The most turns before the thread is offered to other tasks. */
  private static final int BURST = 128;

  private final Registry.Directory directory;
  private final Executor executor;
  private final BiFunction<EntityHandle, ActorState, Mailbox.@Nullable Actor> actors;
  private final Consumer<List<Registry.Stopped>> onStop;
  private final int maxLive;
  private final int maxStarted;

  /** Half of the processors; the journal's thread and the parsing of requests need the others. */
  private final int maxThreads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

  // Guarded by this:
  private final Queue<Runnable> turns = new ArrayDeque<>();
  private final Queue<Runnable> unstarted = new ArrayDeque<>();
  private final List<Registry.Stopped> stopped = new ArrayList<>();
  private int started;
  private int threads;

  /**
   * Creates an instance.
   *
   * @param onStop passes actors that have stopped to the registry
   */
  BulkCreations(
      Registry.Directory directory,
      EntityCache.Limits limits,
      Executor executor,
      BiFunction<EntityHandle, ActorState, Mailbox.@Nullable Actor> actors,
      Consumer<List<Registry.Stopped>> onStop) {
    this.directory = directory;
    this.executor = executor;
    this.actors = actors;
    this.onStop = onStop;
    this.maxLive = limits.maxLive();
    long fit = limits.bytes() / EntityMemory.BASE_BYTES;
    this.maxStarted = Math.clamp(fit / 4, 1, EntityCache.MAX_ARRIVING);
  }

  /** Accepts a write, unless its entity is in use; the caller then sends it the usual way. */
  boolean offer(String key, EntityMsg.Work write) {
    if (directory.inFlight.any(key) || directory.slots.size() >= maxLive) {
      return false;
    }
    ActorState state = new ActorState(directory.bytes);
    EntityHandle handle = new EntityHandle(key, state, directory.maxWaiting);
    handle.cacheEntry.neverStays();
    if (directory.slots.putIfAbsent(key, handle) != null) {
      return false;
    }
    // Only now is it certain that no earlier work is overtaken, and that a stop waits for this.
    if (directory.inFlight.any(key) || directory.isStopping) {
      state.clean = true;
      onStop.accept(List.of(new Registry.Stopped(handle, state)));
      return false;
    }
    Creation creation = new Creation(handle, state);
    Mailbox mailbox = new Mailbox(creation, creation::actor, creation);
    handle.give(write);
    handle.started(mailbox::tell);
    mailbox.start();
    return true;
  }

  private void queue(Runnable turn, boolean isFirst) {
    synchronized (this) {
      (isFirst ? unstarted : turns).add(turn);
      if (threads == maxThreads || (isFirst && started == maxStarted)) {
        return;
      }
      threads++;
    }
    executor.execute(this::runTurns);
  }

  private void runTurns() {
    boolean hasMore = true;
    try {
      for (int i = 0; i < BURST && hasMore; i++) {
        Runnable turn = next();
        hasMore = turn != null;
        if (turn != null) {
          turn.run();
        }
      }
    } finally {
      // Together, so that the registry is not woken for each.
      List<Registry.Stopped> entities = takeStopped();
      if (!entities.isEmpty()) {
        onStop.accept(entities);
      }
      if (hasMore) {
        executor.execute(this::runTurns);
      }
    }
  }

  /** Returns the next turn, or null, which ends the calling thread's share. */
  private synchronized @Nullable Runnable next() {
    if (!turns.isEmpty()) {
      return turns.remove();
    }
    if (started < maxStarted && !unstarted.isEmpty()) {
      started++;
      return unstarted.remove();
    }
    threads--;
    return null;
  }

  private synchronized void ended(Registry.Stopped entity) {
    started--;
    stopped.add(entity);
  }

  private synchronized List<Registry.Stopped> takeStopped() {
    List<Registry.Stopped> all = List.copyOf(stopped);
    stopped.clear();
    return all;
  }

  /** Runs the turns of one entity, and stops it as soon as it no longer waits for the journal. */
  private final class Creation implements Executor, Mailbox.Listener {
    private final EntityHandle handle;
    private final ActorState state;
    private boolean isQueued;

    Creation(EntityHandle handle, ActorState state) {
      this.handle = handle;
      this.state = state;
    }

    Mailbox.@Nullable Actor actor() {
      return actors.apply(handle, state);
    }

    @Override
    public void execute(Runnable turn) {
      boolean isFirst = !isQueued;
      isQueued = true;
      queue(turn, isFirst);
    }

    @Override
    public void turnEnded(boolean awaitsJournal) {
      if (!awaitsJournal) {
        handle.tell(new EntityMsg.Stop());
      }
    }

    @Override
    public void stopped() {
      ended(new Registry.Stopped(handle, state));
    }
  }
}
