package dev.converge.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.pekko.region.Region;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Makes a browser's session valid on every worker of a region. The cookie names the worker that
 * keeps the session, and the others ask it for each request, so that signing out applies at once.
 * Thread-safe.
 */
final class RegionSignIns {
  private static final String FIND = "sign-in/1";
  private static final String END = "sign-out/1";
  private static final int MAX_COPIES = 1_000;

  private final Region region;

  /** The last responses by cookie, for code that runs after authentication. Guarded by this. */
  private final Map<ByteBuffer, String> copies = new LinkedHashMap<>();

  /**
   * Serves this worker's sessions, which both functions find by the hash of their cookie.
   *
   * @param find returns the token of a session
   */
  RegionSignIns(
      Region region, Function<ByteBuffer, Optional<String>> find, Consumer<ByteBuffer> end) {
    this.region = region;
    region.serve(
        FIND,
        request ->
            CompletableFuture.completedFuture(
                find.apply(ByteBuffer.wrap(request.bytes())).orElse("").getBytes(UTF_8)));
    region.serve(
        END,
        request -> {
          end.accept(ByteBuffer.wrap(request.bytes()));
          return CompletableFuture.completedFuture(new byte[0]);
        });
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
    return call(FIND, cookie, hash).thenAccept(token -> keep(hash, new String(token, UTF_8)));
  }

  /** Ends a session that another worker keeps. Fails like {@link #refresh}. */
  CompletionStage<Void> end(String cookie, ByteBuffer hash) {
    return call(END, cookie, hash).thenRun(() -> keep(hash, ""));
  }

  private CompletionStage<byte[]> call(String service, String cookie, ByteBuffer hash) {
    Optional<String> worker = otherWorker(cookie);
    if (worker.isEmpty()) {
      return CompletableFuture.completedFuture(new byte[0]);
    }
    byte[] request = new byte[hash.remaining()];
    hash.duplicate().get(request);
    return region
        .callWorker(worker.get(), service, request, Region.DEFAULT_TIMEOUT)
        .exceptionally(
            error -> {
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
