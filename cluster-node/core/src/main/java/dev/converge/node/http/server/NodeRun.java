package dev.converge.node.http.server;

import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import java.util.UUID;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * The id of one process run of the node. Its {@code RequestMemory} ends with the run, so a client
 * that retries a store operation names the run that may have executed it, and any other run rejects
 * the retry.
 */
final class NodeRun {
  static final String HEADER = "Converge-Run";

  private final HttpHeader header = RawHeader.create(HEADER, UUID.randomUUID().toString());

  /**
   * Accepts a request that names this run or none.
   *
   * @throws Problem 412 for another run; the request is not executed
   */
  void check(HttpRequest request) {
    request
        .getHeader(HEADER)
        .filter(asked -> !asked.value().equals(header.value()))
        .ifPresent(
            asked -> {
              throw new Problem(
                  ProblemType.OTHER_RUN,
                  "the node has restarted since it issued this '"
                      + HEADER
                      + "' value and cannot deduplicate earlier requests; this request was not"
                      + " executed");
            });
  }

  /** Marks a response with the run that produced it. */
  HttpResponse signed(HttpResponse response) {
    return response.addHeader(header);
  }
}
