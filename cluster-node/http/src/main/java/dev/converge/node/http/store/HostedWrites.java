package dev.converge.node.http.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.http.Call;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Key;
import dev.converge.node.store.QuorumNotReachedException;
import dev.converge.node.store.StoreLimitException;
import dev.converge.node.store.internal.DuplicateRequestException;
import dev.converge.node.store.internal.region.RecentRequests.Name;
import dev.converge.node.store.internal.region.RegionStore;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one request on a worker, which travel to the hosts of their keys as JSON. Collect
 * them on one thread, and then call {@link #send}.
 */
final class HostedWrites {
  /** Stands for a value that its host has left out, and is too large to be shown. */
  private static final LazyJson OMITTED =
      LazyJson.of(ShownValues.MOST + 1, () -> NullNode.instance);

  private final RegionStore store;
  private final Consistency consistency;
  private final long valueChars;
  private final @Nullable Name name;
  private List<RegionStore.Operation> operations = new ArrayList<>();
  private List<CompletableFuture<RegionStore.Applied>> results = new ArrayList<>();

  /** The number of {@link #inOrder} steps so far, which divide the request into parts. */
  private int steps;

  private CompletionStage<?> last = CompletableFuture.completedFuture(true);

  private HostedWrites(RegionStore store, Call call, @Nullable Name name, Consistency consistency) {
    this.store = store;
    this.consistency = consistency;
    this.valueChars = call.wantsMinimal() ? 0 : ShownValues.MOST;
    this.name = name;
  }

  /** Returns an empty collection, or null outside a region. */
  static @Nullable HostedWrites of(
      DistributedData store, Call call, @Nullable Name name, Consistency consistency) {
    return store instanceof RegionStore region
        ? new HostedWrites(region, call, name, consistency)
        : null;
  }

  /** Adds a write that runs on this worker, after the earlier ones and before the later ones. */
  CompletionStage<WriteResult> inOrder(Supplier<CompletionStage<WriteResult>> write) {
    CompletionStage<?> before = send();
    CompletionStage<WriteResult> result = before.thenCompose(_ -> write.get());
    last = before.thenCompose(_ -> result.handle((_, _) -> true));
    steps++;
    return result;
  }

  /** Adds a valid operation; its stage fails if nothing was done. */
  CompletionStage<WriteResult> update(Key<?> key, JsonNode operation) {
    ObjectNode fields = operation.<ObjectNode>deepCopy().remove(List.of("key", "delete"));
    return add(new RegionStore.Operation(key.name(), fields))
        .handle((applied, error) -> {
          QuorumNotReachedException late = StoreProblems.late(error);
          LazyJson value = result(applied, late).value().map(LazyJson::of).orElse(OMITTED);
          return WriteResult.updated(key, value, late);
        });
  }

  CompletionStage<WriteResult> delete(String key) {
    try {
      Key.check(key);
    } catch (StoreLimitException e) {
      throw StoreProblems.of(e);
    }
    return add(new RegionStore.Operation(key, null))
        .handle((applied, error) -> {
          QuorumNotReachedException late = StoreProblems.late(error);
          return WriteResult.deleted(key, result(applied, late).isChange(), late);
        });
  }

  private static RegionStore.Applied result(
      RegionStore.Applied applied, @Nullable QuorumNotReachedException late) {
    return late == null ? applied : (RegionStore.Applied) late.result().orElseThrow();
  }

  private CompletionStage<RegionStore.Applied> add(RegionStore.Operation operation) {
    CompletableFuture<RegionStore.Applied> result = new CompletableFuture<>();
    operations.add(operation);
    results.add(result);
    return result;
  }

  /**
   * Sends the operations that were added. The stage completes after all of them. It fails if the
   * hosts refuse the whole request because of its idempotency key.
   */
  CompletionStage<?> send() {
    List<RegionStore.Operation> part = operations;
    List<CompletableFuture<RegionStore.Applied>> ofPart = results;
    int number = steps;
    operations = new ArrayList<>();
    results = new ArrayList<>();
    return part.isEmpty() ? last : last.thenCompose(_ -> apply(number, part, ofPart));
  }

  private CompletionStage<Void> apply(
      int number,
      List<RegionStore.Operation> part,
      List<CompletableFuture<RegionStore.Applied>> ofPart) {
    List<CompletionStage<RegionStore.Applied>> sent =
        store.apply(part, consistency, valueChars, name == null ? null : name.part(number));
    AtomicInteger refused = new AtomicInteger();
    CompletableFuture<?>[] ends = new CompletableFuture<?>[sent.size()];
    for (int i = 0; i < ends.length; i++) {
      CompletableFuture<RegionStore.Applied> result = ofPart.get(i);
      ends[i] =
          sent.get(i)
              .handle((applied, error) -> {
                if (error == null) {
                  return result.complete(applied);
                }
                if (number == 0
                    && Failures.cause(error) instanceof DuplicateRequestException repeated
                    && refused.incrementAndGet() == ends.length) {
                  throw repeated;
                }
                return result.completeExceptionally(error);
              })
              .toCompletableFuture();
    }
    return CompletableFuture.allOf(ends);
  }
}
