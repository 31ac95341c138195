package dev.converge.node.store;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.LazyJson;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.threads.Failures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes that are data, and so can run at their hosts: deletions, and operations in the JSON of the
 * HTTP API. Each partition gets its operations in one call, and runs them in order. Thread-safe.
 */
final class RegionOperations {
  private static final String SERVICE = "store-write/1";

  /** An operation that was applied, or whose outcome is unknown. */
  record Done(RegionStore.Applied result, Receipt receipt) {}

  /** An operation at its host, with either its failure or the other components. */
  private record Outcome(
      String key,
      @Nullable Throwable failure,
      boolean isChange,
      @Nullable LazyJson value,
      Receipt receipt) {}

  private final StoreCalls calls;

  RegionOperations(StoreCalls calls) {
    this.calls = calls;
    calls.serve(SERVICE, RegionOperations::serve);
  }

  /**
   * Returns a stage for each operation, which fails only if nothing was changed.
   *
   * @param isAwaited whether the caller will wait for other regions
   * @param valueChars see {@link RegionStore#apply}
   */
  List<CompletableFuture<Done>> apply(
      List<RegionStore.Operation> operations, boolean isAwaited, long valueChars) {
    List<CompletableFuture<Done>> results = new ArrayList<>();
    Map<Integer, List<Integer>> byPartition = new TreeMap<>();
    for (RegionStore.Operation operation : operations) {
      byPartition
          .computeIfAbsent(calls.partitionOf(operation.key()), it -> new ArrayList<>())
          .add(results.size());
      results.add(new CompletableFuture<>());
    }
    byPartition.forEach(
        (partition, places) -> {
          BinaryWriter request = new BinaryWriter().writeBoolean(isAwaited).writeVarint(valueChars);
          StoreWire.writeAll(request, places, place -> write(request, operations.get(place)));
          calls
              .write(partition, SERVICE, request)
              .thenAccept(in -> places.forEach(place -> read(in, results.get(place))))
              .exceptionally(
                  error -> {
                    places.forEach(place -> fail(results.get(place), Failures.cause(error)));
                    return null;
                  });
        });
    return results;
  }

  private static void write(BinaryWriter out, RegionStore.Operation operation) {
    JsonNode fields = operation.fields();
    out.writeString(operation.key()).writeBytes(fields == null ? new byte[0] : Json.write(fields));
  }

  private static void read(BinaryReader in, CompletableFuture<Done> result) {
    if (in.readBoolean()) {
      RegionStore.Applied applied = new RegionStore.Applied(in.readBoolean(), json(in.readBytes()));
      result.complete(new Done(applied, Receipt.read(in)));
    } else {
      result.completeExceptionally(StoreWire.failure(in));
    }
  }

  private static Optional<JsonNode> json(byte[] bytes) {
    try {
      return bytes.length == 0 ? Optional.empty() : Optional.of(Json.read(bytes));
    } catch (BadInputException nestedTooDeeply) {
      return Optional.empty();
    }
  }

  private static void fail(CompletableFuture<Done> result, Throwable cause) {
    if (cause instanceof PartitionUnavailableException) {
      result.completeExceptionally(cause);
    } else {
      result.complete(new Done(new RegionStore.Applied(true, Optional.empty()), Receipt.UNKNOWN));
    }
  }

  private static CompletionStage<StoreCalls.Response> serve(StoreShare share, BinaryReader in) {
    boolean isAwaited = in.readBoolean();
    long valueChars = in.readNatural();
    List<CompletionStage<Outcome>> started =
        StoreWire.readAll(in, () -> run(share, in.readString(), in.readBytes(), isAwaited));
    return StoreCalls.all(started.stream())
        .thenApply(
            outcomes ->
                out -> {
                  Predicate<Outcome> isShown = shown(outcomes, valueChars);
                  outcomes.forEach(it -> write(out, it, isShown.test(it)));
                });
  }

  private static CompletionStage<Outcome> run(
      StoreShare share, String key, byte[] json, boolean isAwaited) {
    return share
        .inTurn(
            key,
            () -> {
              if (json.length == 0) {
                return outcome(share, key, share.delete(key), null, isAwaited);
              }
              Fields fields = Fields.of("the operation", Json.read(json));
              return update(
                  share, Key.of(key, StoreType.named(fields.text("type"))), fields, isAwaited);
            })
        .thenCompose(Function.identity())
        .exceptionally(error -> new Outcome(key, error, false, null, Receipt.UNKNOWN));
  }

  private static <V extends CausalCrdt<V>> CompletionStage<Outcome> update(
      StoreShare share, Key<V> key, Fields fields, boolean isAwaited) {
    StoreShare.Write write = share.update(key, key.type().operation(fields.text("op"), fields));
    LazyJson value = key.type().lazyJson(ReplicatedStore.valueAfter(write.step(), key));
    return outcome(share, key.name(), write, value, isAwaited);
  }

  private static CompletionStage<Outcome> outcome(
      StoreShare share,
      String key,
      StoreShare.Write write,
      @Nullable LazyJson value,
      boolean isAwaited) {
    return Receipt.of(share, write, isAwaited)
        .thenApply(receipt -> new Outcome(key, null, write.step().isChange(), value, receipt));
  }

  /** Selects all values if they fit; else the last of each key if those fit; else none. */
  private static Predicate<Outcome> shown(List<Outcome> outcomes, long chars) {
    if (fit(outcomes, chars)) {
      return outcome -> true;
    }
    Map<String, Outcome> last = new HashMap<>();
    outcomes.stream().filter(it -> it.failure() == null).forEach(it -> last.put(it.key(), it));
    return fit(last.values(), chars) ? it -> last.get(it.key()) == it : it -> false;
  }

  private static boolean fit(Collection<Outcome> outcomes, long chars) {
    long left = chars;
    for (Outcome outcome : outcomes) {
      LazyJson value = outcome.value();
      left -= value == null ? 0 : value.size(left);
      if (left < 0) {
        return false;
      }
    }
    return true;
  }

  private static void write(BinaryWriter out, Outcome outcome, boolean isShown) {
    Throwable failure = outcome.failure();
    LazyJson value = outcome.value();
    out.writeBoolean(failure == null);
    if (failure != null) {
      StoreWire.writeFailure(out, failure);
      return;
    }
    out.writeBoolean(outcome.isChange());
    out.writeBytes(value != null && isShown ? Json.write(value.tree()) : new byte[0]);
    outcome.receipt().write(out);
  }
}
