package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node's answer that is no success: a problem document (RFC 9457). What the caller may do is in
 * {@link #getMessage}. A status of 503 means that no node could do it in time; of a write {@link
 * #stands} says whether it was done all the same.
 */
public final class ProblemException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String title;
  private final @Nullable String field;
  private final transient @Nullable JsonNode document;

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
   * Returns the HTTP status: 400 bad input, 404 unknown, 409 another type, 422 refused by the rules
   * ...
   */
  public int status() {
    return status;
  }

  /** Returns the kind of problem in few words. */
  public String title() {
    return title;
  }

  /**
   * Returns the kind of problem for programs, such as {@code /problems/key-reused}; {@code
   * about:blank} if it is no more than the status says.
   */
  public String type() {
    return document().path("type").asText("about:blank");
  }

  /** Returns the invalid field or parameter, if any. */
  public Optional<String> field() {
    return Optional.ofNullable(field);
  }

  /**
   * Returns whether the write took effect and will replicate, although fewer nodes than requested
   * have it. If so, it must not be repeated.
   */
  public boolean stands() {
    return document().path("stands").asBoolean();
  }

  /** Returns the rows of a damaged entity that no peer has, where a repair found some. */
  public List<String> lost() {
    List<String> lost = new ArrayList<>();
    document().path("lost").forEach(row -> lost.add(row.asText()));
    return lost;
  }

  /** Returns when, by whom and why the entity was erased, if it was. */
  public Optional<JsonNode> erased() {
    return Optional.ofNullable(document().get("erased"));
  }

  /** Returns whether the response came from a node rather than an intermediary. */
  boolean isOfNode() {
    return document().has("status");
  }

  private JsonNode document() {
    return document == null ? MissingNode.getInstance() : document;
  }
}
