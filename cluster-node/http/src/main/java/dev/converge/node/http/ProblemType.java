package dev.converge.node.http;

import java.util.Locale;

/**
 * The problem types that clients can distinguish. The names must not change, because they form the
 * document's {@code type}: {@code /problems/level-not-reached} for {@link #LEVEL_NOT_REACHED}.
 */
public enum ProblemType {
  BAD_REQUEST(400, "Bad request"),
  /** The credentials are missing, invalid or no longer valid. */
  UNAUTHORIZED(401, "Unauthorized"),
  /** The caller is known, but lacks permission for this action or data. */
  FORBIDDEN(403, "Forbidden"),
  /** The request comes from a page whose origin is not allowed. */
  FOREIGN_ORIGIN(403, "Origin not allowed"),
  /** The name in {@code Host} is none of this node's. */
  UNKNOWN_HOST(403, "Unknown host name"),
  /** The action is restricted to programs on the node's own machine. */
  LOCAL_ONLY(403, "Local access only"),
  /** The request is restricted to other nodes. */
  NODES_ONLY(403, "Restricted to cluster nodes"),
  NOT_FOUND(404, "Not found"),
  /** An entity names the file, but no node has its bytes yet. */
  FILE_MISSING(404, "File not uploaded"),
  METHOD_NOT_ALLOWED(405, "Method not allowed"),
  REQUEST_TIMEOUT(408, "Request timeout"),
  CONFLICT(409, "Conflict"),
  /** The request is a duplicate of an executed one, whose response was not kept. */
  DONE_ALREADY(409, "Request already executed"),
  /** The context of a command lacks changes from before the offline horizon. */
  STALE_CONTEXT(409, "Context beyond the offline horizon"),
  FILE_NOT_REFERENCED(409, "File not referenced"),
  WRONG_OFFSET(409, "Wrong upload offset"),
  ERASED(410, "Erased"),
  /** A past state needs events that compaction has removed. */
  COMPACTED(410, "History compacted"),
  /**
   * A feed cursor's events have left the journal, or the history that a client saw was abandoned.
   */
  GONE(410, "Gone"),
  /** The node has restarted since the process run that the request names; see {@code NodeRun}. */
  OTHER_RUN(412, "Node restarted"),
  /** {@code If-Match} or {@code If-None-Match} does not hold; see {@link Preconditions}. */
  PRECONDITION_FAILED(412, "Precondition failed"),
  BODY_TOO_LARGE(413, "Body too large"),
  VALUE_TOO_LARGE(413, "Value too large"),
  UNSUPPORTED_MEDIA_TYPE(415, "Unsupported media type"),
  RANGE_NOT_SATISFIABLE(416, "Range not satisfiable"),
  /** The rules of an entity refuse the command. */
  REFUSED(422, "Command rejected"),
  /** The document would violate the JSON Schema of its type. */
  INVALID(422, "Invalid document"),
  WRONG_HASH(422, "Hash mismatch"),
  NOT_ENOUGH_RIGHTS(422, "Insufficient counter rights"),
  /** The {@code Idempotency-Key} was already used for a different request. */
  KEY_REUSED(422, "Idempotency key reused"),
  UPGRADE_REQUIRED(426, "Upgrade required"),
  /** A store operation that is not idempotent has a key, but no {@code Converge-Run}. */
  RUN_REQUIRED(428, "Converge-Run required"),
  TOO_MANY_REQUESTS(429, "Too many requests"),
  /** Admission control refused the request; nothing was done. */
  OVERLOADED(429, "Overloaded"),
  INTERNAL(500, "Internal error"),
  CODE_FAILED(500, "Entity code failed"),
  /** The data was written by a newer node, in a format that this one does not support. */
  NOT_IMPLEMENTED(501, "Not implemented"),
  UNAVAILABLE(503, "Service unavailable"),
  /** The node is not ready yet, or not any more. */
  STARTING(503, "Node not ready"),
  /** The write is committed here and will replicate, but has not reached its consistency level. */
  LEVEL_NOT_REACHED(503, "Consistency level not reached"),
  /** The outcome of the request is not yet known. */
  NO_ANSWER(503, "Outcome unknown"),
  /** The node is still building a secondary index; another node may have it. */
  INDEX_BUILDING(503, "Index not ready"),
  DAMAGED(503, "Entity damaged at this node"),
  QUOTA_EXCEEDED(507, "File quota exceeded"),
  STORE_FULL(507, "Store full");

  private final int status;
  private final String title;

  ProblemType(int status, String title) {
    this.status = status;
    this.title = title;
  }

  public int status() {
    return status;
  }

  String title() {
    return title;
  }

  /** Returns the document's {@code type}. */
  public String uri() {
    return "/problems/" + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
