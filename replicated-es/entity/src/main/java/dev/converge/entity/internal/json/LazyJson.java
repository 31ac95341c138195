package dev.converge.entity.internal.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A JSON value that is made when it is read, measured or written, as far as that goes: of a large
 * one there need never be more in memory than a piece. Immutable if what it is made of is.
 */
public abstract sealed class LazyJson {
  private LazyJson() {}

  /**
   * Returns a value that is made at once.
   *
   * @param size about how many characters it has
   */
  public static LazyJson of(long size, Supplier<JsonNode> tree) {
    return new Whole(size, tree);
  }

  /** Returns a value that is there, and short. */
  public static LazyJson of(JsonNode tree) {
    return new Whole(tree.isTextual() ? tree.textValue().length() + 2L : 16, () -> tree);
  }

  /**
   * Returns a text of any length.
   *
   * @param size about how many characters it has
   * @param parts of it, each well-formed and short
   */
  public static LazyJson text(long size, List<Supplier<String>> parts) {
    return new Text(size, parts);
  }

  /**
   * Returns an array.
   *
   * @param order in which the elements are shown; null for that in which they come
   * @param form of an element
   */
  public static <E> LazyJson array(
      Iterable<E> elements, @Nullable Comparator<? super E> order, Function<E, LazyJson> form) {
    return new Parts<>(elements, order, null, form);
  }

  /**
   * Returns an object.
   *
   * @param order in which the fields are shown; null for that in which they come
   * @param form of a field's value
   */
  public static <V> LazyJson object(
      Iterable<Map.Entry<String, V>> fields,
      @Nullable Comparator<? super Map.Entry<String, V>> order,
      Function<V, LazyJson> form) {
    return new Parts<>(fields, order, Map.Entry::getKey, field -> form.apply(field.getValue()));
  }

  /** Returns an object with these fields, in the order of the map. */
  public static LazyJson object(Map<String, LazyJson> fields) {
    return object(fields.entrySet(), null, value -> value);
  }

  /** Builds the whole tree. */
  public abstract JsonNode tree();

  /**
   * Estimates the length in characters, stopping once it exceeds {@code most}. O(the smaller of
   * both); nothing is sorted or rendered.
   */
  public abstract long size(long most);

  /** Returns whether it has at most about {@code most} characters. */
  public final boolean fits(long most) {
    return size(most) <= most;
  }

  /**
   * Returns what {@link Json#show} makes of the tree, in pieces of about 64 KiB, each made when it
   * is asked for.
   *
   * @param isNumbersAsText whether numbers come as texts, see {@link Numbers#asTexts}
   */
  public final Iterator<byte[]> pieces(boolean isNumbersAsText) {
    return new JsonPieces(this, isNumbersAsText);
  }

  static final class Whole extends LazyJson {
    private final long size;
    private final Supplier<JsonNode> tree;

    private Whole(long size, Supplier<JsonNode> tree) {
      this.size = size;
      this.tree = tree;
    }

    @Override
    public JsonNode tree() {
      return tree.get();
    }

    @Override
    public long size(long most) {
      return size;
    }
  }

  static final class Text extends LazyJson {
    private final long size;
    private final List<Supplier<String>> parts;

    private Text(long size, List<Supplier<String>> parts) {
      this.size = size;
      this.parts = parts;
    }

    Iterator<Supplier<String>> parts() {
      return parts.iterator();
    }

    @Override
    public JsonNode tree() {
      return Json.text(parts.stream().map(Supplier::get).collect(Collectors.joining()));
    }

    @Override
    public long size(long most) {
      return size;
    }
  }

  /** An array, or an object if its parts have names. */
  static final class Parts<E> extends LazyJson {
    private final Iterable<E> parts;
    private final @Nullable Comparator<? super E> order;
    private final @Nullable Function<E, String> name;
    private final Function<E, LazyJson> form;

    private Parts(
        Iterable<E> parts,
        @Nullable Comparator<? super E> order,
        @Nullable Function<E, String> name,
        Function<E, LazyJson> form) {
      this.parts = parts;
      this.order = order;
      this.name = name;
      this.form = form;
    }

    boolean isObject() {
      return name != null;
    }

    /** A part, with its name in an object. */
    record Part(@Nullable String name, LazyJson value) {}

    /**
     * Returns the parts as they are shown. Of all that is to be sorted there is a list, but no
     * form.
     */
    Iterator<Part> inOrder() {
      Iterator<E> each = sorted().iterator();
      return new Iterator<>() {
        @Override
        public boolean hasNext() {
          return each.hasNext();
        }

        @Override
        public Part next() {
          E part = each.next();
          return new Part(name == null ? null : name.apply(part), form.apply(part));
        }
      };
    }

    private Iterable<E> sorted() {
      if (order == null) {
        return parts;
      }
      List<E> sorted = new ArrayList<>();
      parts.forEach(sorted::add);
      sorted.sort(order);
      return sorted;
    }

    @Override
    public JsonNode tree() {
      ObjectNode object = Json.object();
      ArrayNode array = Json.array();
      for (Iterator<Part> each = inOrder(); each.hasNext(); ) {
        Part part = each.next();
        if (part.name() == null) {
          array.add(part.value().tree());
        } else {
          object.set(part.name(), part.value().tree());
        }
      }
      return isObject() ? object : array;
    }

    @Override
    public long size(long most) {
      long size = 2;
      for (E part : parts) {
        size += 1 + (name == null ? 0 : name.apply(part).length() + 3);
        size += form.apply(part).size(most - size);
        if (size > most) {
          break;
        }
      }
      return size;
    }
  }
}
