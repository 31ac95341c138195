package dev.converge.node.http;

import java.util.Optional;

/** The read level parameter: {@code ?read=}, or its alias {@code ?consistency=}. */
public final class ReadParameter {
  private ReadParameter() {}

  public static Optional<String> of(Call call) {
    String read = call.query().get("read");
    String consistency = call.query().get("consistency");
    if (read != null && consistency != null && !read.equals(consistency)) {
      throw Problem.badParameter(
          "consistency",
          "the query parameters 'read' and 'consistency' are aliases but have"
              + " different values; use only one");
    }
    return Optional.ofNullable(read == null ? consistency : read);
  }

  /** Returns the parameter name that this client uses. */
  public static String name(Call call) {
    return call.query().containsKey("consistency") ? "consistency" : "read";
  }
}
