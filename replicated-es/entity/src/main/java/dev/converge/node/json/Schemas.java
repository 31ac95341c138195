package dev.converge.node.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Builders for the subset of JSON Schema that OpenAPI 3.0 supports. Each call returns a new node.
 */
public final class Schemas {
  private Schemas() {}

  /** Returns the schema of any JSON value. */
  public static ObjectNode any() {
    return Json.object();
  }

  /** Returns the schema of a string. */
  public static ObjectNode text() {
    return Json.object().put("type", "string");
  }

  /** Returns the schema of a string that must be one of {@code names}. */
  public static ObjectNode oneOf(String... names) {
    return text().set("enum", Json.tree(names));
  }

  /** Returns the schema of a boolean. */
  public static ObjectNode flag() {
    return Json.object().put("type", "boolean");
  }

  /** Returns the schema of an integer. Values may exceed the 64 bits that generated clients use. */
  public static ObjectNode integer() {
    return Json.object().put("type", "integer").put("format", "int64");
  }

  /** Returns the schema of a string or a number. */
  public static ObjectNode textOrNumber() {
    ObjectNode schema = Json.object();
    schema.putArray("oneOf").add(text()).add(Json.object().put("type", "number"));
    return schema;
  }

  /** Returns the schema of an array. */
  public static ObjectNode array(ObjectNode elements) {
    return Json.object().put("type", "array").set("items", elements);
  }

  /** Returns the schema of an object with arbitrary keys whose values match {@code values}. */
  public static ObjectNode map(ObjectNode values) {
    return Json.object().put("type", "object").set("additionalProperties", values);
  }

  /**
   * Returns the schema of an object with these fields. Additional fields are allowed, because later
   * releases may add them.
   */
  public static ObjectNode object(Map<String, ObjectNode> fields) {
    ObjectNode schema = Json.object().put("type", "object");
    schema.set("required", Json.tree(new TreeSet<>(fields.keySet())));
    ObjectNode properties = schema.putObject("properties");
    new TreeMap<>(fields).forEach((name, field) -> properties.set(name, field));
    return schema.put("additionalProperties", true);
  }

  /** Returns a reference to a schema that is defined elsewhere in the document. */
  public static ObjectNode named(String name) {
    return Json.object().put("$ref", "#/components/schemas/" + name);
  }
}
