package dev.converge.entity.internal.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The fields of an operation or command. They are discovered by running its parser on examples, so
 * they cannot disagree with that code. Immutable.
 */
public final class Form {
  private final Map<String, ObjectNode> properties = new LinkedHashMap<>();
  private final Set<String> required = new TreeSet<>();

  private Form() {}

  /** Returns the fields that {@code reader} takes. */
  public static Form of(Consumer<Fields> reader) {
    Form form = new Form();
    try {
      reader.accept(Fields.asking(form));
    } catch (BadInputException e) {
      // The example is none of its values; it has asked for its fields before it looks at them.
    }
    return form;
  }

  public void asks(String field, ObjectNode schema, boolean isRequired) {
    properties.putIfAbsent(field, schema);
    if (isRequired) {
      required.add(field);
    }
  }

  /** Returns the names of the fields. */
  public Set<String> names() {
    return new TreeSet<>(properties.keySet());
  }

  /**
   * Returns the JSON Schema: an object with these fields, and with some that have one value only.
   *
   * @param fixed their names and values
   */
  public ObjectNode schema(Map<String, String> fixed) {
    ObjectNode schema = Json.object().put("type", "object");
    Set<String> all = new TreeSet<>(required);
    all.addAll(fixed.keySet());
    schema.set("required", Json.tree(all));
    ObjectNode fields = schema.putObject("properties");
    fixed.forEach((name, value) -> fields.set(name, Schemas.oneOf(value).put("default", value)));
    properties.forEach((name, field) -> fields.set(name, (JsonNode) field.deepCopy()));
    return schema.put("additionalProperties", false);
  }
}
