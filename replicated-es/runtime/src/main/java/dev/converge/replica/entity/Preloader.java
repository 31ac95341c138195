package dev.converge.replica.entity;

import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.wire.EventHead;
import dev.converge.replica.wire.LogEntry;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Loads the entities that receive many events from other nodes but no requests at this one. Only a
 * live entity writes snapshots, so the first request after a failover would otherwise fold its
 * whole history, and its journal could not be compacted. Thread-safe.
 */
final class Preloader {
  /** An entity is loaded at each multiple of this in a replica's event sequence. */
  static final int EVENTS = FoldLimits.DEFAULT.fewEvents();

  /** Few, so that requests do not queue behind these loads. */
  static final int AT_ONCE = 2;

  /** An entity that finds no room is offered again after its next {@link #EVENTS} events. */
  static final int MAX_WAITING = 10_000;

  private final Predicate<String> hasSnapshots;
  private final Function<String, CompletionStage<?>> load;
  private final Executor executor;
  private final Set<String> waiting = new LinkedHashSet<>();
  private int loading;

  /**
   * Creates the preloader.
   *
   * @param hasSnapshots tells by an entity's key whether its type is hosted and has a state codec
   * @param load completes when the entity is live, or has failed
   */
  Preloader(
      Predicate<String> hasSnapshots,
      Function<String, CompletionStage<?>> load,
      Executor executor) {
    this.hasSnapshots = hasSnapshots;
    this.load = load;
    this.executor = executor;
  }

  /** Notes a committed event of an entity that is not live. Does not block. */
  void committed(LogEntry.Event event) {
    if (sequence(event) % EVENTS == 0 && hasSnapshots.test(event.key()) && add(event.key())) {
      executor.execute(this::loadNext);
    }
  }

  /** Returns an event's number among those of its replica and entity. */
  static long sequence(LogEntry.Event event) {
    EventRecord known = event.known();
    try {
      return (known != null ? known.dot() : EventHead.of(event.encoded()).dot()).sequence();
    } catch (IllegalArgumentException unreadable) {
      return 1; // the entity reports it when it is loaded
    }
  }

  /** Returns whether another load may start. */
  private synchronized boolean add(String key) {
    if (waiting.size() < MAX_WAITING) {
      waiting.add(key);
    }
    boolean mayStart = loading < AT_ONCE;
    loading += mayStart ? 1 : 0;
    return mayStart;
  }

  private void loadNext() {
    String key = next();
    if (key != null) {
      load.apply(key).whenCompleteAsync((_, _) -> loadNext(), executor);
    }
  }

  private synchronized @Nullable String next() {
    Iterator<String> keys = waiting.iterator();
    if (!keys.hasNext()) {
      loading--;
      return null;
    }
    String key = keys.next();
    keys.remove();
    return key;
  }
}
