package dev.converge.node.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.node.load.CallerScheduler;
import dev.converge.node.security.access.AccessDeniedException;
import dev.converge.node.security.access.Credentials;
import dev.converge.node.security.access.InvalidDocumentException;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.HistoryCompactedException;
import dev.converge.pekko.HistoryGivenUpException;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.RequestReusedException;
import dev.converge.pekko.StaleContextException;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.pekko.WriteOutcomeUnknownException;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An error as {@code application/problem+json} (RFC 9457), thrown where it is detected. Never
 * carries a stack trace.
 */
public final class Problem extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = Loggers.of(Problem.class);

  private static final HttpHeader RETRY_SOON = new HttpHeader("Retry-After", "1");

  private final String type;
  private final int status;
  private final String title;

  /** Further members of the document, which the RFC calls extensions. */
  private final transient ObjectNode extensions = Json.object();

  private final transient List<HttpHeader> headers = new ArrayList<>();

  public Problem(ProblemType type, String detail) {
    this(type.uri(), type.status(), type.title(), detail);
  }

  private Problem(String type, int status, String title, String detail) {
    super(detail, null, false, false);
    this.type = type;
    this.status = status;
    this.title = title;
  }

  /** Returns a problem of the type {@code about:blank}, which adds nothing to its status. */
  public static Problem plain(int status, String title, String detail) {
    return new Problem("about:blank", status, title, detail);
  }

  /** Adds a member to the document. */
  public Problem with(String name, JsonNode value) {
    extensions.set(name, value);
    return this;
  }

  /** Returns a copy whose detail begins with a text. */
  public Problem prefixed(String text) {
    Problem longer = new Problem(type, status, title, text + getMessage());
    longer.extensions.setAll(extensions);
    longer.headers.addAll(headers);
    return longer;
  }

  /** Adds a header. */
  public Problem withHeader(HttpHeader header) {
    headers.add(header);
    return this;
  }

  boolean has(String member) {
    return extensions.has(member);
  }

  /** Tells the client that it can send the same request again. */
  Problem retrySoon() {
    return hasHeader(RETRY_SOON) ? this : withHeader(RETRY_SOON);
  }

  public boolean hasHeader(HttpHeader header) {
    return headers.contains(header);
  }

  public int status() {
    return status;
  }

  public boolean is(ProblemType other) {
    return type.equals(other.uri());
  }

  public static Problem badRequest(String detail) {
    return new Problem(ProblemType.BAD_REQUEST, detail);
  }

  /** Returns the problem for an invalid query parameter or path segment. */
  public static Problem badParameter(String name, String detail) {
    return badRequest(detail).with("parameter", TextNode.valueOf(name));
  }

  public static Problem notFound(String detail) {
    return new Problem(ProblemType.NOT_FOUND, detail);
  }

  public static Problem conflict(String detail) {
    return new Problem(ProblemType.CONFLICT, detail);
  }

  /** Returns the problem for a failure that is worth retrying soon. */
  public static Problem unavailable(String detail) {
    return new Problem(ProblemType.UNAVAILABLE, detail).withHeader(RETRY_SOON);
  }

  /**
   * Returns the problem for a write that took effect and will replicate, but reached fewer nodes
   * than requested. It has no retry time, since a retry would write twice.
   */
  public static Problem levelNotReached(String detail) {
    return new Problem(ProblemType.LEVEL_NOT_REACHED, detail).with("stands", BooleanNode.TRUE);
  }

  /** Returns the problem for a node that does not accept requests yet, or any more. */
  public static Problem starting(String detail) {
    return new Problem(ProblemType.STARTING, detail).withHeader(RETRY_SOON);
  }

  /** Returns the problem for a query of an index that is being built. */
  public static Problem indexBuilding(String detail) {
    return new Problem(ProblemType.INDEX_BUILDING, detail).withHeader(RETRY_SOON);
  }

  /** Returns the problem for a request rejected, without effect, because of overload. */
  public static Problem tooMany(String detail) {
    return new Problem(ProblemType.TOO_MANY_REQUESTS, detail).withHeader(RETRY_SOON);
  }

  /** Returns the problem for a request that admission control refused. */
  public static Problem overloaded(String cause, long retryAfterSeconds) {
    return new Problem(
            ProblemType.OVERLOADED,
            cause
                + "; the request was not executed. Retry after the Retry-After delay, or use"
                + " another node")
        .withHeader(new HttpHeader("Retry-After", Long.toString(retryAfterSeconds)));
  }

  /** Maps an error to the problem that the client sees. */
  public static Problem of(Throwable error) {
    Throwable e = Failures.cause(error);
    Problem known = known(e);
    if (known != null) {
      return known;
    }
    LOG.error("unexpected error while handling a request", e);
    return new Problem(ProblemType.INTERNAL, "internal error; see the node's log");
  }

  /**
   * Works like {@link #of} for the failure of a command, where an unknown exception is that of the
   * command handler, which the entity has logged. After a commit, entities throw only known ones.
   */
  public static Problem ofCommand(Throwable error) {
    Throwable e = Failures.cause(error);
    Problem known = known(e);
    return known != null
        ? known
        : new Problem(
            ProblemType.CODE_FAILED,
            "the command handler threw "
                + e.getClass().getName()
                + "; nothing was stored; see the node's log");
  }

  private static @Nullable Problem known(Throwable e) {
    return switch (e) {
      case Problem problem -> problem;
      case BadInputException bad -> {
        Problem problem = badRequest(String.valueOf(e.getMessage()));
        String field = bad.field();
        yield field == null ? problem : problem.with("field", TextNode.valueOf(field));
      }
      case CallerScheduler.NoTurnException _ -> overloaded(String.valueOf(e.getMessage()), 1);
      case StaleContextException _ ->
          new Problem(ProblemType.STALE_CONTEXT, String.valueOf(e.getMessage()));
      case AccessDeniedException _ ->
          new Problem(ProblemType.FORBIDDEN, String.valueOf(e.getMessage()));
      case InvalidDocumentException invalid -> invalid(invalid);
      case CommandRefusedException refusal ->
          new Problem(ProblemType.REFUSED, String.valueOf(e.getMessage()))
              .with("code", TextNode.valueOf(refusal.code()));
      case PreconditionFailedException _ ->
          new Problem(ProblemType.PRECONDITION_FAILED, String.valueOf(e.getMessage()));
      case RequestReusedException _ ->
          new Problem(ProblemType.KEY_REUSED, String.valueOf(e.getMessage()));
      case EntityErasedException erased -> {
        Problem problem = new Problem(ProblemType.ERASED, String.valueOf(e.getMessage()));
        yield erased
            .erasure()
            .map(erasure -> problem.with("erased", Responses.erased(erasure, erased.node())))
            .orElse(problem);
      }
      case WriteOutcomeUnknownException unknown -> {
        Problem problem = new Problem(ProblemType.NO_ANSWER, String.valueOf(e.getMessage()));
        yield unknown
            .requestId()
            .map(key -> problem.with(WriteOutcomes.KEY, TextNode.valueOf(key.value())))
            .orElse(problem);
      }
      case EntityUnavailableException _, Credentials.UnavailableException _, TimeoutException _ ->
          unavailable(String.valueOf(e.getMessage()));
      case WriteLevelNotReachedException late ->
          levelNotReached(String.valueOf(late.getMessage()))
              .withHeader(Responses.context(late.answer().token()));
      case MembershipException _ -> conflict(String.valueOf(e.getMessage()));
      case HistoryCompactedException _ ->
          new Problem(ProblemType.COMPACTED, String.valueOf(e.getMessage()));
      case FeedGoneException _, HistoryGivenUpException _ ->
          new Problem(ProblemType.GONE, String.valueOf(e.getMessage()));
      // No Retry-After: it fails here until it is repaired. Another node can serve it.
      case EntityDamagedException _ ->
          new Problem(
              ProblemType.DAMAGED,
              e.getMessage()
                  + "; to repair it from the peers, run ./converge repair or POST to the"
                  + " entity's /repair route");
      case FoldException _, UserCodeException _ -> {
        LOG.error("the code of an entity type failed", e);
        yield new Problem(ProblemType.CODE_FAILED, String.valueOf(e.getMessage()));
      }
      default -> null;
    };
  }

  private static Problem invalid(InvalidDocumentException e) {
    ArrayNode errors = Json.array();
    for (InvalidDocumentException.Violation one : e.errors()) {
      errors.addObject().put("path", one.path()).put("message", one.message());
    }
    return new Problem(ProblemType.INVALID, String.valueOf(e.getMessage()))
        .with("rule", TextNode.valueOf("invalid"))
        .with("errors", errors);
  }

  public ObjectNode json() {
    return Json.object()
        .put("type", type)
        .put("title", title)
        .put("status", status)
        .put("detail", getMessage())
        .setAll(extensions);
  }

  public HttpResponse response() {

    return HttpResponse.create()
        .withStatus(status)
        .addHeaders(headers)
        .withBody(MediaTypes.PROBLEM_JSON, Json.write(json()));
  }
}
