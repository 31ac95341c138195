package dev.converge.entity.internal.codec;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import dev.converge.entity.internal.types.WireException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Explains the errors that a renamed or added field causes. Jackson's messages name no field, and
 * advise a setting that would read a missing number as 0.
 */
final class DecodingErrors {
  private DecodingErrors() {}

  static String explain(IOException error, byte[] bytes) {
    String message = String.valueOf(error.getMessage());
    if (error instanceof ValueInstantiationException rejected && rejected.getCause() != null) {
      return ("the constructor of " + rejected.getType().getRawClass().getSimpleName())
          + (" threw " + rejected.getCause() + fields(bytes, path(rejected)));
    }
    if (error instanceof MismatchedInputException missing
        && message.contains("FAIL_ON_NULL_FOR_PRIMITIVES")
        && !missing.getPath().isEmpty()) {
      List<String> path = path(missing);
      return ("the field '" + String.join("/", path) + "' has no value")
          + fields(bytes, path.subList(0, path.size() - 1));
    }
    return message;
  }

  private static List<String> path(JsonMappingException error) {
    List<String> path = new ArrayList<>();
    for (JsonMappingException.Reference step : error.getPath()) {
      path.add(step.getFieldName() != null ? step.getFieldName() : String.valueOf(step.getIndex()));
    }
    return path;
  }

  private static String fields(byte[] bytes, List<String> path) {
    JsonNode object;
    try {
      object = StateTrees.read(bytes);
    } catch (WireException e) {
      return "";
    }
    for (String step : path) {
      boolean isIndex = object.isArray() && step.matches("\\d+");
      object = isIndex ? object.path(Integer.parseInt(step)) : object.path(step);
    }
    List<String> names = new ArrayList<>();
    object.fieldNames().forEachRemaining(names::add);
    return object.isObject() ? "; the encoded fields are " + names : "";
  }
}
