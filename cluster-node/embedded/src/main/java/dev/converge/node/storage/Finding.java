package dev.converge.node.storage;

import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.logging.Loggers;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * A result of the {@link DatabaseCheck}.
 *
 * @param text the object, the cause and the remedy, without credentials
 */
public record Finding(Kind kind, String text) {
  private static final Logger LOG = Loggers.of(DatabaseCheck.class);

  /** The consequence of a finding. */
  public enum Kind {
    /** The node would fail anyway, or would use the wrong data. */
    ERROR,
    /** The node starts. */
    WARNING,
    /** The server gave no result, so nothing is known about it. */
    UNCHECKED
  }

  static Finding error(String text) {
    return new Finding(Kind.ERROR, text);
  }

  static Finding warning(String text) {
    return new Finding(Kind.WARNING, text);
  }

  public boolean isError() {
    return kind == Kind.ERROR;
  }

  /**
   * Logs the findings that are not errors.
   *
   * @throws StartupException with {@code prefix} and all errors, if there are any
   */
  static void enforce(String prefix, List<Finding> findings) throws StartupException {
    findings.stream().filter(it -> !it.isError()).forEach(it -> LOG.warn(it.text()));
    String errors =
        findings.stream()
            .filter(Finding::isError)
            .map(Finding::text)
            .collect(Collectors.joining("\n  "));
    if (!errors.isEmpty()) {
      throw new StartupException(prefix + errors);
    }
  }
}
