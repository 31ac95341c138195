package dev.converge.node.http.server;

import dev.converge.node.http.IdempotencyKey;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import java.util.UUID;

/**
 * The id of one process run of the node. Its {@code RequestMemory} ends with the run, so a client
 * that retries a store operation names the run that may have executed it, and any other run rejects
 * the retry.
 */
final class NodeRun {
  static final String HEADER = IdempotencyKey.RUN;

  private final HttpHeader header = new HttpHeader(HEADER, UUID.randomUUID().toString());

  /**
   * Accepts a request that names this run or none.
   *
   * @throws Problem 412 for another run; the request is not executed
   */
  void check(HttpRequest request) {
    request
        .getHeader(HEADER)
        .filter(asked -> !asked.value().equals(header.value()))
        .ifPresent(_ -> {
          throw new Problem(
              ProblemType.OTHER_RUN,
              "this node has not issued this '"
                  + HEADER
                  + "' value, or has restarted since, and cannot deduplicate earlier requests;"
                  + " this request was not executed");
        });
  }

  /** Marks a response with the run that produced it. */
  HttpResponse signed(HttpResponse response) {
    return response.addHeader(header);
  }
}
