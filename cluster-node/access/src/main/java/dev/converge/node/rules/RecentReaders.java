package dev.converge.node.rules;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the results of one rule {@code readers}, by its arguments. A write needs the readers
 * for its admission, its response and the index of groups, and rarely changes them. Thread-safe.
 */
final class RecentReaders {
  private static final int SLOTS = 1_024;
  private static final int MAX_GROUPS = 8;

  private final AtomicReferenceArray<Slot> slots = new AtomicReferenceArray<>(SLOTS);

  private record Slot(List<JsonNode> arguments, Set<String> readers) {}

  @Nullable Set<String> get(List<JsonNode> arguments) {
    Slot slot = slots.get(indexOf(arguments));
    return slot != null && slot.arguments().equals(arguments) ? slot.readers() : null;
  }

  void put(List<JsonNode> arguments, Set<String> readers) {
    if (readers.size() <= MAX_GROUPS) {
      slots.set(indexOf(arguments), new Slot(arguments, readers));
    }
  }

  private static int indexOf(List<JsonNode> arguments) {
    return Math.floorMod(arguments.hashCode(), SLOTS);
  }
}
