package dev.converge.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.internal.HttpAccess;
import dev.converge.node.http.Problem;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Whose pages may ask what. */
class OriginGuardTest {
  private static final HttpAccess SHOP =
      new HttpAccess(1, Set.of("https://shop.example"), Set.of("node.example"));
  private static final OriginGuard LOCAL = guard(HttpAccess.DEFAULT, "127.0.0.1");
  private static final OriginGuard CONFIGURED = guard(SHOP, "127.0.0.1");

  private static OriginGuard guard(HttpAccess access, String host) {
    return new OriginGuard(access, new Endpoint(host, 8551));
  }

  private static HttpRequest request(String method, String... headers) {
    HttpRequest request = HttpRequest.of(method, "/v1/data/x");
    for (int i = 0; i < headers.length; i += 2) {
      request = request.addHeader(new HttpHeader(headers[i], headers[i + 1]));
    }
    return request;
  }

  private static void assertRefused(OriginGuard guard, HttpRequest request, String detail) {
    assertThatThrownBy(() -> guard.check(request))
        .isInstanceOfSatisfying(
            Problem.class, problem -> assertThat(problem.status()).isEqualTo(403))
        .hasMessage(detail);
  }

  @Test
  void programsSayNoOriginAndAreLetThrough() {
    LOCAL.check(request("POST", "Host", "127.0.0.1:8551"));
    LOCAL.check(request("DELETE"));
  }

  @Test
  void aRefusedOriginIsLoggedWithTheSettingButNotWithoutBound() {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger(OriginGuard.class);
    logger.addAppender(log);
    OriginGuard guard = guard(SHOP, "127.0.0.1");
    HttpRequest request = request("OPTIONS", "Host", "localhost", "Origin", "https://app.test");
    for (int i = 0; i < 100; i++) {
      assertThatThrownBy(() -> guard.check(request)).isInstanceOf(Problem.class);
    }
    logger.detachAppender(log);
    assertThat(log.list).hasSizeBetween(1, 10);
    assertThat(log.list.get(0).getFormattedMessage())
        .contains("https://app.test", "converge.http.origins");
  }

  @Test
  void aPageOfOthersMayNotWrite() {
    for (String method : new String[] {"POST", "DELETE", "OPTIONS"}) {
      assertRefused(
          LOCAL,
          request(method, "Host", "localhost:8551", "Origin", "https://example.test"),
          "the origin https://example.test is not allowed; if you trust it, add it to"
              + " converge.http.origins");
    }
    for (String origin : new String[] {"null", "http://localhost:3000", "https://localhost"}) {
      assertThatThrownBy(
              () -> LOCAL.check(request("POST", "Host", "localhost:8551", "Origin", origin)))
          .as(origin)
          .isInstanceOf(Problem.class);
    }
  }

  @Test
  void theNodesOwnPageMayWriteAlsoThroughAProxy() {
    LOCAL.check(request("POST", "Host", "localhost:8551", "Origin", "http://localhost:8551"));
    LOCAL.check(request("POST", "Host", "[::1]:8551", "Origin", "http://[::1]:8551"));
    LOCAL.check(request("POST", "Host", "localhost", "Origin", "https://localhost"));
    LOCAL.check(
        request(
            "POST",
            "Host",
            "127.0.0.1:8551",
            "X-Forwarded-Host",
            "console.example",
            "Origin",
            "https://console.example"));
  }

  @Test
  void aConfiguredOriginMayWriteAndReadTheAnswer() {
    HttpRequest request = request("POST", "Host", "a:1", "Origin", "https://shop.example");
    CONFIGURED.check(request);
    HttpResponse shared = CONFIGURED.share(request, HttpResponse.create());
    assertThat(shared.getHeader("Access-Control-Allow-Origin").orElseThrow().value())
        .isEqualTo("https://shop.example");
    HttpResponse kept =
        CONFIGURED.share(request("GET", "Origin", "https://other.example"), HttpResponse.create());
    assertThat(kept.getHeader("Access-Control-Allow-Origin")).isEmpty();
    assertThat(kept.getHeader("Vary").orElseThrow().value()).isEqualTo("Origin");
  }

  @Test
  void aPageOfOthersMayLinkHereAndEmbedNothing() {
    String[] sites = {"cross-site", "same-site"};
    for (String site : sites) {
      LOCAL.check(request("GET", "Sec-Fetch-Site", site, "Sec-Fetch-Dest", "document"));
      assertThatThrownBy(
              () -> LOCAL.check(request("GET", "Sec-Fetch-Site", site, "Sec-Fetch-Dest", "image")))
          .isInstanceOf(Problem.class);
      assertThatThrownBy(() ->
              LOCAL.check(request("POST", "Sec-Fetch-Site", site, "Sec-Fetch-Dest", "document")))
          .isInstanceOf(Problem.class);
    }
    LOCAL.check(request("GET", "Sec-Fetch-Site", "same-origin", "Sec-Fetch-Dest", "empty"));
    LOCAL.check(request("GET", "Sec-Fetch-Site", "none", "Sec-Fetch-Dest", "document"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "localhost",
        "LOCALHOST:8551",
        "127.0.0.1:8551",
        "[::1]:8551",
        "[::1]",
        "node-1:8551",
        "shop.localhost",
        "host.docker.internal:8551",
        "node.example",
        "Node.Example:443"
      })
  void aNodeOnLoopbackIsKnownByAddressesPrivateNamesAndThoseConfigured(String host) {
    CONFIGURED.check(request("GET", "Host", host));
  }

  @Test
  void aStrangersNameForANodeOnLoopbackIsRefused() {
    assertRefused(
        LOCAL,
        request("GET", "Host", "rebind.example.test:8551"),
        "the host name rebind.example.test is not allowed; add it to converge.http.names");
    guard(HttpAccess.DEFAULT, "0.0.0.0").check(request("GET", "Host", "node-1.example"));
  }
}
