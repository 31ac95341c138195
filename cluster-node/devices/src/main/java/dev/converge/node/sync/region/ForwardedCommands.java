package dev.converge.node.sync.region;

import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.partition.Commands;
import dev.converge.node.sync.partition.EntityCommands;
import dev.converge.pekko.RunOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the writes of one upload to their hosts. Calls can overtake each other, so those that start
 * together travel in one call for each partition. Thread-safe.
 */
final class ForwardedCommands implements Commands {
  private record Waiting(ForwardedWrite write, CompletableFuture<Optional<Verdict>> result) {}

  private final RegionNode node;
  private final EntityCommands local;
  private Map<Integer, List<Waiting>> unsent = new HashMap<>();

  /** The number of actions in {@link #inOrder}. */
  private int starting;

  /**
   * Creates the commands of an upload.
   *
   * @param local gives the verdicts that need no entity
   */
  ForwardedCommands(RegionNode node, EntityCommands local) {
    this.node = node;
    this.local = local;
  }

  @Override
  public <C, E, S> Command parse(HostedType<C, E, S> type, WriteItem item, @Nullable User user) {
    var unused = local.parse(type, item, user); // throws for a malformed command
    return options -> add(new ForwardedWrite(item, options, user, null));
  }

  @Override
  public <C, E, S> CompletionStage<Optional<Verdict>> refuse(
      @Nullable HostedType<C, E, S> type, WriteItem item, RunOptions options, Refusal refusal) {
    return item.tried() == 0
        ? local.refuse(type, item, options, refusal)
        : add(new ForwardedWrite(item, options, null, refusal));
  }

  @Override
  public CompletionStage<List<Optional<Verdict>>> runTogether(
      List<Part> parts, @Nullable User user) {
    List<ForwardedWrite> writes =
        parts.stream().map(it -> new ForwardedWrite(it.item(), it.options(), user, null)).toList();
    int partition = node.layout().partitionOf(parts.get(0).item().id());
    return CompletableFuture.allOf()
        .thenCompose(_ -> node.require(partition).writeTogether(writes))
        .exceptionally(error -> writes.stream().map(one -> one.undecided(error)).toList());
  }

  private CompletionStage<Optional<Verdict>> add(ForwardedWrite write) {
    Waiting waiting = new Waiting(write, new CompletableFuture<>());
    int partition = node.layout().partitionOf(write.item().id());
    return inOrder(() -> {
      synchronized (this) {
        unsent.computeIfAbsent(partition, _ -> new ArrayList<>()).add(waiting);
      }
      return waiting.result();
    });
  }

  @Override
  public <T> T inOrder(Supplier<T> action) {
    synchronized (this) {
      starting++;
    }
    try {
      return action.get();
    } finally {
      takeIfLast().forEach(this::send);
    }
  }

  private synchronized Map<Integer, List<Waiting>> takeIfLast() {
    if (--starting > 0) {
      return Map.of();
    }
    Map<Integer, List<Waiting>> all = unsent;
    unsent = new HashMap<>();
    return all;
  }

  private void send(int partition, List<Waiting> all) {
    List<ForwardedWrite> writes = all.stream().map(Waiting::write).toList();
    var unused =
        CompletableFuture.allOf()
            .thenCompose(_ -> node.require(partition).write(writes))
            .exceptionally(error -> writes.stream().map(one -> one.undecided(error)).toList())
            .thenAccept(verdicts -> {
              for (int i = 0; i < all.size(); i++) {
                all.get(i).result().complete(verdicts.get(i));
              }
            });
  }
}
