package dev.converge.replica.entity.repair;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.entity.repair.RepairSnapshot.Plan;
import dev.converge.replica.entity.storage.EntityErrors;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.wire.CborRecords;
import dev.converge.replica.wire.PeerMessageCodec;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Refolds an entity under the deployed code, from this node's earliest start or from a peer's
 * snapshot, and serves such snapshots to peers.
 */
final class StateRepair {
  private static final String TOPIC = "checkpoint";
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int MAX_BYTES = PeerMessageCodec.MAX_BYTES - 1_024;

  private final EntityRuntime runtime;

  /** See {@link RepairSnapshot#forPeer}. */
  record Request(String key, @Nullable String compacted) {}

  @SuppressWarnings("ArrayRecordComponent") // read once
  record Response(byte @Nullable [] checkpoint) {}

  StateRepair(EntityRuntime runtime) {
    this.runtime = runtime;
    runtime
        .parts()
        .peers()
        .handle(
            TOPIC,
            request -> CompletableFuture.supplyAsync(() -> respond(request), runtime.blocking()));
  }

  private byte[] respond(byte[] bytes) {
    Request request = CborRecords.read(bytes, Request.class);
    EntityType<?, ?, ?> type = runtime.types().get(Keys.typeOf(request.key()));
    if (type == null || type.states() == null || runtime.isErased(request.key())) {
      throw new EntityUnavailableException("the node keeps no snapshots of that entity", null);
    }
    VersionVector compacted =
        request.compacted() == null ? null : CborRecords.vector(request.compacted());
    byte[] response =
        CborRecords.write(
            new Response(refolding(type, request.key()).forPeer(compacted, runtime.frontier())));
    if (response.length > MAX_BYTES) {
      throw new EntityUnavailableException("the snapshot is too large for one message", null);
    }
    return response;
  }

  private <C, E, S> RepairSnapshot<S, E> refolding(EntityType<C, E, S> type, String key) {
    return new RepairSnapshot<>(
        key,
        EntityKind.of(type, type.factory().apply(Keys.idOf(key))),
        runtime.parts(),
        runtime.optionalSteps());
  }

  /**
   * Replaces an entity's snapshots; on failure they are unchanged.
   *
   * @param source the node whose state is adopted, which may be this one
   * @return whether the state changed
   */
  CompletionStage<Boolean> refold(EntityType<?, ?, ?> type, String key, String source) {
    if (type.states() == null || runtime.isErased(key)) {
      return CompletableFuture.completedFuture(false);
    }
    Set<String> refolding = runtime.directory().refolding;
    if (!refolding.add(key)) {
      return CompletableFuture.failedFuture(
          new EntityUnavailableException(
              "a repair of " + Keys.shown(key) + " is already in progress; retry later", null));
    }
    // The first eviction ends a snapshot write in progress. The second ends an actor that loaded
    // the old snapshots in between, and which writes none while the key is in the set.
    return runtime
        .repaired(key)
        .thenApplyAsync(_ -> replace(type, key, source), runtime.blocking())
        .thenCompose(changed -> runtime.repaired(key).thenApply(_ -> changed))
        .whenComplete((_, _) -> refolding.remove(key));
  }

  private boolean replace(EntityType<?, ?, ?> type, String key, String source) {
    RepairSnapshot<?, ?> refolding = refolding(type, key);
    AtomicBoolean changed = new AtomicBoolean();
    try {
      runtime
          .checkpoints()
          .replaceAll(
              key,
              () -> {
                Plan plan =
                    source.equals(runtime.self().name())
                        ? refolding.fromOwnHistory()
                        : fromPeer(refolding, key, source);
                changed.set(plan.changesState());
                return plan.snapshot();
              });
      return changed.get();
    } catch (JournalException | UnreadableException e) {
      throw EntityErrors.unreadable(e);
    }
  }

  private Plan fromPeer(RepairSnapshot<?, ?> refolding, String key, String peer) {
    VersionVector compacted = refolding.compacted();
    Request request = new Request(key, compacted == null ? null : CborRecords.vector(compacted));
    try {
      byte[] response =
          runtime
              .parts()
              .peers()
              .ask(peer, TOPIC, CborRecords.write(request), LIMIT)
              .toCompletableFuture()
              .join();
      byte[] snapshot = CborRecords.read(response, Response.class).checkpoint();
      return snapshot == null ? refolding.fromOwnHistory() : refolding.fromPeer(snapshot);
    } catch (CompletionException | WireException | UnreadableException e) {
      throw new EntityUnavailableException(
          Keys.shown(key)
              + " is unchanged because "
              + peer
              + " did not provide a snapshot that this node can use: "
              + Failures.cause(e).getMessage()
              + ". Both nodes must be up and run the same code",
          null);
    }
  }
}
