package dev.converge.replica.escrow;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.entity.internal.escrow.Distribution;
import dev.converge.entity.internal.escrow.HolderCommand.Distribute;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.SessionWait;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.wire.CborRecords;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks peers for the units that this node's {@linkplain Sale sales} lack, and responds to their
 * requests. All sales that wait for one entity share a request to each peer. Thread-safe.
 */
final class ShareRequests {
  private static final String TOPIC = "escrow/1";

  /**
   * A request for units.
   *
   * @param missing 0 if the asker only wants the peer's latest events
   * @param sinceMillis when its oldest waiting sale began
   */
  record Request(String id, String holder, long missing, long sinceMillis) {}

  /** The token that covers the gift, if there is one, and all else that the peer has. */
  record Response(String token) {}

  private record Route(String id, String peer) {}

  private final Escrows escrows;

  // Guarded by this.
  private final Map<String, Map<Sale, Long>> waiting = new HashMap<>();

  /** For each request in flight, the result of the one that follows it if any sale awaits that. */
  private final Map<Route, CompletableFuture<Void>> next = new HashMap<>();

  ShareRequests(Escrows escrows) {
    this.escrows = escrows;
  }

  void serve() {
    escrows.runtime.parts().peers().handle(TOPIC, this::respond);
  }

  synchronized void join(String id, Sale sale, long amount) {
    waiting.computeIfAbsent(id, _ -> new LinkedHashMap<>()).put(sale, amount);
  }

  void leave(String id, Sale sale) {
    synchronized (this) {
      waiting.computeIfPresent(
          id, (_, sales) -> sales.remove(sale) != null && sales.isEmpty() ? null : sales);
    }
    escrows.keeper.changed(id); // what was kept for the sale may now be given away
  }

  /** Returns the amounts of the waiting sales that began before a time, oldest first. */
  synchronized List<Long> waiting(String id, long beforeMillis) {
    return waiting.getOrDefault(id, Map.of()).entrySet().stream()
        .filter(it -> it.getKey().sinceMillis < beforeMillis)
        .sorted(Comparator.comparingLong(it -> it.getKey().sinceMillis))
        .map(Map.Entry::getValue)
        .toList();
  }

  private synchronized long oldest(String id) {
    return waiting.getOrDefault(id, Map.of()).keySet().stream()
        .mapToLong(sale -> sale.sinceMillis)
        .min()
        .orElse(escrows.runtime.clock().trustedMillis());
  }

  /** Completes once this node has the response to a request that began after this call. */
  CompletionStage<Void> ask(String id, String peer) {
    Route route = new Route(id, peer);
    synchronized (this) {
      CompletableFuture<Void> following = next.putIfAbsent(route, new CompletableFuture<>());
      if (following != null) {
        return following.thenRun(() -> {});
      }
    }
    return send(route);
  }

  private CompletionStage<Void> send(Route route) {
    return Failures.attempt(() -> escrows.view(route.id()))
        .thenCompose(view -> send(route, view))
        .whenComplete((_, _) -> sendNext(route));
  }

  private void sendNext(Route route) {
    CompletableFuture<Void> awaited;
    synchronized (this) {
      awaited = next.remove(route);
      if (awaited == null || awaited.getNumberOfDependents() == 0) {
        return;
      }
      next.put(route, new CompletableFuture<>());
    }
    send(route)
        .whenComplete((_, error) -> {
          if (error == null) {
            awaited.complete(null);
          } else {
            awaited.completeExceptionally(error);
          }
        });
  }

  private CompletionStage<Void> send(Route route, Distribution view) {
    EntityRuntime runtime = escrows.runtime;
    long missing = view.missing(waiting(route.id(), Long.MAX_VALUE));
    Request request = new Request(route.id(), view.node(), missing, oldest(route.id()));
    Duration limit = runtime.settings().askTimeout();
    return runtime
        .parts()
        .peers()
        .ask(route.peer(), TOPIC, CborRecords.write(request), limit)
        .thenApply(bytes -> SessionToken.parse(CborRecords.read(bytes, Response.class).token()))
        .thenCompose(token -> SessionWait.reach(runtime, escrows.partition, token, limit));
  }

  private CompletionStage<byte[]> respond(byte[] bytes) {
    Request request = CborRecords.read(bytes, Request.class);
    if (!escrows.peers().containsKey(request.holder())) {
      throw new EntityUnavailableException(request.holder() + " is not an active member", null);
    }
    String id = request.id();
    return escrows
        .view(id)
        .thenCompose(view ->
            (request.missing() == 0 || view.canSell(request.missing())
                    ? CompletableFuture.allOf()
                    : settle(id, view))
                .thenCompose(_ -> escrows.distribute(id, gift(request, view.node()))))
        .thenApply(answer -> CborRecords.write(new Response(answer.token().text())));
  }

  private Distribute gift(Request request, String self) {
    int tie = self.compareTo(request.holder()) < 0 ? 1 : 0;
    List<Long> older = waiting(request.id(), request.sinceMillis() + tie);
    return new Distribute(Set.of(), older, request.holder(), request.missing());
  }

  /** Completes when the node's provisional units have become final, or cannot for now. */
  CompletionStage<Void> settle(String id, Distribution view) {
    if (!escrows.canFinalize()) {
      return CompletableFuture.allOf();
    }
    CompletionStage<Distribution> recorded =
        view.duplicates() > 0
            ? escrows
                .distribute(id, new Distribute(Set.of(), List.of(), null, 0))
                .thenCompose(_ -> escrows.view(id))
            : CompletableFuture.completedFuture(view);
    return recorded
        .thenApply(now -> HybridTimestamp.ofPacked(now.awaitedTime()))
        .thenCompose(time ->
            escrows
                .runtime
                .awaitFinal(time, escrows.runtime.settings().askTimeout())
                .handle((_, _) -> null));
  }
}
