package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** The room that is left in one response made of many items. Thread-safe. */
final class PageBudget {
  /** The approximate characters of a response; its tree takes several times as much heap. */
  static final long MAX_CHARS =
      Math.min(16 << 20, Math.max(4 << 20, Runtime.getRuntime().maxMemory() / 64));

  /** A value takes about 100 bytes of heap, however few characters it has. */
  private static final int MIN_CHARS_PER_VALUE = 16;

  private final AtomicLong left;

  PageBudget() {
    this(1, 1);
  }

  /** Creates the budget of {@code part} of a response's {@code all} items. */
  PageBudget(long part, long all) {
    left = new AtomicLong(MAX_CHARS * part / all);
  }

  /** Counts an item, which may exceed the room so that every response makes progress. */
  <T extends JsonNode> T spend(T item) {
    admit(item);
    return item;
  }

  /**
   * Counts an item, and returns whether any room was left before it. Threads that share a budget
   * need this single step, because all of them can find {@link #isSpent} false at once.
   */
  boolean admit(JsonNode item) {
    Size size = new Size();
    size.add(item);
    return left.getAndAdd(-Math.max(size.chars, MIN_CHARS_PER_VALUE * size.values)) > 0;
  }

  boolean isSpent() {
    return left.get() <= 0;
  }

  /** The approximate characters of a tree, and its number of values. */
  private static final class Size {
    private long chars;
    private long values;

    void add(JsonNode node) {
      values++;
      if (node.isTextual()) {
        chars += node.textValue().length() + 3L;
        return;
      }
      chars += node.isBigInteger() || node.isBigDecimal() ? node.asText().length() : 4;
      if (node.isObject()) {
        for (Map.Entry<String, JsonNode> field : node.properties()) {
          chars += field.getKey().length() + 3L;
          add(field.getValue());
        }
      } else {
        for (JsonNode element : node) {
          add(element);
        }
      }
    }
  }
}
