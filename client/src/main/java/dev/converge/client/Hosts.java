package dev.converge.client;

import dev.converge.client.Nodes.Node;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Which URL leads to the host of each partition, according to the last response from each. All URLs
 * come from the application. Times are those of {@link System#nanoTime}. Thread-safe.
 */
final class Hosts {
  private static final long MIN_PAUSE = Duration.ofSeconds(1).toNanos();
  private static final long MAX_PAUSE = Duration.ofSeconds(30).toNanos();

  /** How long a URL counts as a load balancer after another process has responded there. */
  private static final long BALANCED = Duration.ofSeconds(10).toNanos();

  private final Nodes nodes;
  private final Runnable search;
  private final Map<Node, Claim> claims = new HashMap<>();

  /** The workers that take only the requests for their own partitions. */
  private Map<URI, Node> further = Map.of();

  /** These before the configured nodes, of which one may be a load balancer in front of them. */
  private List<Node> candidates;

  private long searchedAt;
  private long pause;

  private record Claim(String header, String run, Placement placement, long balancedUntil) {}

  /**
   * Creates an empty table.
   *
   * @param search starts to ask all {@link #candidates}; must not block
   */
  Hosts(Nodes nodes, Runnable search, long now) {
    this.nodes = nodes;
    this.search = search;
    this.candidates = nodes.all();
    this.searchedAt = now;
  }

  /**
   * Chooses the host of a partition in the region of the node that would otherwise be asked, or
   * that node. Other regions are farther away, and may not have the caller's writes yet.
   */
  Node choose(ToIntFunction<Placement> partitionIn, long now) {
    Node chosen = nodes.choose(now);
    Placement home = placementAt(chosen);
    if (home == null) {
      return chosen;
    }
    Node host = find(partitionIn.applyAsInt(home), home, now);
    if (host == null && beginSearch(now)) {
      search.run();
    }
    return host == null ? chosen : host;
  }

  private synchronized @Nullable Placement placementAt(Node node) {
    Claim claim = claims.get(node);
    return claim == null ? null : claim.placement();
  }

  private synchronized @Nullable Node find(int partition, Placement home, long now) {
    for (Node node : candidates) {
      Claim claim = claims.get(node);
      if (claim != null
          && claim.placement().hosts(partition, home)
          && now - claim.balancedUntil() >= 0
          && nodes.isGood(node, now)) {
        return node;
      }
    }
    return null;
  }

  /** The pauses grow, because the host may not be among the URLs at all. */
  private synchronized boolean beginSearch(long now) {
    if (now - searchedAt < pause) {
      return false;
    }
    searchedAt = now;
    pause = Math.clamp(2 * pause, MIN_PAUSE, MAX_PAUSE);
    return true;
  }

  /** Records the {@link Placement#HEADER} and the run of a worker's response. */
  synchronized void responded(Node node, String header, String run, long now) {
    Claim before = claims.get(node);
    boolean isSameRun = before == null || before.run().equals(run);
    if (before != null && isSameRun && before.header().equals(header)) {
      return;
    }
    Placement placement = Placement.parse(header).orElse(null);
    if (placement == null || !candidates.contains(node)) {
      lost(node);
      return;
    }
    long balancedUntil = before == null ? now : isSameRun ? before.balancedUntil() : now + BALANCED;
    claims.put(node, new Claim(header, run, placement, balancedUntil));
    if (now - balancedUntil >= 0) {
      expectMoves();
    }
  }

  /** Records that a node has not responded. It is no host until it responds again. */
  synchronized void lost(Node node) {
    if (claims.remove(node) != null) {
      expectMoves();
    }
  }

  private void expectMoves() {
    pause = Math.min(pause, MIN_PAUSE);
  }

  /** Replaces the workers beside the configured nodes. */
  synchronized void offer(Collection<URI> workers, long now) {
    Map<URI, Node> next = new LinkedHashMap<>();
    for (URI url : workers) {
      Node known = further.get(url);
      next.put(url, known == null ? new Node(url, now) : known);
    }
    nodes.all().forEach(node -> next.remove(node.url()));
    List<Node> all = new ArrayList<>(next.values());
    all.addAll(nodes.all());
    further = next;
    candidates = List.copyOf(all);
    claims.keySet().retainAll(all);
  }

  synchronized List<Node> candidates() {
    return candidates;
  }
}
