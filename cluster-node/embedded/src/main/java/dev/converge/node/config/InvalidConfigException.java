package dev.converge.node.config;

import dev.converge.crdt.internal.InternalApi;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Thrown when a configuration cannot be read or is invalid. The message names the source and lists
 * each problem on its own line.
 */
public final class InvalidConfigException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Serialised forms of exceptions are not used; the list is for callers in this JVM. */
  private final transient List<Problem> problems;

  @InternalApi
  public InvalidConfigException(String source, List<Problem> problems) {
    super(
        source
            + " is not a valid configuration:"
            + problems.stream().map(p -> "\n  " + p).collect(Collectors.joining()));
    this.problems = List.copyOf(problems);
  }

  InvalidConfigException(String message, Throwable cause) {
    super(message, cause);
    this.problems = List.of();
  }

  InvalidConfigException(String message) {
    super(message);
    this.problems = List.of();
  }

  /** Returns the problems by key, or an empty list if the file could not be read or parsed. */
  public List<Problem> problems() {
    return problems;
  }
}
