package dev.converge.entity.internal.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.entity.internal.types.WireException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Compares and edits encoded states as trees. */
public final class StateTrees {
  /** Keeps every number as it was written: the scale of a decimal, and NaN. */
  private static final ObjectMapper MAPPER =
      CBORMapper.builder().disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES).build();

  private StateTrees() {}

  public static JsonNode read(byte[] bytes) {
    try {
      return MAPPER.readTree(bytes);
    } catch (IOException e) {
      throw new WireException("invalid CBOR: " + e.getMessage(), e);
    }
  }

  public static byte[] write(JsonNode tree) {
    try {
      return MAPPER.writeValueAsBytes(tree);
    } catch (IOException e) {
      throw new WireException("cannot encode a tree: " + e.getMessage(), e);
    }
  }

  /** Returns an encoded tree with the properties of every object sorted by name. */
  static byte[] withSortedKeys(byte[] bytes) {
    try {
      return MAPPER
          .writer()
          .with(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
          .writeValueAsBytes(read(bytes));
    } catch (IOException e) {
      throw new WireException("cannot encode a tree: " + e.getMessage(), e);
    }
  }

  /** Returns whether two trees are equal, where numbers of different types may be. */
  static boolean same(JsonNode one, JsonNode other) {
    return one.equals((a, b) -> a.equals(b) || sameNumber(a, b) ? 0 : 1, other);
  }

  private static boolean sameNumber(JsonNode a, JsonNode b) {
    return a.isNumber()
        && b.isNumber()
        && Double.isFinite(a.doubleValue())
        && Double.isFinite(b.doubleValue())
        && a.decimalValue().compareTo(b.decimalValue()) == 0;
  }

  /** Returns the paths of all properties, such as {@code items[].price}. */
  static Set<String> paths(JsonNode tree) {
    return paths(tree, value -> true);
  }

  /** Returns the paths of the properties whose values pass a test. */
  static Set<String> paths(JsonNode tree, Predicate<JsonNode> which) {
    Set<String> paths = new TreeSet<>();
    collect(tree, "", which, paths);
    return paths;
  }

  private static void collect(
      JsonNode node, String path, Predicate<JsonNode> which, Set<String> paths) {
    if (node.isArray()) {
      node.forEach(element -> collect(element, path + "[]", which, paths));
    }
    for (Map.Entry<String, JsonNode> property : node.properties()) {
      String below = path.isEmpty() ? property.getKey() : path + "." + property.getKey();
      if (which.test(property.getValue())) {
        paths.add(below);
      }
      collect(property.getValue(), below, which, paths);
    }
  }

  /** Removes the properties with these {@linkplain #paths paths} below {@code path}. */
  static void remove(JsonNode node, String path, Set<String> paths) {
    if (node instanceof ObjectNode object) {
      String prefix = path.isEmpty() ? "" : path + ".";
      object.properties().removeIf(property -> paths.contains(prefix + property.getKey()));
      object.properties().forEach(one -> remove(one.getValue(), prefix + one.getKey(), paths));
    } else {
      node.forEach(element -> remove(element, path + "[]", paths));
    }
  }

  /**
   * Gives {@code stored} the components that it lacks and {@code empty} has, also in nested
   * records. It follows the object and not just its tree, because an entry that a map of the empty
   * state has and the stored map lacks was removed on purpose.
   *
   * @param emptyTree the tree of {@code empty}
   */
  static void addComponents(
      JsonNode stored, @Nullable Object empty, JsonNode emptyTree, ObjectMapper mapper) {
    if (empty instanceof Optional<?> optional) {
      addComponents(stored, optional.orElse(null), emptyTree, mapper);
      return;
    }
    if (empty == null
        || empty instanceof Map
        || empty instanceof JsonNode
        || !(stored instanceof ObjectNode object)
        || !emptyTree.isObject()
        || !stored.path("@type").equals(emptyTree.path("@type"))) {
      return;
    }
    BeanDescription bean =
        mapper.getSerializationConfig().introspect(mapper.constructType(empty.getClass()));
    if (TypeGraph.hasOwnForm(bean)) {
      return;
    }
    for (BeanPropertyDefinition property : bean.findProperties()) {
      String name = property.getName();
      AnnotatedMember accessor = property.getAccessor();
      if (accessor == null || !emptyTree.has(name)) {
        continue;
      }
      if (object.has(name)) {
        accessor.fixAccess(true);
        addComponents(object.get(name), accessor.getValue(empty), emptyTree.get(name), mapper);
      } else if (!accessor.hasAnnotation(JsonInclude.class)
          && !bean.getClassInfo().hasAnnotation(JsonInclude.class)) {
        // Under @JsonInclude, absence is a stored value.
        object.set(name, emptyTree.get(name));
      }
    }
  }
}
