package dev.converge.client;

import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;

/** The outcome of one attempt at a request. */
enum Outcome {
  /** An answer that is no problem. */
  ANSWERED,
  /** The request was not executed: there was no connection, or the node accepts no requests. */
  NOT_DONE,
  /** No answer; the request may have arrived. */
  LOST,
  /** The node has started again, and this run of it did nothing. */
  OTHER_RUN,
  /** The node cannot do it in time, another may. */
  UNAVAILABLE,
  /** The node says no, because of what it has. */
  REFUSED,
  /** No node would take such a request. */
  INVALID;

  /** Returns whether another node may do better. */
  boolean isOfTheNode() {
    return this == NOT_DONE || this == LOST || this == UNAVAILABLE;
  }

  static Outcome of(Throwable error) {
    return error instanceof ConnectException || error instanceof HttpConnectTimeoutException
        ? NOT_DONE
        : LOST;
  }

  /** Classifies an error response. */
  static Outcome of(ProblemException problem) {
    return switch (problem.type()) {
      case "/problems/other-run" -> OTHER_RUN;
      case "/problems/starting", "/problems/request-timeout" -> NOT_DONE;
      case "/problems/no-answer" -> LOST;
      default -> ofStatus(problem.status(), problem.isOfNode());
    };
  }

  private static Outcome ofStatus(int status, boolean isOfNode) {
    if (status == 429) {
      return NOT_DONE;
    }
    if (status >= 502 && status <= 504) {
      // Without a document it is somebody in between who has waited in vain.
      return isOfNode ? UNAVAILABLE : LOST;
    }
    return status < 409 || status == 413 || status == 415 || status == 501 ? INVALID : REFUSED;
  }
}
