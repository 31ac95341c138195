package dev.converge.multinode.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.client.ConvergeClient;
import dev.converge.client.HeldLease;
import dev.converge.client.LeaseClient;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * One contender for a lease at each node. Unlike {@link LeaseLoad}, it checks when they believe
 * that they hold the lease. None knows another node, so a wrong clock cannot be avoided.
 */
final class HolderLoad implements AutoCloseable {
  private static final Duration DURATION = Duration.ofSeconds(5);

  /** A time throughout which a client has reported the lease as held, by the monotonic clock. */
  private record Belief(String node, long token, long from, long to) {}

  private final Map<String, ConvergeClient> clients = new HashMap<>();
  private final Map<String, LeaseClient> leases = new HashMap<>();
  private final Queue<Belief> beliefs = new ConcurrentLinkedQueue<>();

  HolderLoad(Callers callers) {
    for (String node : callers.group.names()) {
      ConvergeClient client = ConvergeClient.of(callers.uri(node));
      clients.put(node, client);
      leases.put(node, client.lease("job", node, DURATION));
    }
    callers.write(300, this::contend);
  }

  private void contend(String node, Random random) {
    HeldLease held;
    try {
      held = leases.get(node).acquire(_ -> {}).toCompletableFuture().join().orElse(null);
    } catch (CompletionException _) {
      return;
    }
    long from = System.nanoTime();
    if (held == null || !held.isHeld()) {
      return;
    }
    long end = from + Duration.ofMillis(random.nextInt(3_000)).toNanos();
    long to = from;
    for (long now = from; now - end < 0 && held.isHeld(); now = System.nanoTime()) {
      to = now;
      Nemesis.pause(10);
    }
    beliefs.add(new Belief(node, held.token(), from, to));
    var _ = held.release();
    Nemesis.pause(600); // lets another contender win
  }

  private List<Belief> inOrder() {
    return beliefs.stream().sorted(Comparator.comparingLong(Belief::from)).toList();
  }

  /** Returns how often the lease has gone to another node's contender. */
  int handovers() {
    List<Belief> all = inOrder();
    int count = 0;
    for (int i = 1; i < all.size(); i++) {
      count += all.get(i).node().equals(all.get(i - 1).node()) ? 0 : 1;
    }
    return count;
  }

  /** Checks that no two contenders have believed in the lease at once. */
  void check() {
    List<Belief> all = inOrder();
    System.out.printf("%s holders, %s handovers%n", all.size(), handovers());
    for (int i = 1; i < all.size(); i++) {
      Belief earlier = all.get(i - 1);
      Belief later = all.get(i);
      assertThat(later.from()).as("%s overlaps %s", later, earlier).isGreaterThan(earlier.to());
      assertThat(later.token()).as("%s after %s", later, earlier).isGreaterThan(earlier.token());
    }
  }

  @Override
  public void close() {
    clients.values().forEach(ConvergeClient::close);
  }
}
