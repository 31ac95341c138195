package dev.converge.node.http.auth;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.node.http.Problem;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Makes a browser's session valid on every worker of a region. The cookie names the worker that
 * keeps the session, and the others ask it for each request, so that signing out applies at once.
 * Thread-safe.
 */
final class RegionBrowserSessions {
  /** The hash of a cookie. */
  private static final Wire<ByteBuffer> HASH =
      Wire.REST.as(ByteBuffer::wrap, RegionBrowserSessions::bytes);

  /** Returns the token of a session, which is empty if there is none. */
  private static final Service<ByteBuffer, String> FIND =
      Service.of("sign-in/1", Delivery.ONCE, HASH, Wire.REST_STRING);

  private static final Service<ByteBuffer, Empty> END =
      Service.of("sign-out/1", Delivery.ONCE, HASH, Wire.EMPTY);

  private static final int MAX_COPIES = 1_000;

  private final Region region;

  /** The last responses by cookie, for code that runs after authentication. Guarded by this. */
  private final Map<ByteBuffer, String> copies = new LinkedHashMap<>();

  /**
   * Serves this worker's sessions, which both functions find by the hash of their cookie.
   *
   * @param find returns the token of a session
   */
  RegionBrowserSessions(
      Region region, Function<ByteBuffer, Optional<String>> find, Consumer<ByteBuffer> end) {
    this.region = region;
    FIND.serve(region, (_, hash) -> completedFuture(find.apply(hash).orElse("")));
    END.serve(
        region,
        (_, hash) -> {
          end.accept(hash);
          return completedFuture(Empty.VALUE);
        });
  }

  private static byte[] bytes(ByteBuffer hash) {
    byte[] bytes = new byte[hash.remaining()];
    hash.duplicate().get(bytes);
    return bytes;
  }

  /** Returns the beginning of the cookies that this worker issues. */
  String prefix() {
    return region.worker() + "~";
  }

  private Optional<String> otherWorker(String cookie) {
    String name = cookie.substring(0, Math.max(0, cookie.lastIndexOf('~')));
    return Optional.of(name)
        .filter(it -> !it.equals(region.worker()))
        .filter(it -> region.workers().stream().anyMatch(worker -> worker.name().equals(it)));
  }

  /** Updates {@link #token} for a cookie. Fails with a {@link Problem} 503 without a response. */
  CompletionStage<Void> refresh(String cookie, ByteBuffer hash) {
    return call(FIND, cookie, hash, "").thenAccept(token -> keep(hash, token));
  }

  /** Ends a session that another worker keeps. Fails like {@link #refresh}. */
  CompletionStage<Void> end(String cookie, ByteBuffer hash) {
    return call(END, cookie, hash, Empty.VALUE).thenRun(() -> keep(hash, ""));
  }

  private <R> CompletionStage<R> call(
      Service<ByteBuffer, R> service, String cookie, ByteBuffer hash, R withoutWorker) {
    Optional<String> worker = otherWorker(cookie);
    if (worker.isEmpty()) {
      return completedFuture(withoutWorker);
    }
    return service
        .callWorker(region, worker.get(), hash)
        .exceptionally(_ -> {
          throw Problem.unavailable(
              "worker %s, which keeps this browser's session, does not respond; retry, or sign in again"
                  .formatted(worker.get()));
        });
  }

  private synchronized void keep(ByteBuffer hash, String token) {
    copies.remove(hash);
    if (!token.isEmpty()) {
      copies.put(hash, token);
    }
    if (copies.size() > MAX_COPIES) {
      copies.remove(copies.keySet().iterator().next());
    }
  }

  /** Returns the token that the last {@link #refresh} has found. */
  synchronized Optional<String> token(ByteBuffer hash) {
    return Optional.ofNullable(copies.get(hash));
  }
}
