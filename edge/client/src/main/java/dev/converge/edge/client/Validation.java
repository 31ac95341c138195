package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.crypto.Sealing;
import dev.converge.edge.client.internal.crypto.SealedDocument;
import dev.converge.edge.client.internal.store.FileReference;
import dev.converge.edge.client.internal.view.EngineView;
import dev.converge.edge.protocol.internal.Decision;
import dev.converge.entity.internal.builtin.PathEdits;
import dev.converge.node.entity.PathEdit;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The application's validators. As on the nodes, a write is refused only for errors that it causes,
 * so a document that a merge or a stricter validator has made invalid stays editable.
 */
final class Validation {
  private final Map<String, Validator> validators = new ConcurrentHashMap<>();
  private final Loop loop;
  private final DeviceTypes types;
  private final ViewCache views;

  Validation(Loop loop, DeviceTypes types, ViewCache views) {
    this.loop = loop;
    this.types = types;
    this.views = views;
  }

  void set(String type, Validator validator) {
    if (!types.get(type).isDocument()) {
      throw new IllegalArgumentException(
          "a validator requires a document type, but '" + type + "' is not one");
    }
    validators.put(type, validator);
  }

  /**
   * Throws {@link RefusedException} if a command is invalid. Call it under the lock of the loop.
   */
  void check(EntityName name, JsonNode given) {
    Validator validator = validators.get(name.type());
    JsonNode command = validator != null && Decision.is(given) ? Decision.choose(given) : given;
    if (validator == null
        || !command.isObject()
        || command.path("command").asText().equals("restore")) {
      return;
    }
    ViewCache.CachedView cached = views.of(name, types.get(name.type()));
    EngineView<?, ?, ?>.Stack trial = cached.stack.fork();
    if (trial.add(command) != null || trial.value().path("deleted").booleanValue()) {
      return; // the type's own refusal follows, or nothing is left to validate
    }
    Map<String, JsonNode> before = fields(name, cached.stack.value());
    Map<String, JsonNode> after = fields(name, trial.value());
    Map<String, String> errors = new TreeMap<>(validator.errors(copy(after)));
    if (!errors.isEmpty() && (trial.awaitsFields() || !isWhole(name, command, before))) {
      Map<String, String> earlier = validator.errors(copy(before));
      List<String> changed = new ArrayList<>();
      PathEdits.between(before, after).forEach(edit -> changed.add(pointer(edit)));
      errors
          .entrySet()
          .removeIf(error ->
              error.getValue().equals(earlier.get(error.getKey()))
                  && changed.stream().noneMatch(path -> isWithin(error.getKey(), path)));
    }
    if (!errors.isEmpty()) {
      throw RefusedException.invalid(name, errors);
    }
  }

  /** Returns whether a command gives the document all its fields, as far as the device can tell. */
  private boolean isWhole(EntityName name, JsonNode command, Map<String, JsonNode> before) {
    boolean isNew =
        loop.state().isFetched(name) || name.id().contains(loop.state().self().author() + ".");
    return before.isEmpty() && (isNew || command.path("command").asText().equals("replace"));
  }

  private Map<String, JsonNode> fields(EntityName name, JsonNode stored) {
    Sealing sealing = types.sealing(name.type());
    JsonNode value = sealing == null ? stored : new SealedDocument(sealing, name, stored).value();
    Map<String, JsonNode> fields = new TreeMap<>();
    value
        .path("fields")
        .properties()
        .forEach(field -> fields.put(field.getKey(), field.getValue()));
    fields.keySet().removeIf(FileReference::isMarker);
    return fields;
  }

  private static JsonNode copy(Map<String, JsonNode> fields) {
    ObjectNode object = Json.object();
    fields.forEach((field, value) -> object.set(field, value.deepCopy()));
    return object;
  }

  private static String pointer(PathEdit edit) {
    StringBuilder pointer = new StringBuilder();
    for (String field : edit.path()) {
      pointer.append('/').append(field.replace("~", "~0").replace("/", "~1"));
    }
    return pointer.toString();
  }

  private static boolean isWithin(String pointer, String parent) {
    return pointer.equals(parent) || pointer.startsWith(parent + "/");
  }
}
