package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An error response from a node, in the form of a problem document (RFC 9457). {@link #getMessage}
 * contains the status and the detail.
 *
 * <p>Status 503 means that no node could complete the request in time. A write that fails with this
 * exception has had no effect, unless {@link #stands} is true. If that cannot be proved, the call
 * fails with an {@link OutcomeUnknownException} instead. The results of a bulk request say so with
 * {@link #isOutcomeUnknown}.
 */
public final class ProblemException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private static final Set<String> NOT_EXECUTED =
      Set.of("/problems/starting", "/problems/damaged", "/problems/code-failed");

  private final int status;
  private final String title;
  private final @Nullable String field;
  private final transient @Nullable JsonNode document;

  /**
   * One violation of a document type's JSON Schema.
   *
   * @param path a JSON Pointer into the document's fields; empty for the whole document
   * @param message what is wrong with the value
   */
  public record Violation(String path, String message) {}

  ProblemException(int status, JsonNode problem) {
    super(status + " " + problem.path("detail").asText("no detail"));
    this.status = status;
    this.title = problem.path("title").asText("");
    this.field =
        problem.hasNonNull("field")
            ? problem.get("field").asText()
            : problem.hasNonNull("parameter") ? problem.get("parameter").asText() : null;
    this.document = problem;
  }

  /**
   * Returns the HTTP status, for example 400 (invalid input), 404 (not found), 409 (type mismatch)
   * or 422 (command rejected).
   */
  public int status() {
    return status;
  }

  /** Returns a short, human-readable summary of the problem type. */
  public String title() {
    return title;
  }

  /**
   * Returns the machine-readable problem type, such as {@code /problems/key-reused}, or {@code
   * about:blank} if the status alone describes the problem.
   */
  public String type() {
    return document().path("type").asText("about:blank");
  }

  /**
   * Returns why an entity has rejected the command, such as {@code sold-out}. It is empty unless
   * the type is {@code /problems/refused}.
   */
  public Optional<String> code() {
    return Optional.ofNullable(document().path("code").textValue());
  }

  /** Returns the invalid field or parameter, if any. */
  public Optional<String> field() {
    return Optional.ofNullable(field);
  }

  /**
   * Returns whether the write was committed and will replicate, although fewer nodes than requested
   * have acknowledged it. If so, do not repeat it.
   */
  public boolean stands() {
    return document().path("stands").asBoolean();
  }

  /**
   * Returns whether a command of a bulk request may or may not take effect. Repeat it with its
   * {@link #idempotencyKey}.
   */
  public boolean isOutcomeUnknown() {
    JsonNode outcome = document().path("writeOutcome");
    if (outcome.isTextual()) {
      return outcome.asText().equals("unknown");
    }
    // Proxies do not state the outcome.
    return status >= 500
        && status != 501
        && status != 507
        && !stands()
        && !NOT_EXECUTED.contains(type());
  }

  /** Returns the idempotency key of a write that is committed, or whose outcome is unknown. */
  public Optional<String> idempotencyKey() {
    return Optional.ofNullable(document().path("idempotencyKey").textValue());
  }

  /** Returns the position of the command because of which a {@link Batch} failed, from 0. */
  public OptionalInt part() {
    JsonNode part = document().path("part");
    return part.isInt() ? OptionalInt.of(part.intValue()) : OptionalInt.empty();
  }

  /**
   * Returns the schema violations for which a write was rejected with {@code /problems/invalid};
   * empty for other problems.
   */
  public List<Violation> errors() {
    List<Violation> errors = new ArrayList<>();
    for (JsonNode one : document().path("errors")) {
      errors.add(new Violation(one.path("path").asText(), one.path("message").asText()));
    }
    return errors;
  }

  /** Returns the journal rows of a damaged entity that a repair could not recover from any peer. */
  public List<String> lost() {
    List<String> lost = new ArrayList<>();
    document().path("lost").forEach(row -> lost.add(row.asText()));
    return lost;
  }

  /** Returns when, by whom and why the entity was erased, if it was. */
  public Optional<JsonNode> erased() {
    return Optional.ofNullable(document().get("erased"));
  }

  /** Returns a copy for a command whose outcome this problem does not prove. */
  ProblemException asUnknown(String key) {
    if (document().path("writeOutcome").asText().equals("unknown")) {
      return this;
    }
    ObjectNode copy =
        document().<ObjectNode>deepCopy().put("writeOutcome", "unknown").put("idempotencyKey", key);
    copy.put(
        "detail",
        copy.path("detail").asText()
            + "; the outcome is unknown, because an attempt may have been executed");
    // A refusal keeps its type, on which released programs depend.
    return new ProblemException(
        status, status == 503 ? copy.put("type", "/problems/no-answer") : copy);
  }

  /** Returns whether this refusal also rules out the earlier attempts that have ended. */
  boolean isFinal() {
    return document().path("final").asBoolean();
  }

  /** Returns whether the response came from a node rather than an intermediary. */
  boolean isOfNode() {
    return document().has("status");
  }

  private JsonNode document() {
    return document == null ? MissingNode.getInstance() : document;
  }
}
