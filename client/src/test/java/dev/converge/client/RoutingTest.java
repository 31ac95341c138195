package dev.converge.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls to two workers, each of which responds with its number. The second hosts everything. */
class RoutingTest {
  private static final String ALL = "0 1 2 3";

  private final FakeNode first = new FakeNode(worker(1, ""));
  private final FakeNode second = new FakeNode(worker(2, ALL));
  private final ConvergeClient client = ConvergeClient.of(first.url(), second.url());

  RoutingTest() throws IOException {}

  @AfterEach
  void close() {
    client.close();
    first.close();
    second.close();
  }

  private static FakeNode.Script worker(int number, String hosted) {
    return (node, exchange) -> {
      exchange.getResponseHeaders().set(Placement.HEADER, HostsTest.header("eu", hosted));
      FakeNode.shows(number).answer(node, exchange);
    };
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }

  private static void awaitHost(ConvergeClient client, int worker) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (join(client.counter("c").get()).intValue() != worker) {
      assertThat(end - System.nanoTime()).as("time left to reach %s", worker).isPositive();
      LockSupport.parkNanos(20_000_000);
    }
  }

  @Test
  void callsForOneEntityOrKeyGoToItsHostAndFollowAMove() {
    awaitHost(client, 2);
    first.asked.clear();

    join(client.counter("c").increment(1));
    join(client.entities("counter").history("c", 0, 1));
    join(client.run(new Batch().add("counter", "c", Command.of("increment"))));
    join(client.store().increment("k", 1));
    join(client.store().get("k"));
    join(client.store().delete("k"));
    join(client.cluster());
    assertThat(first.asked)
        .filteredOn(it -> it.contains("/v1/"))
        .containsExactly("GET /v1/cluster");

    first.script = worker(1, ALL);
    second.script = worker(2, "");
    assertThat(join(client.counter("c").get())).isEqualTo(2);
    awaitHost(client, 1);
  }

  @Test
  void anUnreachableHostFailsNoCall() {
    awaitHost(client, 2);
    second.close();

    assertThat(join(client.counter("c").increment(1))).isEqualTo(1);
    assertThat(join(client.store().increment("k", 1))).isEqualTo(1);
  }

  @Test
  void aStoreWriteWhoseResponseIsLostStaysWithItsWorkerAfterAMove() {
    awaitHost(client, 2);
    AtomicBoolean isLost = new AtomicBoolean();
    first.script = worker(1, ALL);
    second.script =
        (node, exchange) -> {
          if (!exchange.getRequestMethod().equals("POST") || isLost.getAndSet(true)) {
            worker(2, "").answer(node, exchange);
          }
        };

    assertThat(join(client.store().increment("k", 1))).isEqualTo(2);
    assertThat(first.asked).noneMatch(it -> it.startsWith("POST"));
  }

  @Test
  void aStoreWriteWithTheCallersOwnKeyDoesNotFollowItsPartition() {
    awaitHost(client, 2);
    StoreClient.Operation add = StoreClient.Operation.of("gcounter", "increment");

    assertThat(join(client.store().update("k", add, Write.LOCAL.key("mine"))).value().asInt())
        .isEqualTo(1);
  }

  @Test
  void listedWorkersAreCheckedWithoutTheTokenAndBadOnesAreIgnored() throws Exception {
    Set<String> seen = ConcurrentHashMap.newKeySet();
    AtomicInteger lists = new AtomicInteger();
    try (FakeNode stranger =
            new FakeNode((node, exchange) -> {
              String token = exchange.getRequestHeaders().getFirst("Authorization");
              seen.add(exchange.getRequestURI() + " " + token);
              FakeNode.shows(3).answer(node, exchange);
            });
        ConvergeClient listing =
            ConvergeClient.builder()
                .nodes(List.of(first.url()))
                .token("secret")
                .workers(() -> {
                  if (lists.incrementAndGet() == 1) {
                    throw new IOException("the first lookup fails");
                  }
                  return List.of(URI.create("no-url"), stranger.url(), second.url());
                })
                .build()) {
      awaitHost(listing, 2);
      stranger.awaitAsked();
      assertThat(IntStream.range(0, 8).map(i -> join(listing.counter("c" + i).get()).intValue()))
          .containsOnly(2);
      assertThat(seen).isSubsetOf("/health/live null");
    }
  }
}
