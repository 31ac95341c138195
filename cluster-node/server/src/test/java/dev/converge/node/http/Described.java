package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.Map;

/** An OpenAPI document, and whether answers are as it says; knows the part of it that is used. */
public final class Described {
  private final JsonNode document;

  public Described(JsonNode document) {
    this.document = document;
  }

  public void check(String method, String path, int status, JsonNode answer) {
    JsonNode responses =
        document.get("paths").get(path).get(method.toLowerCase(Locale.ROOT)).get("responses");
    JsonNode response = responses.path(status < 400 ? String.valueOf(status) : "default");
    JsonNode content = response.path("content");
    JsonNode schema =
        content.path(status < 400 ? "application/json" : "application/problem+json").path("schema");
    assertThat(schema.isObject()).as("%s %s answers %s", method, path, status).isTrue();
    String wrong = wrong(schema, answer, "");
    assertThat(wrong).as("%s %s: %s", method, path, answer).isEmpty();
  }

  /** Returns where {@code value} violates {@code schema}; empty if it conforms. */
  String wrong(JsonNode schema, JsonNode value, String at) {
    if (schema.has("$ref")) {
      return wrong(document.at(schema.get("$ref").textValue().substring(1)), value, at);
    }
    if (schema.has("oneOf") || schema.has("anyOf")) {
      String last = "";
      for (JsonNode one : schema.path(schema.has("oneOf") ? "oneOf" : "anyOf")) {
        last = wrong(one, value, at);
        if (last.isEmpty()) {
          return "";
        }
      }
      return last;
    }
    if (value.isNull() && schema.path("nullable").booleanValue()) {
      return "";
    }
    boolean fits =
        switch (schema.path("type").asText()) {
          case "string" -> value.isTextual();
          case "integer" -> value.isIntegralNumber();
          case "number" -> value.isNumber();
          case "boolean" -> value.isBoolean();
          case "array" -> value.isArray();
          case "object" -> value.isObject();
          default -> true;
        };
    if (!fits
        || (schema.has("enum") && !schema.get("enum").toString().contains(value.toString()))) {
      return at + " is " + value + ", not " + schema;
    }
    for (JsonNode name : schema.path("required")) {
      if (!value.has(name.textValue())) {
        return at + " has no " + name;
      }
    }
    for (Map.Entry<String, JsonNode> field : value.properties()) {
      JsonNode known = schema.path("properties").path(field.getKey());
      JsonNode other = schema.path("additionalProperties");
      String wrong =
          wrong(known.isObject() ? known : other, field.getValue(), at + "/" + field.getKey());
      if (!wrong.isEmpty()) {
        return wrong;
      }
    }
    for (JsonNode element : value.isArray() ? value : document.at("/nothing")) {
      String wrong = wrong(schema.path("items"), element, at + "[]");
      if (!wrong.isEmpty()) {
        return wrong;
      }
    }
    return "";
  }
}
