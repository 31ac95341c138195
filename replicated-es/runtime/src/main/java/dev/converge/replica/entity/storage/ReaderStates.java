package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.VersionVector;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The states that readers of old events received last, to which their next events are applied. A
 * reader whose state is gone continues from a stored one. The most recent entity stays whatever its
 * size, but only softly reachable. Thread-safe.
 */
public final class ReaderStates {
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final int MAX_READERS = 8;
  private static final int ENTRY_BYTES = 400;

  private final LongSupplier nanoTime;
  private final long maxBytes;

  /** Least recently written first. */
  private final Map<Key, Readers> entities = new LinkedHashMap<>();

  private long bytes;

  /** The state after exactly these events. */
  record Held<S>(VersionVector version, S state, long bytes) {
    long events() {
      return HistoryFold.Position.of(version).events();
    }
  }

  private record Key(long generation, String entity) {}

  private record Readers(SoftReference<List<Held<?>>> states, long bytes, long writtenAt) {}

  public ReaderStates(LongSupplier nanoTime, long maxBytes) {
    this.nanoTime = nanoTime;
    this.maxBytes = maxBytes;
  }

  /** Returns the states of an entity in one generation of its {@link ResultStore}. */
  <S> Of<S> of(long generation, String entity) {
    return new Of<>(new Key(generation, entity));
  }

  /** The states of one entity. */
  final class Of<S> {
    private final Key key;

    private Of(Key key) {
      this.key = key;
    }

    /** Returns the latest state that has no event beyond a version, or null. */
    @SuppressWarnings("unchecked") // an entity is always read with its own type
    @Nullable Held<S> within(VersionVector version) {
      return (Held<S>)
          statesOf(key).stream()
              .filter(one -> version.covers(one.version()))
              .max(Comparator.comparingLong(Held::events))
              .orElse(null);
    }

    /** Keeps the state after an event, in place of the one that it was computed from. */
    void put(PastEvent<S, ?> event, @Nullable Held<S> former) {
      List<Held<?>> states = new ArrayList<>();
      S state = Objects.requireNonNull(event.state());
      states.add(new Held<>(event.version(), state, ENTRY_BYTES + event.stateBytes()));
      statesOf(key).stream()
          .filter(one -> one != former)
          .limit(MAX_READERS - 1)
          .forEach(states::add);
      replace(key, states);
    }
  }

  private synchronized List<Held<?>> statesOf(Key key) {
    Readers readers = entities.get(key);
    List<Held<?>> states = readers == null ? null : readers.states().get();
    return states == null ? List.of() : states;
  }

  private synchronized void replace(Key key, List<Held<?>> states) {
    long size = states.stream().mapToLong(Held::bytes).sum();
    while (size > maxBytes && states.size() > 1) {
      size -= states.remove(states.size() - 1).bytes();
    }
    Readers former = entities.remove(key);
    bytes += size - (former == null ? 0 : former.bytes());
    evictWhile(_ -> bytes > maxBytes);
    entities.put(key, new Readers(new SoftReference<>(states), size, nanoTime.getAsLong()));
  }

  /** Drops the states of readers that have stopped. */
  public synchronized void expire() {
    long now = nanoTime.getAsLong();
    evictWhile(oldest -> now - oldest.writtenAt() > KEPT_NANOS);
  }

  private void evictWhile(Predicate<Readers> condition) {
    for (Iterator<Readers> all = entities.values().iterator(); all.hasNext(); ) {
      Readers oldest = all.next();
      if (!condition.test(oldest)) {
        return;
      }
      bytes -= oldest.bytes();
      all.remove();
    }
  }
}
