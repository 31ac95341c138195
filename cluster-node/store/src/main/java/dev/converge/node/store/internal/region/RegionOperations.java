package dev.converge.node.store.internal.region;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.DuplicateRequestException;
import dev.converge.node.store.internal.StoreShare;
import dev.converge.node.store.internal.StoreWire;
import dev.converge.node.store.internal.region.RecentRequests.Name;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.threads.Failures;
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
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Runs serializable writes at their hosts: deletions, and operations in the JSON of the HTTP API.
 * Each partition gets its operations in one call, and runs them in order.
 *
 * <p>A host caches its responses to requests with an idempotency key, so that a retry through any
 * worker gets the same results and receipts. The cache does not move with a partition. Thread-safe.
 */
final class RegionOperations {
  /** How long a partition without a host can delay the rest of a named batch. */
  private static final long CHECK_MILLIS = 1_000;

  /** An operation that was applied, or whose outcome is unknown. */
  record Done(RegionStore.Applied result, WriteReceipt receipt) {}

  /** An operation at its host, with either its failure or the other components. */
  private record Outcome(
      String key,
      @Nullable Throwable failure,
      boolean isChange,
      @Nullable LazyJson value,
      WriteReceipt receipt) {}

  /**
   * A host's encoded response.
   *
   * @param isKept whether it uses up the request's name; as on a node, a batch always does
   */
  private record Results(ByteString bytes, boolean isKept) {}

  /** An operation in a request. Empty JSON deletes the key. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Change(String key, byte[] json) {}

  private record Write(
      Optional<Name> name,
      boolean isBatch,
      boolean isAwaited,
      long valueChars,
      List<Change> changes) {}

  /** An applied operation in a response. The JSON is empty if the value is left out. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Reply(boolean isChange, byte[] json, WriteReceipt receipt) {}

  /** The components of {@link Name} define a message format. */
  private static final Wire<Name> NAME = Wire.of(Name.class);

  private static final Wire<Reply> REPLY = Wire.of(Reply.class, WriteReceipt.WIRE.at("receipt"));

  /** Responds with bytes that the host can remember: each operation's exception or result. */
  private static final Service<Write, byte[]> WRITE =
      Service.of(
              "store-write/1",
              Delivery.ONCE,
              Wire.of(
                  Write.class,
                  NAME.optional().at("name"),
                  Wire.NATURAL.at("valueChars"),
                  Wire.of(Change.class).list().at("changes")),
              Wire.BYTES)
          .withErrors(StoreWire.ERRORS);

  private static final Service<Name, Empty> CHECK =
      Service.of("store-check-name/1", Delivery.REPEATABLE, NAME, Wire.EMPTY)
          .withErrors(StoreWire.ERRORS);

  private final ShareLocator shares;

  /** For all hosted partitions together, so that its limits are the worker's. */
  private final RecentRequests<Results> recent = new RecentRequests<>(System::nanoTime, _ -> false);

  RegionOperations(ShareLocator shares) {
    this.shares = shares;
    shares.serve(WRITE, this::serve);
    shares.serve(
        CHECK,
        (share, name) -> {
          recent.check(name.part(share.number()));
          return CompletableFuture.completedFuture(Empty.VALUE);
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
          .computeIfAbsent(shares.partitionOf(operation.key()), _ -> new ArrayList<>())
          .add(results.size());
      results.add(new CompletableFuture<>());
    }
    CompletionStage<?> checked =
        name == null || byPartition.size() == 1
            ? CompletableFuture.completedFuture(true)
            : Stages.all(byPartition.keySet().stream().map(it -> check(it, name)));
    byPartition.forEach((partition, offsets) -> {
      Write request =
          new Write(
              Optional.ofNullable(name),
              operations.size() > 1,
              isAwaited,
              valueChars,
              offsets.stream().map(offset -> change(operations.get(offset))).toList());
      checked
          .thenCompose(_ -> WRITE.call(shares.region, partition, request))
          .thenApply(Wire::reader)
          .thenAccept(in -> offsets.forEach(offset -> read(in, results.get(offset))))
          .exceptionally(error -> {
            offsets.forEach(offset -> fail(results.get(offset), Failures.cause(error)));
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
    return CHECK
        .call(shares.region, partition, name)
        .handle((_, error) -> {
          if (error != null && Failures.cause(error) instanceof DuplicateRequestException e) {
            throw e;
          }
          return true;
        })
        .toCompletableFuture()
        .completeOnTimeout(true, CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static Change change(RegionStore.Operation operation) {
    JsonNode fields = operation.fields();
    return new Change(operation.key(), fields == null ? new byte[0] : Json.write(fields));
  }

  private static void read(BinaryReader in, CompletableFuture<Done> done) {
    Optional<Throwable> failure = StoreWire.ERRORS.outcome().read(in);
    if (failure.isPresent()) {
      done.completeExceptionally(failure.get());
    } else {
      Reply reply = REPLY.read(in);
      RegionStore.Applied applied = new RegionStore.Applied(reply.isChange(), json(reply.json()));
      done.complete(new Done(applied, reply.receipt()));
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
        || cause instanceof DuplicateRequestException) {
      result.completeExceptionally(cause);
    } else {
      result.complete(
          new Done(new RegionStore.Applied(true, Optional.empty()), WriteReceipt.UNKNOWN));
    }
  }

  private CompletionStage<byte[]> serve(StoreShare share, Write request) {
    CompletionStage<Results> results =
        request.name().isPresent()
            ? recent.once(
                request.name().get().part(share.number()),
                _ -> runAll(share, request),
                it -> it.isKept() ? it.bytes().size() : RecentRequests.NOT_KEPT)
            : runAll(share, request);
    return results.thenApply(it -> it.bytes().toArrayUnsafe());
  }

  private CompletionStage<Results> runAll(StoreShare share, Write request) {
    Stream<CompletionStage<Outcome>> started =
        request.changes().stream().map(it -> run(share, it.key(), it.json(), request.isAwaited()));
    return Stages.all(started)
        .thenApplyAsync(
            outcomes -> {
              BinaryWriter out = new BinaryWriter();
              Predicate<Outcome> isShown = shown(outcomes, request.valueChars());
              outcomes.forEach(it -> write(out, it, isShown.test(it)));
              boolean isKept =
                  request.isBatch()
                      || outcomes.stream().anyMatch(it -> it.isChange() || it.value() != null);
              return new Results(ByteString.fromArrayUnsafe(out.toByteArray()), isKept);
            },
            shares.executor);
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
        .exceptionally(error -> new Outcome(key, error, false, null, WriteReceipt.UNKNOWN));
  }

  private static <V extends CausalCrdt<V>> CompletionStage<Outcome> update(
      StoreShare share, Key<V> key, Fields fields, boolean isAwaited) {
    StoreShare.Write write = share.update(key, key.type().operation(fields.text("op"), fields));
    LazyJson value = key.type().lazyJson(write.step().valueOf(key));
    return outcome(share, key.name(), write, value, isAwaited);
  }

  private static CompletionStage<Outcome> outcome(
      StoreShare share,
      String key,
      StoreShare.Write write,
      @Nullable LazyJson value,
      boolean isAwaited) {
    return WriteReceipt.of(share, write, isAwaited)
        .thenApply(receipt -> new Outcome(key, null, write.step().isChange(), value, receipt));
  }

  /** Selects all values if they fit; else the last of each key if those fit; else none. */
  private static Predicate<Outcome> shown(List<Outcome> outcomes, long chars) {
    if (fit(outcomes, chars)) {
      return _ -> true;
    }
    Map<String, Outcome> last = new HashMap<>();
    outcomes.stream().filter(it -> it.failure() == null).forEach(it -> last.put(it.key(), it));
    return fit(last.values(), chars) ? it -> last.get(it.key()) == it : _ -> false;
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
    StoreWire.ERRORS.outcome().write(out, Optional.ofNullable(outcome.failure()));
    if (outcome.failure() == null) {
      LazyJson value = outcome.value();
      byte[] json = value != null && isShown ? Json.write(value.tree()) : new byte[0];
      REPLY.write(out, new Reply(outcome.isChange(), json, outcome.receipt()));
    }
  }
}
