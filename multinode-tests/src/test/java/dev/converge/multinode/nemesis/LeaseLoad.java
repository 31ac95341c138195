package dev.converge.multinode.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.client.ConvergeClient;
import dev.converge.client.HeldLease;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.suite.JsonHttp;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Contenders for one lease, all under one owner's name. The lease is shorter than the difference
 * between the nodes' clocks, so only its tokens can be relied on.
 */
final class LeaseLoad {
  private static final Duration DURATION = Duration.ofSeconds(1);
  private static final String PATH = "/v1/entities/lease/job?timeout=2s";

  /** A successful acquisition or renewal. */
  private record Grant(long token, long called, long returned) {}

  private final MultiNode group;
  private final Queue<Grant> acquisitions = new ConcurrentLinkedQueue<>();
  private final Queue<Grant> renewals = new ConcurrentLinkedQueue<>();
  private final Queue<Long> fenced = new ConcurrentLinkedQueue<>();
  private final List<CompletableFuture<Void>> contenders = new ArrayList<>();
  private volatile boolean isStopping;

  LeaseLoad(MultiNode group, long seed) {
    this.group = group;
    for (String node : group.names()) {
      Random random = new Random(seed * 100 + contenders.size());
      start(() -> pauseWhileHolding(node, random));
    }
    start(() -> holdWithClient(new Random(seed)));
  }

  private void start(Runnable contender) {
    contenders.add(
        CompletableFuture.runAsync(
            contender,
            task -> {
              Thread thread = new Thread(task, "contender");
              thread.setDaemon(true);
              thread.start();
            }));
  }

  private String url(String node) {
    return "http://127.0.0.1:" + group.servicePort(node);
  }

  private Optional<Grant> send(String node, Map<String, Object> command) {
    long called = System.nanoTime();
    try {
      var response = new JsonHttp(url(node)).postOnce(PATH, command, node + "-" + called);
      assertThat(response.status()).as("%s", response.body()).isIn(200, 422, 429, 503);
      if (response.status() == 422 && command.get("token") instanceof Long token) {
        fenced.add(token);
      }
      return Optional.of(response.body().at("/state/token").asLong())
          .filter(token -> response.status() == 200)
          .map(token -> new Grant(token, called, System.nanoTime()));
    } catch (UncheckedIOException e) {
      return Optional.empty();
    }
  }

  /** Acts as a holder that stops for up to twice the duration, and then continues unaware. */
  private void pauseWhileHolding(String node, Random random) {
    Map<String, Object> acquire =
        Map.of("command", "acquire", "owner", "worker", "durationMillis", DURATION.toMillis());
    while (!isStopping) {
      Grant grant = send(node, acquire).orElse(null);
      if (grant != null) {
        acquisitions.add(grant);
        Nemesis.pause(random.nextLong(2 * DURATION.toMillis()));
        send(node, Map.of("command", "renew", "token", grant.token())).ifPresent(renewals::add);
        send(node, Map.of("command", "release", "token", grant.token()));
      }
      Nemesis.pause(random.nextInt(300));
    }
  }

  private void holdWithClient(Random random) {
    URI[] nodes = group.names().stream().map(it -> URI.create(url(it))).toArray(URI[]::new);
    try (ConvergeClient client = ConvergeClient.of(nodes)) {
      var lease = client.lease("job", "worker", DURATION);
      // After a failure, the next call can return the token that the failed one has got.
      for (long called = System.nanoTime(); !isStopping; Nemesis.pause(random.nextInt(300))) {
        try {
          HeldLease held = lease.acquire(cause -> {}).toCompletableFuture().join().orElse(null);
          if (held != null) {
            acquisitions.add(new Grant(held.token(), called, System.nanoTime()));
            Nemesis.pause(random.nextLong(DURATION.toMillis()));
            held.release();
          }
          called = System.nanoTime();
        } catch (CompletionException e) {
          Nemesis.pause(100);
        }
      }
    }
  }

  /** Ends the load, and checks that the tokens follow the order of the acquisitions. */
  void check() {
    group.await(
        "a fenced holder", AccountLoad.LIMIT, () -> !fenced.isEmpty() && acquisitions.size() >= 20);
    isStopping = true;
    contenders.forEach(it -> it.orTimeout(AccountLoad.LIMIT.toSeconds(), TimeUnit.SECONDS).join());
    System.out.printf(
        "%s acquisitions, %s late renewals, %s commands of fenced holders%n",
        acquisitions.size(), renewals.size(), fenced.size());
    assertThat(acquisitions).extracting(Grant::token).doesNotHaveDuplicates();
    for (Grant earlier : acquisitions) {
      assertThat(acquisitions)
          .filteredOn(it -> it.called() > earlier.returned())
          .allSatisfy(it -> assertThat(it.token()).isGreaterThan(earlier.token()));
      assertThat(renewals)
          .filteredOn(it -> it.called() > earlier.returned())
          .allSatisfy(it -> assertThat(it.token()).isGreaterThanOrEqualTo(earlier.token()));
    }
  }
}
