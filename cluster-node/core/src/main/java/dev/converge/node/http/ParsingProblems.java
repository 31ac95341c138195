package dev.converge.node.http;

import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.http.ParsingErrorHandler;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.http.scaladsl.model.StatusCode;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;

/**
 * Returns problem documents for requests that Pekko HTTP cannot parse. Named in {@code
 * converge-http.conf}.
 */
public final class ParsingProblems extends ParsingErrorHandler {
  /** Called by Pekko HTTP by reflection. */
  public ParsingProblems() {}

  @Override
  public HttpResponse handle(
      StatusCode status, ErrorInfo info, LoggingAdapter log, ServerSettings settings) {
    // The details quote the request line or a header, which may hold a token.
    log.debug("malformed request: {}", info.summary());
    return Problem.plain(status, info.summary()).response();
  }
}
