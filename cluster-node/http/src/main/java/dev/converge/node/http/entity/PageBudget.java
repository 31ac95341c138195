package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.builtin.KeyedJson;
import dev.converge.entity.internal.builtin.SortedTree;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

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
    Size size = Size.of(item);
    return admit(size.chars, size.valueChars);
  }

  /** Works like {@link #admit(JsonNode)}, and renders only the members that it has not measured. */
  <V> boolean admit(KeyedJson<V> item) {
    Size shell = Size.of(item.shell());
    return admit(
        shell.chars + item.members().sum(new Chars<>(item.render())),
        shell.valueChars + item.members().sum(new Values<>(item.render())));
  }

  private boolean admit(long chars, long valueChars) {
    return left.getAndAdd(-Math.max(chars, valueChars)) > 0;
  }

  boolean isSpent() {
    return left.get() <= 0;
  }

  private record Chars<V>(Function<V, JsonNode> render) implements SortedTree.Measure<V> {
    @Override
    public long of(String key, V value) {
      return key.length() + 3L + Size.of(render.apply(value)).chars;
    }
  }

  private record Values<V>(Function<V, JsonNode> render) implements SortedTree.Measure<V> {
    @Override
    public long of(String key, V value) {
      return Size.of(render.apply(value)).valueChars;
    }
  }

  /** The approximate characters of a tree, and the least that its values count as. */
  private static final class Size {
    private long chars;
    private long valueChars;

    static Size of(JsonNode node) {
      Size size = new Size();
      size.add(node);
      return size;
    }

    void add(JsonNode node) {
      valueChars += MIN_CHARS_PER_VALUE;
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
