package dev.converge.node.cli;

import org.jspecify.annotations.Nullable;

/**
 * The path and query of a request.
 *
 * @param text percent-encoded
 */
record RequestPath(String text) {
  /** Returns the path that lists the entities of a type. */
  static RequestPath ofType(String type) {
    return new RequestPath("/v1/entities/" + EntityArgument.encoded(type));
  }

  /** Adds a query parameter, unless its value is null. */
  RequestPath with(String name, @Nullable Object value) {
    if (value == null) {
      return this;
    }
    String separator = text.contains("?") ? "&" : "?";
    return new RequestPath(
        text + separator + name + "=" + EntityArgument.encoded(value.toString()));
  }

  /** Adds {@code name=true} if the flag is set. */
  RequestPath flag(String name, boolean isSet) {
    return isSet ? with(name, "true") : this;
  }
}
