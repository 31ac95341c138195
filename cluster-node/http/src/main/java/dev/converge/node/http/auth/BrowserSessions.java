package dev.converge.node.http.auth;

import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Token;
import dev.converge.replica.remote.Region;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of browsers, which cannot set headers on a WebSocket. The cookie is 256 random bits
 * by which this node looks up the token, so changes to the token apply at once and cookies cannot
 * be forged. Sessions end with the node. Thread-safe.
 */
public final class BrowserSessions {
  private static final Duration LONGEST = Duration.ofHours(12);
  private static final int MOST = 1_000;
  private static final int BYTES = 32;

  private final String cookie;
  private final SecureRandom random = new SecureRandom();
  private final Map<ByteBuffer, SignIn> open = new LinkedHashMap<>();

  /** Null unless this node is a worker. */
  private volatile @Nullable RegionBrowserSessions others;

  private record SignIn(String name, String token, Instant end) {
    /** Omits the token. */
    @Override
    public String toString() {
      return name + " until " + end;
    }
  }

  /**
   * Creates the instance for a node.
   *
   * @param port makes the cookie's name unique, because browsers send a cookie to every port of a
   *     host
   */
  BrowserSessions(int port) {
    this.cookie = "converge-" + port;
  }

  /** Shares the sessions with the other workers of a region. */
  public void shareWith(Region region) {
    others = new RegionBrowserSessions(region, id -> find(id, Instant.now()), this::remove);
  }

  boolean isShared() {
    return others != null;
  }

  /** Completes once {@link #token} knows a session that another worker keeps. */
  CompletionStage<Void> refresh(HttpRequest request) {
    RegionBrowserSessions region = others;
    return value(request)
        .map(value -> region == null ? null : region.refresh(value, hashed(value)))
        .orElseGet(CompletableFuture::allOf);
  }

  /** Returns the token behind a request's cookie. */
  Optional<String> token(HttpRequest request) {
    RegionBrowserSessions region = others;
    return value(request)
        .map(BrowserSessions::hashed)
        .flatMap(id ->
            find(id, Instant.now()).or(() -> region == null ? Optional.empty() : region.token(id)));
  }

  private synchronized Optional<String> find(ByteBuffer id, Instant now) {
    return Optional.ofNullable(open.get(id))
        .filter(found -> now.isBefore(found.end()))
        .map(SignIn::token);
  }

  private Optional<String> value(HttpRequest request) {
    for (HttpHeader header : request.headers()) {
      if (header.is("Cookie")) {
        for (String pair : header.value().split(";", -1)) {
          if (pair.strip().startsWith(cookie + "=")) {
            return Optional.of(pair.strip().substring(cookie.length() + 1).replace("\"", ""));
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Hashes a cookie, so that look-up timing reveals nothing about other cookies. */
  private static ByteBuffer hashed(String id) {
    return ByteBuffer.wrap(Token.hash(id));
  }

  /**
   * Starts a session, evicting another if there are too many.
   *
   * @return what sets the cookie
   */
  public HttpHeader begin(Principal who, String token, boolean isEncrypted) {
    byte[] bytes = new byte[BYTES];
    random.nextBytes(bytes);
    RegionBrowserSessions region = others;
    String id =
        (region == null ? "" : region.prefix())
            + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    Instant now = Instant.now();
    Instant latest = now.plus(LONGEST);
    Instant end = who.until().filter(latest::isAfter).orElse(latest);
    synchronized (this) {
      open.values().removeIf(one -> !now.isBefore(one.end()));
      if (open.size() >= MOST) {
        evict();
      }
      open.put(hashed(id), new SignIn(who.name(), token, end));
    }
    return cookie(id, Duration.between(now, end).toSeconds(), isEncrypted);
  }

  /** Ends the oldest session of the caller that has most, so that none can sign others out. */
  private void evict() {
    Map<String, Integer> counts = new HashMap<>();
    open.values().forEach(one -> counts.merge(one.name(), 1, Integer::sum));
    int most = Collections.max(counts.values());
    open.entrySet().stream()
        .filter(one -> counts.getOrDefault(one.getValue().name(), 0) == most)
        .map(Map.Entry::getKey)
        .findFirst()
        .ifPresent(open::remove);
  }

  /** Signs out, and returns the header that removes the cookie. */
  public CompletionStage<HttpHeader> end(HttpRequest request, boolean isEncrypted) {
    RegionBrowserSessions region = others;
    Optional<String> value = value(request);
    value.map(BrowserSessions::hashed).ifPresent(this::remove);
    return value
        .map(it -> region == null ? null : region.end(it, hashed(it)))
        .orElseGet(CompletableFuture::allOf)
        .thenApply(_ -> cookie("", 0, isEncrypted));
  }

  private synchronized void remove(ByteBuffer id) {
    open.remove(id);
  }

  private HttpHeader cookie(String value, long seconds, boolean isEncrypted) {
    return new HttpHeader(
        "Set-Cookie",
        cookie
            + "="
            + value
            + "; Path=/; Max-Age="
            + seconds
            + "; HttpOnly; SameSite=Strict"
            + (isEncrypted ? "; Secure" : ""));
  }
}
