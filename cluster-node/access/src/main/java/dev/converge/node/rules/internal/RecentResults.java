package dev.converge.node.rules.internal;

import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the results of one rule, by its {@linkplain Expression#arguments arguments}. A rule is
 * a pure function of them, so no entry ever becomes invalid. Thread-safe.
 */
final class RecentResults<R> {
  private static final int SLOTS = 1_024;

  private final AtomicReferenceArray<Slot<R>> slots = new AtomicReferenceArray<>(SLOTS);

  private record Slot<R>(List<Object> arguments, R result) {}

  @Nullable R get(List<Object> arguments) {
    Slot<R> slot = slots.get(indexOf(arguments));
    return slot != null && slot.arguments().equals(arguments) ? slot.result() : null;
  }

  void put(List<Object> arguments, R result) {
    slots.set(indexOf(arguments), new Slot<>(arguments, result));
  }

  private static int indexOf(List<Object> arguments) {
    return Math.floorMod(arguments.hashCode(), SLOTS);
  }
}
