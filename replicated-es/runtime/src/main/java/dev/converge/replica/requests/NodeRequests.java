package dev.converge.replica.requests;

import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.peer.PeerStatus;
import dev.converge.replica.replication.PeerException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Requests between nodes, addressed by node name. Each travels over the link of any partition that
 * reaches the peer, so that none depends on a particular partition being open. On a worker these
 * are the partitions that it hosts, and a region responds at its host of that partition.
 * Thread-safe.
 */
public final class NodeRequests implements PeerQuestions {
  private final Supplier<List<Partition>> partitions;
  private final Consumer<Consumer<Partition>> onOpen;

  /**
   * Selects the partition that is tried first. It advances after a failure, because a link still
   * counts as up for some seconds after the peer has closed that partition.
   */
  private final AtomicInteger preferred = new AtomicInteger();

  /** Creates requests over the links of {@code partitions}. */
  public NodeRequests(Partitions partitions) {
    this(partitions::open, partitions::onOpen);
  }

  private NodeRequests(Supplier<List<Partition>> partitions, Consumer<Consumer<Partition>> onOpen) {
    this.partitions = partitions;
    this.onOpen = onOpen;
  }

  /** Returns requests to the other replicas of one opening of a partition, by node name. */
  public static NodeRequests of(Partition partition) {
    return new NodeRequests(() -> List.of(partition), listener -> listener.accept(partition));
  }

  @Override
  public Set<String> peers() {
    Set<String> up = new TreeSet<>();
    for (Partition partition : partitions.get()) {
      for (PeerStatus peer : partition.link().status().values()) {
        if (peer.isUp()) {
          up.add(partition.id().nodeName(peer.name()));
        }
      }
    }
    return up;
  }

  /** Returns the names of the peers of all open partitions, whether they are reachable or not. */
  public Set<String> known() {
    Set<String> names = new TreeSet<>();
    for (Partition partition : partitions.get()) {
      partition.link().peers().forEach(peer -> names.add(partition.id().nodeName(peer)));
    }
    return names;
  }

  @Override
  public CompletionStage<byte[]> ask(String peer, String topic, byte[] request, Duration limit) {
    List<Partition> open = partitions.get();
    if (open.isEmpty()) {
      return CompletableFuture.failedFuture(
          new PeerException(peer + " is unreachable: no partition is open on this node"));
    }
    int first = preferred.get();
    int offset = firstThatReaches(peer, open, first);
    Partition via = open.get(Math.floorMod(first + offset, open.size()));
    CompletionStage<byte[]> response =
        via.link().ask(via.id().replicaName(peer), topic, request, limit);
    response.whenComplete((_, error) -> {
      if (error != null) {
        preferred.compareAndSet(first, first + offset + 1);
      }
    });
    return response;
  }

  /** Returns the offset from {@code first}; 0 if no link is up, so that a link reports why. */
  private static int firstThatReaches(String peer, List<Partition> open, int first) {
    for (int offset = 0; offset < open.size(); offset++) {
      Partition partition = open.get(Math.floorMod(first + offset, open.size()));
      PeerStatus status = partition.link().status().get(partition.id().replicaName(peer));
      if (status != null && status.isUp()) {
        return offset;
      }
    }
    return 0;
  }

  @Override
  public void answer(String topic, Answerer answerer) {
    onOpen.accept(
        partition -> partition.link().onAsk(topic, (_, request) -> answerer.answer(request)));
  }
}
