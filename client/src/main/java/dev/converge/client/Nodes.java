package dev.converge.client;

import java.net.URI;
import java.time.Duration;
import java.util.List;

/**
 * The nodes, and what calls have learnt of them: so that the next call does not begin with one that
 * is down. Times are those of {@link System#nanoTime}. Thread-safe.
 */
final class Nodes {
  /** The time for which an unresponsive node is tried last. */
  private static final long AVOIDED = Duration.ofSeconds(10).toNanos();

  private final List<Node> nodes;

  /** Asked first: the last that answered while the one before it did not. */
  private Node preferred;

  Nodes(List<URI> urls, long now) {
    this.nodes = urls.stream().map(url -> new Node(url, now)).toList();
    this.preferred = nodes.get(0);
  }

  /** One of them. */
  static final class Node {
    private final URI url;
    private volatile String run = "";
    private long avoidedUntil;

    /** True if the node did not answer at all, as opposed to answering with an error. */
    private boolean isSilent;

    private long busyUntil;

    Node(URI url, long now) {
      this.url = url;
      this.avoidedUntil = now;
      this.busyUntil = now;
    }

    URI url() {
      return url;
    }

    /** Returns the id of the node's current run; empty if unknown. */
    String run() {
      return run;
    }

    private long untilGood(long now) {
      return Math.max(0, Math.max(avoidedUntil - now, busyUntil - now));
    }

    /** Ranks avoided nodes: one that answers is better than one that may be down. */
    private long badness(long now) {
      long left = untilGood(now);
      return left > 0 && isSilent ? left + AVOIDED : left;
    }

    @Override
    public String toString() {
      return url.toString();
    }
  }

  /** Chooses the preferred node, unless another has recently done better. */
  synchronized Node choose(long now) {
    Node best = preferred;
    int first = nodes.indexOf(preferred);
    for (int i = 1; i < nodes.size(); i++) {
      Node next = nodes.get((first + i) % nodes.size());
      if (next.badness(now) < best.badness(now)) {
        best = next;
      }
    }
    return best;
  }

  synchronized void answered(Node node, long now) {
    node.avoidedUntil = now;
    if (preferred.untilGood(now) > 0 && nodes.contains(node)) {
      preferred = node;
    }
  }

  List<Node> all() {
    return nodes;
  }

  /** Returns whether the node is neither avoided nor has asked for a pause. */
  synchronized boolean isGood(Node node, long now) {
    return node.untilGood(now) == 0;
  }

  /** Records that the node did not answer. */
  synchronized void failed(Node node, long now) {
    node.avoidedUntil = now + AVOIDED;
    node.isSilent = true;
  }

  /** Records that the node could not serve a request that another might. */
  synchronized void unable(Node node, long now) {
    node.avoidedUntil = now + AVOIDED;
    node.isSilent = false;
  }

  /** Records that the node asked for a pause. */
  synchronized void busy(Node node, long now, Duration pause) {
    node.busyUntil = now + pause.toNanos();
  }

  /** Returns the remainder of the pause that the node asked for. */
  synchronized Duration busyFor(Node node, long now) {
    return Duration.ofNanos(Math.max(0, node.busyUntil - now));
  }

  /** Records the run id from a response of the node. */
  void runs(Node node, String run) {
    node.run = run;
  }

  @Override
  public String toString() {
    return nodes.toString();
  }
}
