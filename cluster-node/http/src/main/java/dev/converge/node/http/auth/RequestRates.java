package dev.converge.node.http.auth;

import dev.converge.node.config.internal.RateConfig;
import dev.converge.node.http.CallerShare;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.load.RateLimit;
import dev.converge.node.security.access.Principal;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The rate limits on a caller's requests and on an address's invalid tokens. Thread-safe. */
public final class RequestRates {
  private static final int WRONG_TOKENS = 10;
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final RateConfig config;
  private final Optional<RateLimit> requests;
  private final RateLimit wrongTokens = new RateLimit(MINUTE.dividedBy(WRONG_TOKENS), WRONG_TOKENS);

  RequestRates(RateConfig config) {
    this.config = config;
    this.requests =
        config.rate() == 0
            ? Optional.empty()
            : Optional.of(
                new RateLimit(Duration.ofSeconds(1).dividedBy(config.rate()), config.burst()));
  }

  /**
   * Returns the address of a request's client, or of the proxy between; empty if it is not known.
   */
  static String address(HttpRequest request) {
    return request.address().map(InetAddress::getHostAddress).orElse("");
  }

  /** Returns the rate-limit key: the caller's name, or the address if anonymous. */
  public static String caller(HttpRequest request, @Nullable Principal who) {
    if (who != null && who.hasPublicLink()) {
      return CallerShare.PUBLIC_LINKS;
    }
    return who == null || who.isAnybody() ? "from " + address(request) : "by " + who.name();
  }

  /**
   * Counts a request.
   *
   * @throws Problem 429 if it exceeds the rate limit
   */
  void count(HttpRequest request, Principal who) {
    if (requests.isEmpty()) {
      return;
    }
    String name = caller(request, who);
    Duration wait = requests.get().take(name, System.nanoTime());
    if (!wait.isZero()) {
      throw tooOften(
          "requests "
              + name
              + " exceed the rate limit of "
              + config.rate()
              + " per second (converge.http.rate)",
          wait);
    }
  }

  /**
   * Counts an invalid token.
   *
   * @param refusal the problem for that token
   * @return {@code refusal}, or a 429 if there were too many. The 429 keeps the challenge, so that
   *     a client still renews its token. Valid tokens are still accepted, because clients may share
   *     an address
   */
  Problem wrongToken(HttpRequest request, Problem refusal) {
    Duration wait = wrongTokens.take(address(request), System.nanoTime());
    if (wait.isZero()) {
      return refusal;
    }
    // The JavaScript client, including released versions, matches on "wrong tokens". Keep both
    // words.
    String detail =
        "more than %s wrong tokens were sent from your address within a minute: %s"
            .formatted(WRONG_TOKENS, refusal.getMessage());
    return tooOften(detail, wait)
        .withHeader(new HttpHeader("WWW-Authenticate", "Bearer error=\"invalid_token\""));
  }

  static Problem tooOften(String detail, Duration wait) {
    long seconds = wait.plusMillis(999).toSeconds();
    return new Problem(ProblemType.TOO_MANY_REQUESTS, detail)
        .withHeader(new HttpHeader("Retry-After", String.valueOf(Math.max(1, seconds))));
  }
}
