package dev.converge.edge.client.internal.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The fields of a JSON object, which are rendered when they are first used. */
final class LazyFields extends AbstractMap<String, JsonNode> {
  private final Supplier<JsonNode> render;
  private final Map<String, Supplier<JsonNode>> shortcuts;
  private @Nullable Map<String, JsonNode> fields;

  private LazyFields(Supplier<JsonNode> render, Map<String, Supplier<JsonNode>> shortcuts) {
    this.render = render;
    this.shortcuts = shortcuts;
  }

  /** Returns an object that equals the one from {@code render}, which must never change. */
  static JsonNode of(Supplier<JsonNode> render) {
    return new ObjectNode(JsonNodeFactory.instance, new LazyFields(render, Map.of()));
  }

  /** Works like {@link #of(Supplier)}, and gives one field without rendering the others. */
  static JsonNode of(Supplier<JsonNode> render, String name, Supplier<JsonNode> field) {
    return new ObjectNode(JsonNodeFactory.instance, new LazyFields(render, Map.of(name, field)));
  }

  @Override
  public synchronized @Nullable JsonNode get(@Nullable Object name) {
    Supplier<JsonNode> shortcut = fields == null && name != null ? shortcuts.get(name) : null;
    return shortcut == null ? fields().get(name) : shortcut.get();
  }

  private synchronized Map<String, JsonNode> fields() {
    if (fields == null) {
      Map<String, JsonNode> rendered = new LinkedHashMap<>();
      render.get().properties().forEach(field -> rendered.put(field.getKey(), field.getValue()));
      fields = rendered;
    }
    return fields;
  }

  @Override
  public Set<Map.Entry<String, JsonNode>> entrySet() {
    return fields().entrySet();
  }

  @Override
  public @Nullable JsonNode put(String name, JsonNode value) {
    return fields().put(name, value);
  }
}
