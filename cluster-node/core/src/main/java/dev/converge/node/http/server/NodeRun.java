package dev.converge.node.http.server;

import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import java.util.UUID;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * One run of the node, by name. Its {@code RequestMemory} ends with it: so whoever repeats an
 * operation of the store names the run that may have done it, and another run does nothing.
 */
final class NodeRun {
  static final String HEADER = "Converge-Run";

  private final HttpHeader header = RawHeader.create(HEADER, UUID.randomUUID().toString());

  /**
   * Lets requests pass that are for any run, or for this one.
   *
   * @throws Problem 412 for another run; the request has done nothing here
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
