package dev.converge.replica.feed;

import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.Partitions;
import dev.converge.replica.partition.PartitionLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The feed's state for each open partition. Thread-safe; nothing blocks. */
public final class FeedMembers {
  private final Partitions partitions;
  private final Map<Integer, FeedMember> open = new ConcurrentSkipListMap<>();

  /** The same in all partitions. */
  private volatile Set<String> types = Set.of();

  public FeedMembers(Partitions partitions) {
    this.partitions = partitions;
  }

  /** Follows the partitions, and calls {@code changed} when a frontier moves or one closes. */
  public void start(Runnable changed) {
    partitions.onOpen(partition -> {
      int number = partition.id().number();
      FeedMember member = new FeedMember(partition);
      types = member.feed().types();
      partition.replicas().onFrontier(changed);
      open.put(number, member);
      partition.onClose(() -> {
        open.remove(number, member);
        // Waiting readers must read again to learn that the partition has closed.
        member.feed().wake(this::execute);
        changed.run();
      });
    });
  }

  PartitionLayout layout() {
    return partitions.layout();
  }

  boolean isHosted(String type) {
    return types.contains(type);
  }

  public Optional<FeedMember> find(int number) {
    return Optional.ofNullable(open.get(number));
  }

  /** Returns all partitions in order, or none while one is closed. */
  List<FeedMember> allOrNone() {
    List<FeedMember> all = new ArrayList<>(open.values());
    return all.size() == layout().count() ? all : List.of();
  }

  /** Runs a task with all partitions; see {@link #with}. */
  <T> CompletionStage<T> withAll(Function<List<FeedMember>, CompletionStage<T>> task) {
    return with(IntStream.range(0, layout().count()).boxed().toList(), task);
  }

  /** Runs a task with one partition; see {@link #with}. */
  <T> CompletionStage<T> withOne(int number, Function<FeedMember, CompletionStage<T>> task) {
    return with(List.of(number), members -> task.apply(members.get(0)));
  }

  /**
   * Runs a task with these partitions. Fails with a {@link PartitionUnavailableException} if one is
   * closed, also in place of the error with which a closing partition ends the task.
   */
  private <T> CompletionStage<T> with(
      List<Integer> numbers, Function<List<FeedMember>, CompletionStage<T>> task) {
    return CompletableFuture.completedFuture(numbers)
        .thenApply(this::require)
        .thenCompose(task)
        .exceptionally(error -> {
          require(numbers);
          throw error instanceof CompletionException wrapped
              ? wrapped
              : new CompletionException(error);
        });
  }

  private List<FeedMember> require(List<Integer> numbers) {
    List<FeedMember> members = new ArrayList<>();
    for (int number : numbers) {
      FeedMember member = open.get(number);
      if (member == null) {
        throw new PartitionUnavailableException(number, partitions.closedBecause(number));
      }
      members.add(member);
    }
    return members;
  }

  /** Runs a task on the threads of any open partition; on this thread if there is none. */
  void execute(Runnable task) {
    for (FeedMember member : open.values()) {
      try {
        member.feed().blocking().execute(task);
        return;
      } catch (RejectedExecutionException e) {
        // This partition is closing; try the next.
      }
    }
    task.run();
  }
}
