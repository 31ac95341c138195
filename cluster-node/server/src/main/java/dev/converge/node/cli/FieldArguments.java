package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The fields of a command as arguments, in the notation of HTTPie: {@code name=string} and {@code
 * name:=json}. Dots in a name nest objects, and a backslash makes the next character part of the
 * name. Pure.
 */
final class FieldArguments {
  /** The character that the JVM substitutes for bytes that are invalid in the locale's encoding. */
  private static final char UNDECODABLE = (char) 0xfffd;

  private FieldArguments() {}

  /**
   * Adds one argument to {@code fields}.
   *
   * @throws IllegalArgumentException if it is malformed, or its field already has a value
   */
  static void add(ObjectNode fields, String argument) {
    if (argument.indexOf(UNDECODABLE) >= 0) {
      throw invalid(
          argument,
          "contains undecodable bytes; set LANG to your terminal's encoding or use --body");
    }
    List<String> names = new ArrayList<>();
    StringBuilder name = new StringBuilder();
    int next = 0;
    while (next < argument.length()) {
      char c = argument.charAt(next++);
      boolean isJson = c == ':' && argument.startsWith("=", next);
      if (c == '=' || isJson) {
        names.add(name.toString());
        String value = argument.substring(isJson ? next + 1 : next);
        set(fields, names, isJson ? json(argument, value) : Json.text(value), argument);
        return;
      } else if (c == '.') {
        names.add(name.toString());
        name.setLength(0);
      } else if (c == '\\' && next < argument.length()) {
        name.append(argument.charAt(next++));
      } else {
        name.append(c);
      }
    }
    throw invalid(argument, "has no value; write NAME=STRING or NAME:=JSON");
  }

  private static JsonNode json(String argument, String value) {
    String remedy = "; use = instead of := for a string";
    if (value.isBlank()) {
      throw invalid(argument, "has no JSON value" + remedy);
    }
    try {
      return Json.read(value.getBytes(StandardCharsets.UTF_8));
    } catch (BadInputException e) {
      throw invalid(argument, "cannot be parsed: " + e.getMessage() + remedy);
    }
  }

  private static void set(ObjectNode fields, List<String> names, JsonNode value, String argument) {
    if (names.contains("")) {
      throw invalid(argument, "has an empty name; put a backslash before a dot within a name");
    }
    ObjectNode parent = fields;
    for (String name : names.subList(0, names.size() - 1)) {
      JsonNode child = parent.has(name) ? parent.path(name) : parent.putObject(name);
      if (!(child instanceof ObjectNode object)) {
        throw invalid(argument, "is inside '" + name + "', which is not an object; remove one");
      }
      parent = object;
    }
    String name = names.getLast();
    if (parent.has(name)) {
      throw invalid(argument, "sets '" + name + "' again; for a list, write NAME:='[1, 2]'");
    }
    parent.set(name, value);
  }

  private static IllegalArgumentException invalid(String argument, String cause) {
    return new IllegalArgumentException("The field '" + argument + "' " + cause);
  }
}
