package dev.converge.node.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Pieces of JSON Schema, in the part of it that OpenAPI 3.0 has too. Each call makes its own. */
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

  /** Returns the schema of one of these strings. */
  public static ObjectNode oneOf(String... names) {
    return text().set("enum", Json.tree(names));
  }

  /** Returns the schema of a boolean. */
  public static ObjectNode flag() {
    return Json.object().put("type", "boolean");
  }

  /**
   * Returns the schema of a whole number. It may be larger than what generated clients have for it,
   * which is 64 bits.
   */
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

  /** Returns the schema of an object with values of one kind under any names. */
  public static ObjectNode map(ObjectNode values) {
    return Json.object().put("type", "object").set("additionalProperties", values);
  }

  /**
   * Returns the schema of an object with these fields, and others that may come with a later
   * version.
   */
  public static ObjectNode object(Map<String, ObjectNode> fields) {
    ObjectNode schema = Json.object().put("type", "object");
    schema.set("required", Json.tree(new TreeSet<>(fields.keySet())));
    ObjectNode properties = schema.putObject("properties");
    new TreeMap<>(fields).forEach((name, field) -> properties.set(name, field));
    return schema.put("additionalProperties", true);
  }

  /** Returns a schema that is described elsewhere in the document. */
  public static ObjectNode named(String name) {
    return Json.object().put("$ref", "#/components/schemas/" + name);
  }
}
