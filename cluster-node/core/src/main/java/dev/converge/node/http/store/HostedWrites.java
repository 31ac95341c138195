package dev.converge.node.http.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.http.Call;
import dev.converge.node.json.LazyJson;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Key;
import dev.converge.node.store.QuorumNotReachedException;
import dev.converge.node.store.RegionStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Writes on a worker, which travel to the hosts of their keys as JSON. */
final class HostedWrites {
  /** Stands for a value that its host has left out, and is too large to be shown. */
  private static final LazyJson OMITTED =
      LazyJson.of(ShownValues.MOST + 1, () -> NullNode.instance);

  private final RegionStore store;
  private final List<RegionStore.Operation> operations = new ArrayList<>();
  private final List<CompletableFuture<RegionStore.Applied>> results = new ArrayList<>();

  private HostedWrites(RegionStore store) {
    this.store = store;
  }

  /**
   * Returns an empty batch for these operations, for one thread. Returns null if they must run as
   * mutations: outside a region, and if one may be a takeover, which has several steps.
   */
  static @Nullable HostedWrites of(DistributedData store, List<JsonNode> operations) {
    return store instanceof RegionStore region
            && operations.stream().noneMatch(it -> it.findValuesAsText("op").contains("take-over"))
        ? new HostedWrites(region)
        : null;
  }

  /** Adds a valid operation; its stage fails if nothing was done. */
  CompletionStage<WriteDone> update(Key<?> key, JsonNode operation) {
    ObjectNode fields = operation.<ObjectNode>deepCopy().remove(List.of("key", "delete"));
    return add(new RegionStore.Operation(key.name(), fields))
        .handle(
            (applied, error) -> {
              QuorumNotReachedException late = StoreProblems.late(error);
              LazyJson value = result(applied, late).value().map(LazyJson::of).orElse(OMITTED);
              return WriteDone.updated(key, value, late);
            });
  }

  CompletionStage<WriteDone> delete(String key) {
    Key.check(key);
    return add(new RegionStore.Operation(key, null))
        .handle(
            (applied, error) -> {
              QuorumNotReachedException late = StoreProblems.late(error);
              return WriteDone.deleted(key, result(applied, late).isChange(), late);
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

  /** Sends the operations that were added. */
  void send(Call call, Consistency consistency) {
    List<CompletionStage<RegionStore.Applied>> sent =
        store.apply(operations, consistency, call.wantsMinimal() ? 0 : ShownValues.MOST);
    for (int i = 0; i < sent.size(); i++) {
      CompletableFuture<RegionStore.Applied> result = results.get(i);
      sent.get(i)
          .whenComplete(
              (applied, error) -> {
                if (error == null) {
                  result.complete(applied);
                } else {
                  result.completeExceptionally(error);
                }
              });
    }
  }
}
