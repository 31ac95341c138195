package dev.converge.node.store;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.LazyJson;
import dev.converge.node.store.RecentRequests.Name;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Writes that are data, and so can run at their hosts: deletions, and operations in the JSON of the
 * HTTP API. Each partition gets its operations in one call, and runs them in order.
 *
 * <p>A host remembers its responses to named requests, so that a retry through any worker gets the
 * same results and receipts. The memory stays behind when a partition moves. Thread-safe.
 */
final class RegionOperations {
  private static final String SERVICE = "store-write/1";
  private static final String CHECK = "store-check-name/1";

  /** How long a partition without a host can delay the rest of a named batch. */
  private static final long CHECK_MILLIS = 1_000;

  /** An operation that was applied, or whose outcome is unknown. */
  record Done(RegionStore.Applied result, Receipt receipt) {}

  /** An operation at its host, with either its failure or the other components. */
  private record Outcome(
      String key,
      @Nullable Throwable failure,
      boolean isChange,
      @Nullable LazyJson value,
      Receipt receipt) {}

  /**
   * A host's encoded response.
   *
   * @param isKept whether it uses up the request's name; as on a node, a batch always does
   */
  private record Results(ByteString bytes, boolean isKept) {}

  private final StoreCalls calls;

  /** For all hosted partitions together, so that its limits are the worker's. */
  private final RecentRequests<Results> recent =
      new RecentRequests<>(System::nanoTime, results -> false);

  RegionOperations(StoreCalls calls) {
    this.calls = calls;
    calls.serve(SERVICE, this::serve);
    calls.serve(
        CHECK,
        (share, in) -> {
          recent.check(name(share, in));
          return CompletableFuture.completedFuture(out -> {});
        });
  }

  /**
   * Returns a stage for each operation, which fails only if nothing was changed.
   *
   * @param isAwaited whether the caller will wait for other regions
   * @param valueChars see {@link RegionStore#apply}
   * @param name see {@link RegionStore#apply}
   */
  List<CompletableFuture<Done>> apply(
      List<RegionStore.Operation> operations,
      boolean isAwaited,
      long valueChars,
      @Nullable Name name) {
    List<CompletableFuture<Done>> results = new ArrayList<>();
    Map<Integer, List<Integer>> byPartition = new TreeMap<>();
    for (RegionStore.Operation operation : operations) {
      byPartition
          .computeIfAbsent(calls.partitionOf(operation.key()), it -> new ArrayList<>())
          .add(results.size());
      results.add(new CompletableFuture<>());
    }
    CompletionStage<?> checked =
        name == null || byPartition.size() == 1
            ? CompletableFuture.completedFuture(true)
            : StoreCalls.all(byPartition.keySet().stream().map(it -> check(it, name)));
    byPartition.forEach(
        (partition, places) -> {
          BinaryWriter request = new BinaryWriter().writeBoolean(name != null);
          if (name != null) {
            write(request, name);
          }
          request.writeBoolean(operations.size() > 1);
          request.writeBoolean(isAwaited).writeVarint(valueChars);
          StoreWire.writeAll(request, places, place -> write(request, operations.get(place)));
          checked
              .thenCompose(done -> calls.write(partition, SERVICE, request))
              .thenApply(in -> StoreWire.reader(in.readBytes()))
              .thenAccept(in -> places.forEach(place -> read(in, results.get(place))))
              .exceptionally(
                  error -> {
                    places.forEach(place -> fail(results.get(place), Failures.cause(error)));
                    return null;
                  });
        });
    return results;
  }

  /**
   * Fails only if a partition knows the key from another request, so that a batch is refused before
   * its other partitions run their operations.
   */
  private CompletionStage<Boolean> check(int partition, Name name) {
    return calls
        .read(partition, CHECK, write(new BinaryWriter(), name))
        .handle(
            (in, error) -> {
              if (error != null && Failures.cause(error) instanceof RepeatedRequestException e) {
                throw e;
              }
              return true;
            })
        .toCompletableFuture()
        .completeOnTimeout(true, CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static BinaryWriter write(BinaryWriter out, Name name) {
    return out.writeString(name.key()).writeString(name.fingerprint());
  }

  private static Name name(StoreShare share, BinaryReader in) {
    return new Name(in.readString(), in.readString()).part(share.number());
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
    if (cause instanceof PartitionUnavailableException
        || cause instanceof RepeatedRequestException) {
      result.completeExceptionally(cause);
    } else {
      result.complete(new Done(new RegionStore.Applied(true, Optional.empty()), Receipt.UNKNOWN));
    }
  }

  private CompletionStage<StoreCalls.Response> serve(StoreShare share, BinaryReader in) {
    CompletionStage<Results> results =
        in.readBoolean()
            ? recent.once(
                name(share, in),
                unfinished -> runAll(share, in),
                it -> it.isKept() ? it.bytes().size() : RecentRequests.NOT_KEPT)
            : runAll(share, in);
    return results.thenApply(it -> out -> out.writeBytes(it.bytes().toArrayUnsafe()));
  }

  private CompletionStage<Results> runAll(StoreShare share, BinaryReader in) {
    boolean isBatch = in.readBoolean();
    boolean isAwaited = in.readBoolean();
    long valueChars = in.readNatural();
    List<CompletionStage<Outcome>> started =
        StoreWire.readAll(in, () -> run(share, in.readString(), in.readBytes(), isAwaited));
    return StoreCalls.all(started.stream())
        .thenApplyAsync(
            outcomes -> {
              BinaryWriter out = new BinaryWriter();
              Predicate<Outcome> isShown = shown(outcomes, valueChars);
              outcomes.forEach(it -> write(out, it, isShown.test(it)));
              boolean isKept =
                  isBatch || outcomes.stream().anyMatch(it -> it.isChange() || it.value() != null);
              return new Results(ByteString.fromArrayUnsafe(out.toByteArray()), isKept);
            },
            calls.executor);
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
