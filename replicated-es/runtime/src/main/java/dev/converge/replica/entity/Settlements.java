package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.FinalHook;
import dev.converge.replica.entity.command.CommandRequest;
import dev.converge.replica.entity.command.PendingBatch;
import dev.converge.replica.entity.command.WriteProgress;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.replication.LostWrite;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Timeouts;
import dev.converge.replica.wire.LoggedEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Ends the executions in {@linkplain PendingBatch pending batches}: writes the parts of one that is
 * applied, and frees the holds of one that has lost. The call that ran the batch does that at once.
 * If it has ended before, the pending batch's hook does, on whichever node runs that. Thread-safe.
 */
final class Settlements implements FinalHook<PendingBatch.Change> {
  private final EntityRuntime runtime;

  /** The ends of the calls that will settle their batches themselves, by id. */
  private final Map<String, CompletableFuture<?>> calls = new ConcurrentHashMap<>();

  Settlements(EntityRuntime runtime) {
    this.runtime = runtime;
  }

  /** Keeps the hook from doing the work of a call again, until that has ended. */
  void leaveTo(String id, CompletableFuture<?> end) {
    calls.put(id, end);
    end.whenComplete((_, _) -> calls.remove(id, end));
  }

  @Override
  public CompletionStage<?> onFinal(FinalEvent<PendingBatch.Change> event) {
    if (!(event.outcome().event().payload() instanceof PendingBatch.Staged)) {
      return CompletableFuture.allOf();
    }
    return calls
        .getOrDefault(event.id(), CompletableFuture.allOf())
        .thenCompose(_ -> settle(event.id(), null));
  }

  /**
   * Settles the executions that are final.
   *
   * @param applied a deciding event that is known to be applied
   */
  CompletionStage<?> settle(String id, @Nullable Dot applied) {
    String key = PendingBatch.TYPE.key(id);
    if (runtime.isErased(key)) {
      return CompletableFuture.allOf();
    }
    long finalTime = runtime.frontier().finalTime().packed();
    return FinalReads.await(runtime, key, live -> (PendingBatch.State) live.state(), limit())
        .thenCompose(state -> {
          CompletionStage<?> done = CompletableFuture.allOf();
          for (PendingBatch.Open open : state.open()) {
            if (open.time() <= finalTime) {
              done =
                  done.thenCompose(_ -> isApplied(open, applied))
                      .thenCompose(it -> end(key, open.execution(), it));
            }
          }
          return done;
        });
  }

  private Duration limit() {
    return runtime.settings().askTimeout();
  }

  private CompletionStage<Boolean> isApplied(PendingBatch.Open open, @Nullable Dot applied) {
    String key = open.execution().decider();
    Dot event = Dot.parse(open.execution().event());
    if (event.equals(applied) || runtime.isErased(key)) {
      return CompletableFuture.completedFuture(event.equals(applied));
    }
    EntityType<?, ?, ?> type = runtime.recoveredType(key);
    HybridTimestamp time = HybridTimestamp.ofPacked(open.time());
    // An execution that was recovered from a tail names an event that no member has.
    return FinalReads.await(
            runtime,
            key,
            live -> live.isFinal(time) ? live.version().contains(event) : null,
            limit())
        .thenCompose(exists ->
            exists ? hasEffect(type, key, event) : CompletableFuture.completedFuture(false));
  }

  private CompletionStage<Boolean> hasEffect(EntityType<?, ?, ?> type, String key, Dot event) {
    return new Outcomes(runtime)
        .of(type, key, List.of(event))
        .thenApply(found -> {
          Folded<?> outcome = found.outcomes().get(event);
          if (outcome == null) {
            throw new EntityUnavailableException(
                "the outcome of event %s of %s, which decides a batch, is no longer stored; raise converge.entities.retention, and repair that entity"
                    .formatted(event, Keys.shown(key)),
                null);
          }
          return outcome.effect().isPresent();
        });
  }

  private CompletionStage<?> end(String key, PendingBatch.Execution execution, boolean isApplied) {
    return write(key, execution, isApplied)
        // A plain execution of the same request has written the parts, so this one must not.
        .thenCompose(isOpen ->
            isOpen ? write(key, execution, false) : CompletableFuture.completedFuture(false))
        .thenCompose(_ ->
            execution.parts().stream().anyMatch(it -> runtime.isErased(it.key()))
                ? erase(Keys.idOf(key))
                : CompletableFuture.allOf());
  }

  /** Writes the end of an execution as one batch; completes with whether it is still open. */
  private CompletionStage<Boolean> write(
      String key, PendingBatch.Execution execution, boolean isApplied) {
    String refusal = runtime.parts().replicas().refusesWrites();
    if (refusal != null) {
      throw new EntityUnavailableException(refusal, null);
    }
    List<PendingBatch.Part> parts =
        execution.parts().stream()
            .filter(it -> (isApplied || it.isHeld()) && !runtime.isErased(it.key()))
            .toList();
    List<String> keys = new ArrayList<>(List.of(key));
    parts.forEach(part -> keys.add(part.key()));
    keys.forEach(runtime::recoveredType);
    BatchCoordinator coordinator = new BatchCoordinator(runtime, keys);
    List<CompletableFuture<EntityAnswer<Object>>> responses = new ArrayList<>();
    responses.add(
        run(
            new PendingBatch.Settled(execution.name()),
            CommandRequest.PLAIN,
            it -> coordinator.submit(0, it)));
    for (PendingBatch.Part part : parts) {
      int index = responses.size();
      responses.add(
          start(part, execution.name(), isApplied, it -> coordinator.submit(index, it))
              .whenComplete((_, error) -> coordinator.abortIf(error != null, index)));
    }
    return coordinator
        .outcome(responses)
        .thenApply(
            answers -> ((PendingBatch.State) answers.getFirst().state()).isOpen(execution.name()))
        .exceptionallyCompose(error ->
            coordinator.failedPart() == 0
                    && Failures.cause(error) instanceof CommandRefusedException
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.failedFuture(error));
  }

  private CompletableFuture<EntityAnswer<Object>> start(
      PendingBatch.Part part, String hold, boolean isApplied, Consumer<EntityMsg.Write> receiver) {
    List<EventRecord> events = part.records();
    OriginId name = new OriginId(part.request());
    if (!part.isHeld()) {
      LostWrite decided = new LostWrite(part.key(), events, name, events.getFirst().context());
      return runtime.recover(decided, receiver).toCompletableFuture();
    }
    EventFields fields = events.getFirst().fields();
    CommandRequest request =
        isApplied
            ? new CommandRequest(
                    name,
                    null,
                    fields.commandHash(),
                    List.of(),
                    null,
                    fields.author(),
                    null,
                    null,
                    VersionVector.empty())
                .attributed(fields.attribution())
            : CommandRequest.PLAIN;
    CommandHook hook = Objects.requireNonNull(runtime.commandHook());
    return run(hook.settlement(hold, isApplied), request, receiver);
  }

  private CompletableFuture<EntityAnswer<Object>> run(
      Object command, CommandRequest request, Consumer<EntityMsg.Write> receiver) {
    CompletableFuture<EntityAnswer<Object>> response = new CompletableFuture<>();
    receiver.accept(new EntityMsg.Run(command, request, response, new WriteProgress()));
    return Timeouts.within(limit(), response);
  }

  /** Erases the copies of an entity's events in the batches in which they have waited. */
  CompletionStage<?> eraseCopiesOf(String key) {
    return CompletableFuture.supplyAsync(() -> batchesOf(key), runtime.blocking())
        .thenCompose(ids -> {
          CompletionStage<?> done = CompletableFuture.allOf();
          for (String id : ids) {
            done = done.thenCompose(_ -> settle(id, null)).thenCompose(_ -> erase(id));
          }
          return done;
        });
  }

  /** Returns those that compaction has not emptied yet. Blocks. */
  private Set<String> batchesOf(String key) {
    Set<String> ids = new TreeSet<>();
    for (LoggedEvent row : EntityStorage.rows(runtime.log(), key, 0)) {
      String id = PendingBatch.idIn(row.record().fields());
      if (id != null && !runtime.log().entityRows(PendingBatch.TYPE.key(id), 0, 1).isEmpty()) {
        ids.add(id);
      }
    }
    return ids;
  }

  private CompletionStage<Void> erase(String id) {
    String key = PendingBatch.TYPE.key(id);
    return runtime
        .erase(key, "a part of the batch is erased")
        .thenAccept(_ -> {})
        .exceptionallyCompose(error ->
            runtime.isErased(key)
                ? CompletableFuture.allOf()
                : CompletableFuture.failedFuture(error));
  }
}
