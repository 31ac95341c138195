package dev.converge.node.cli;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The type and id of the entity that a command addresses. */
final class EntityArgument {
  @Parameters(
      index = "0",
      paramLabel = "TYPE",
      converter = Segment.class,
      description = "Entity type, such as cart.")
  private String type = "";

  @Parameters(
      index = "1",
      paramLabel = "ID",
      converter = Segment.class,
      description = "Entity id, without URL encoding. Put -- before an id that starts with a dash.")
  private String id = "";

  /** A path segment. The rejected values would address a different route. */
  static final class Segment implements ITypeConverter<String> {
    @Override
    public String convert(String value) {
      if (value.isEmpty() || value.equals(".") || value.equals("..")) {
        throw new TypeConversionException(
            "must not be empty, '.' or '..', because it is part of a URL");
      }
      return value;
    }
  }

  /** Returns the path of that entity. */
  String path() {
    return "/v1/entities/" + segments(type, id);
  }

  /** Returns the path of {@code action} on that entity. */
  String path(String action) {
    return path() + "/" + action;
  }

  /** Returns a type and an id as two segments of a path. */
  static String segments(String type, String id) {
    return encoded(type) + "/" + encoded(id);
  }

  static String encoded(String segment) {
    return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
