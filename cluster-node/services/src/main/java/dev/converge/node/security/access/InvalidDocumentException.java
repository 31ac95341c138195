package dev.converge.node.security.access;

import dev.converge.pekko.CommandRefusedException;
import java.util.List;

/** Thrown when a write would make a document violate the JSON Schema of its type. */
public final class InvalidDocumentException extends CommandRefusedException {
  private static final long serialVersionUID = 1L;

  private final transient List<Violation> errors;

  /**
   * One violation of a schema.
   *
   * @param path a JSON Pointer into the document's fields; empty for the whole document
   */
  public record Violation(String path, String message) {
    @Override
    public String toString() {
      return path.isEmpty() ? message : path + ": " + message;
    }
  }

  /** Creates the exception for at least one violation. */
  public InvalidDocumentException(String type, List<Violation> errors) {
    super(
        "invalid",
        "the document does not match the schema of '%s': %s%s"
            .formatted(
                type,
                errors.get(0),
                errors.size() == 1 ? "" : " (and " + (errors.size() - 1) + " more)"));
    this.errors = List.copyOf(errors);
  }

  /** Returns the violations. */
  public List<Violation> errors() {
    return errors;
  }
}
