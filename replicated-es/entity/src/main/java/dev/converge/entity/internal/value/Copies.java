package dev.converge.entity.internal.value;

import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.Judged;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Deep copies of states and events. A codec cannot do this job: a type need not have one for its
 * states, and it would cost immutable states their speed.
 */
public final class Copies {
  /** For an opaque value that nothing modifies, the way to get another like it. */
  private static final WeakIdentityMap<Supplier<?>> SOURCES = new WeakIdentityMap<>();

  private Copies() {}

  /**
   * Returns a value that behaves like this one, and shares only immutable parts, {@link Constants}
   * and opaque parts with it.
   */
  public static <T> T of(T value) {
    return Immutability.isProved(value) ? value : orReproduced(value, Copy.of(value));
  }

  @SuppressWarnings("unchecked") // the source gave the value
  static <T> T orReproduced(T value, Copy<T> copy) {
    Supplier<?> source = copy.isOpaque() ? SOURCES.get(value) : null;
    return source == null ? copy.value() : (T) source.get();
  }

  static boolean hasSource(Object value) {
    return SOURCES.get(value) != null;
  }

  /** Returns a value from a decoder, so that its copies keep the constants that the codec gave. */
  public static <T> T decoded(Supplier<T> decoder) {
    T value = decoder.get();
    if (Immutability.isProved(value)) {
      return value;
    }
    Copy<T> copy = Copy.of(value);
    return copy.hasOnlyContainers() ? value : reproducible(value, copy, decoder);
  }

  /** Asks the source of a value again, to find its constants, and for each copy if it is opaque. */
  static <T> T reproducible(T value, Copy<T> copy, Supplier<T> source) {
    boolean hasNewConstants = copy.learnConstants(source.get());
    if ((hasNewConstants ? Copy.of(value) : copy).isOpaque()) {
      SOURCES.putIfAbsent(value, source);
    }
    return value;
  }

  /**
   * Explains why a state has no exact copy; null if it has, or if only exempt fields prevent it.
   */
  public static @Nullable String obstacle(Object state) {
    return Immutability.isProved(state) ? null : Copy.of(state).obstacle();
  }

  /** Copies the application's objects in the outcome of an event. */
  public static <E> Folded<E> ofOutcome(Folded<E> it) {
    return new Folded<>(
        ofEvent(it.event()),
        ofDecision(it.decision()),
        it.concurrentWith(),
        it.duplicateOf(),
        it.isFinal());
  }

  /** Copies the application's objects in a side of a conflict. */
  public static <E> Judged<E> ofSide(Judged<E> it) {
    return new Judged<>(ofEvent(it.event()), ofDecision(it.decision()), it.duplicateOf());
  }

  static <E> ReplicatedEvent<E> ofEvent(ReplicatedEvent<E> it) {
    E payload = of(it.payload());
    return payload == it.payload()
        ? it
        : new ReplicatedEvent<>(
            it.dot(),
            it.time(),
            it.context(),
            it.schemaVersion(),
            it.originId(),
            it.fields(),
            it.hash(),
            payload);
  }

  static <E> Decision<E> ofDecision(Decision<E> decision) {
    return decision instanceof Decision.Replace<E> it
        ? new Decision.Replace<>(of(it.event()), it.reason())
        : decision;
  }
}
