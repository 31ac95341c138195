package dev.converge.node.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The table {@code openapi.txt}, read: what the routes take and answer. */
public final class ApiTable {
  /**
   * One operation.
   *
   * @param query names of parameters
   * @param headers names of headers
   * @param body the schema of its body; empty for none
   * @param answers a status each, with what comes with it behind a colon
   */
  public record Operation(
      String id,
      String method,
      String path,
      String tag,
      List<String> query,
      List<String> headers,
      String body,
      List<String> answers,
      String summary) {}

  /** A parameter's type and description. */
  record Parameter(String type, String description) {}

  private static final ApiTable TABLE = read();

  private final List<Operation> operations = new ArrayList<>();
  private final Map<String, Parameter> parameters = new LinkedHashMap<>();
  private final Map<String, ObjectNode> schemas = new LinkedHashMap<>();

  private ApiTable() {}

  public static List<Operation> operations() {
    return TABLE.operations;
  }

  static Parameter parameter(String name) {
    return Objects.requireNonNull(TABLE.parameters.get(name), name);
  }

  static Map<String, ObjectNode> schemas() {
    return TABLE.schemas;
  }

  static ObjectNode schema(String name) {
    return Objects.requireNonNull(TABLE.schemas.get(name), name).deepCopy();
  }

  private static ApiTable read() {
    ApiTable table = new ApiTable();
    String section = "";
    boolean isAnswer = false;
    for (String line : text().split("\n")) {
      if (line.startsWith("[")) {
        section = line;
      } else if (line.isEmpty()) {
        isAnswer = section.equals("[schemas]");
      } else if (!line.startsWith("#")) {
        table.add(section, Stream.of(line.split("\\|", -1)).map(String::strip).toList(), isAnswer);
      }
    }
    return table;
  }

  private void add(String section, List<String> cells, boolean isAnswer) {
    String name = cells.get(0);
    switch (section) {
      case "[operations]" -> {
        List<String> route = words(cells.get(1));
        operations.add(
            new Operation(
                name,
                route.get(0),
                route.get(1),
                cells.get(2),
                words(cells.get(3)),
                words(cells.get(4)),
                cells.get(5),
                words(cells.get(6)),
                cells.get(7)));
      }
      case "[parameters]" -> parameters.put(name, new Parameter(cells.get(1), cells.get(2)));
      default -> schemas.put(name, schema(words(cells.get(1)), isAnswer));
    }
  }

  private static String text() {
    try (InputStream in = ApiTable.class.getResourceAsStream("openapi.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> words(String cell) {
    return cell.isEmpty() ? List.of() : List.of(cell.split(" +"));
  }

  private static ObjectNode schema(List<String> fields, boolean isOpen) {
    ObjectNode schema = Json.object().put("type", "object");
    ArrayNode required = Json.array();
    ObjectNode properties = Json.object();
    boolean any = isOpen;
    for (String field : fields) {
      if (field.equals("*")) {
        any = true;
        continue;
      }
      String[] parts = field.split(":");
      String name = parts[0];
      if (name.startsWith("?")) {
        name = name.substring(1);
      } else {
        required.add(name);
      }
      properties.set(name, type(parts[1]));
    }
    if (!required.isEmpty()) {
      schema.set("required", required);
    }
    schema.set("properties", properties);
    return schema.put("additionalProperties", any);
  }

  /** Returns the schema of a type as the table writes it. */
  static ObjectNode type(String type) {
    String inner = type.substring(1, Math.max(1, type.length() - 1));
    return switch (type.charAt(0)) {
      case '~' -> type(type.substring(1)).put("nullable", true);
      case '[' -> Schemas.array(type(inner));
      case '{' -> Schemas.map(type(inner));
      default ->
          switch (type) {
            case "any" -> Schemas.any();
            case "string" -> Schemas.text();
            case "boolean" -> Schemas.flag();
            case "integer" -> Schemas.integer();
            default -> Schemas.named(type);
          };
    };
  }
}
