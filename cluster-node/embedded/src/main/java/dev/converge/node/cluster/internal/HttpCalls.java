package dev.converge.node.cluster.internal;

import dev.converge.replica.threads.Daemon;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;

/** A node's outgoing HTTP requests. */
public final class HttpCalls {
  private HttpCalls() {}

  /**
   * Works like {@link HttpClient#sendAsync}, which reports each response in the common pool. A
   * request occupies a thread, so the caller bounds their number. Completing the result aborts it.
   */
  public static <T> CompletableFuture<HttpResponse<T>> send(
      HttpClient client, HttpRequest request, BodyHandler<T> handler) {
    CompletableFuture<HttpResponse<T>> result = new CompletableFuture<>();
    // Only one side ends the call, so that no function of the caller is interrupted.
    AtomicBoolean hasEnded = new AtomicBoolean();
    FutureTask<Boolean> call =
        new FutureTask<>(() -> {
          try {
            HttpResponse<T> response = client.send(request, handler);
            return !hasEnded.getAndSet(true) && result.complete(response);
          } catch (Throwable e) {
            return !hasEnded.getAndSet(true) && result.completeExceptionally(e);
          }
        });
    result.whenComplete((_, _) -> {
      if (!hasEnded.getAndSet(true)) {
        call.cancel(true);
      }
    });
    Daemon.SHARED.execute(call);
    return result;
  }
}
