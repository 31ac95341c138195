package dev.converge.node.cli;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Parameters;

/** The type and id of the entity that a command addresses. */
final class EntityArgument {
  @Parameters(index = "0", paramLabel = "TYPE", description = "Entity type, such as cart.")
  private String type = "";

  @Parameters(index = "1", paramLabel = "ID", description = "Entity id, without URL encoding.")
  private String id = "";

  /** Returns the path of {@code action} on that entity. */
  String path(String action) {
    return "/v1/entities/" + segments(type, id) + "/" + action;
  }

  /** Returns a type and an id as two segments of a path. */
  static String segments(String type, String id) {
    return encoded(type) + "/" + encoded(id);
  }

  static String encoded(String segment) {
    return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
