package dev.converge.node.http.server;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.json.Form;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.ApiSpec;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.node.store.StoreType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Each type's input as JSON Schema, derived from the code that parses it. {@code /v1/types} shows
 * the schemas unchanged, and {@code /v1/openapi.json} under the class names for generated clients.
 */
public final class TypeSchemas {
  private TypeSchemas() {}

  /** Returns the operations of a type of the store, by name. */
  public static Map<String, ObjectNode> operations(StoreType<?> type) {
    Map<String, ObjectNode> schemas = new LinkedHashMap<>();
    type.operations()
        .forEach((op, form) -> schemas.put(op, form.schema(named("type", type.name(), "op", op))));
    return schemas;
  }

  /** Returns the commands of a type of entities, by name. */
  public static Map<String, ObjectNode> commands(HostedType<?, ?, ?> type) {
    Map<String, ObjectNode> schemas = new LinkedHashMap<>();
    for (String name : type.commands()) {
      Form form = Form.of(fields -> type.command(name, fields));
      schemas.put(name, form.schema(Map.of("command", name)));
    }
    return schemas;
  }

  private static Map<String, String> named(String a, String valueOfA, String b, String valueOfB) {
    Map<String, String> fixed = new LinkedHashMap<>();
    fixed.put(a, valueOfA);
    fixed.put(b, valueOfB);
    return fixed;
  }

  /**
   * Returns the schemas of each store type, such as {@code TextInsert} and {@code TextValue}, and
   * their unions {@code Operation} and {@code Value}.
   */
  static Map<String, ObjectNode> ofStore() {
    Map<String, ObjectNode> schemas = new LinkedHashMap<>();
    List<String> all = new ArrayList<>();
    List<String> values = new ArrayList<>();
    for (String name : StoreType.names()) {
      StoreType<?> type = StoreType.named(name);
      operations(type)
          .forEach((op, schema) -> {
            all.add(className(name, op));
            if (schema.get("properties").has("update")) {
              schema.withObjectProperty("properties").set("update", Schemas.named("Operation"));
            }
            schemas.put(className(name, op), schema);
          });
      ObjectNode value =
          Schemas.object(
              Map.of("key", Schemas.text(), "type", Schemas.oneOf(name), "value", type.schema()));
      value.withObjectProperty("properties").set("shadowed", Schemas.map(Schemas.any()));
      value.withObjectProperty("properties").set("late", Schemas.flag());
      values.add(className(name, "value"));
      schemas.put(className(name, "value"), value);
    }
    schemas.put("Operation", oneOf(all));
    schemas.put("Value", oneOf(values, "type", StoreType.names()));
    return schemas;
  }

  /**
   * Returns the schemas {@code CartCommand}, one of {@code CartAdd} and the others, and {@code
   * CartEntity}.
   */
  static Map<String, ObjectNode> of(HostedType<?, ?, ?> type) {
    String name = type.type().name();
    Map<String, ObjectNode> schemas = new LinkedHashMap<>();
    List<String> all = new ArrayList<>();
    commands(type)
        .forEach((command, schema) -> {
          all.add(className(name, command));
          schemas.put(className(name, command), schema);
        });
    schemas.put(className(name, "command"), oneOf(all, "command", type.commands()));
    ObjectNode entity = ApiSpec.schema("Entity");
    entity.withObjectProperty("properties").set("state", Schemas.named(className(name, "state")));
    schemas.put(className(name, "entity"), entity);
    schemas.put(className(name, "state"), type.stateSchema());
    return schemas;
  }

  private static ObjectNode oneOf(List<String> names) {
    ObjectNode schema = Json.object();
    ArrayNode each = schema.putArray("oneOf");
    names.forEach(name -> each.add(Schemas.named(name)));
    return schema;
  }

  /** Returns a union schema with a discriminator field. */
  private static ObjectNode oneOf(List<String> names, String field, Iterable<String> values) {
    ObjectNode schema = oneOf(names);
    ObjectNode mapping =
        schema.putObject("discriminator").put("propertyName", field).putObject("mapping");
    int i = 0;
    for (String value : values) {
      mapping.put(value, "#/components/schemas/" + names.get(i++));
    }
    return schema;
  }

  /**
   * Builds a class name, such as {@code CartSetQuantity} from {@code cart} and {@code setQuantity}.
   */
  static String className(String... parts) {
    StringBuilder name = new StringBuilder();
    for (String part : String.join("-", parts).split("[^A-Za-z0-9]+")) {
      if (!part.isEmpty()) {
        name.append(Character.toUpperCase(part.charAt(0))).append(part.substring(1));
      }
    }
    return name.toString();
  }
}
