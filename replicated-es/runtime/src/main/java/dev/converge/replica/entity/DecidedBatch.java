package dev.converge.replica.entity;

import dev.converge.crdt.internal.Sha256;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.batch.BatchRefusedException;
import dev.converge.replica.entity.command.Attempt;
import dev.converge.replica.entity.command.BatchCommand;
import dev.converge.replica.entity.command.CommandRequest;
import dev.converge.replica.entity.command.PendingBatch;
import dev.converge.replica.entity.command.Staging;
import dev.converge.replica.entity.command.WriteProgress;
import dev.converge.replica.threads.Failures;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a batch whose linearizable part decides for all. That part takes its turn like any
 * linearizable command. Each of its attempts decides all parts, and stores the others in a {@link
 * PendingBatch}, from which {@link Settlements} write them once the attempt is final and applied.
 * The argument is rule 21 of replicated-es/PROOFS.md. Thread-safe.
 */
final class DecidedBatch implements BatchRun {
  /** Enough of the deciding entity's id to keep its partition key. */
  private static final int ID_PREFIX = 128;

  private final EntityRuntime runtime;
  private final Settlements settlements;
  private final List<EntityType<?, ?, ?>> types;
  private final List<String> keys;

  /** The positions of the parts, the deciding one first. */
  private final List<Integer> order = new ArrayList<>();

  /** The request id of the parts that have none. Callers cannot send one with a tilde. */
  private final OriginId unnamed;

  private final AtomicReferenceArray<EntityMsg.Run> writes;
  private final AtomicInteger missing;
  private final AtomicInteger failedPart = new AtomicInteger(NONE);

  /** The final outcome of the deciding part. It fails once any part's caller has given up. */
  private final CompletableFuture<EntityAnswer<Object>> decided = new CompletableFuture<>();

  /** That of the latest attempt. */
  private volatile @Nullable Staging staging;

  /** Runs the other parts, if the deciding one has no events. */
  private volatile @Nullable BatchCoordinator others;

  /** A part's failure in an attempt, which must not look like one of the deciding entity. */
  private static final class PartFailure extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final int part;

    PartFailure(int part, Throwable cause) {
      super(null, cause, false, false);
      this.part = part;
    }
  }

  private DecidedBatch(
      EntityRuntime runtime,
      Settlements settlements,
      List<LocalBatch.Part<?, ?, ?>> parts,
      int decider) {
    this.runtime = runtime;
    this.settlements = settlements;
    this.unnamed = new OriginId("~" + newName() + "/batch");
    this.types = parts.stream().<EntityType<?, ?, ?>>map(LocalBatch.Part::type).toList();
    this.keys = parts.stream().map(LocalBatch.Part::key).toList();
    this.writes = new AtomicReferenceArray<>(parts.size());
    this.missing = new AtomicInteger(parts.size());
    order.add(decider);
    IntStream.range(0, parts.size()).filter(it -> it != decider).forEach(order::add);
  }

  /**
   * Returns null if no part decides for the others.
   *
   * @throws BatchRefusedException if several would, or a member cannot finish such a batch
   */
  static @Nullable DecidedBatch of(EntityRuntime runtime, List<LocalBatch.Part<?, ?, ?>> parts) {
    Settlements settlements = runtime.settlements();
    int decider = NONE;
    for (int i = 0; settlements != null && i < parts.size(); i++) {
      if (!PendingBatch.isDecidedBy(parts.get(i).type())) {
        continue;
      }
      String shown = Keys.shown(parts.get(i).key());
      String outdated = runtime.options().memberWithout(PendingBatch.TYPE.name());
      if (decider != NONE) {
        String why =
            "a batch can have one linearizable part, but has %s and %s; keep the rules that need one order in one entity"
                .formatted(Keys.shown(parts.get(decider).key()), shown);
        throw new BatchRefusedException(i, shown, new CommandRefusedException(why));
      } else if (outdated != null) {
        String why =
            "%s cannot finish a batch with a linearizable part; upgrade it, and deploy the type there"
                .formatted(outdated);
        throw new BatchRefusedException(i, shown, new EntityUnavailableException(why, null));
      }
      decider = i;
    }
    return settlements == null || decider == NONE
        ? null
        : new DecidedBatch(runtime, settlements, parts, decider);
  }

  @Override
  public void submit(int part, EntityMsg.Write write) {
    writes.set(part, (EntityMsg.Run) write);
    write.response().whenComplete((_, error) -> abortIf(error != null, part));
    if (decided.isDone()) {
      write.response().completeExceptionally(BatchCoordinator.abandoned());
    } else if (missing.decrementAndGet() == 0) {
      start();
    }
  }

  @Override
  public void abortIf(boolean hasFailed, int part) {
    if (!hasFailed) {
      return;
    }
    if (missing.get() > 0) {
      failedPart.compareAndSet(NONE, part);
    }
    String why =
        "the linearizable part of the batch was not decided in time; " + FinalReads.NEEDS_ALL;
    if (decided.completeExceptionally(new EntityUnavailableException(why, null))) {
      failAll(new EntityUnavailableException(why, null));
    }
  }

  @Override
  public int failedPart() {
    BatchCoordinator plain = others;
    return plain == null || plain.failedPart() == NONE
        ? failedPart.get()
        : order.get(plain.failedPart() + 1);
  }

  private void failAll(Throwable why) {
    for (int part : order) {
      if (writes.get(part) != null) {
        writes.get(part).response().completeExceptionally(why);
      }
    }
  }

  /** Returns a name that nothing stored has, because a replica's later events have later times. */
  private String newName() {
    return runtime.clock().now() + "@" + runtime.self();
  }

  private int decider() {
    return order.getFirst();
  }

  /** Returns the same id for each retry of a request, which can then finish an earlier one. */
  private String pendingId() {
    String key = keys.get(decider());
    OriginId request = Objects.requireNonNullElse(writes.get(decider()).request().name(), unnamed);
    String id = Keys.idOf(key);
    int end = id.offsetByCodePoints(0, Math.min(ID_PREFIX, id.codePointCount(0, id.length())));
    byte[] hash = Sha256.of((key + "\0" + request.value()).getBytes(StandardCharsets.UTF_8));
    return id.substring(0, end) + "/" + HexFormat.of().formatHex(hash, 0, 16);
  }

  private void start() {
    CompletableFuture<?> ended =
        decided
            .thenCompose(this::finish)
            .exceptionally(error -> {
              fail(Failures.cause(error));
              return null;
            });
    settlements.leaveTo(pendingId(), ended);
    runtime.sequencer().submit(keys.get(decider()), QueuedCommand.ofBatch(decided, this::attempt));
  }

  /** An earlier attempt has lost, and its holds may have the units that this one needs. */
  private CompletableFuture<EntityAnswer<Object>> attempt(Attempt attempt) {
    CompletionStage<?> freed =
        staging == null ? CompletableFuture.allOf() : settlements.settle(pendingId(), null);
    return freed.toCompletableFuture().thenCompose(_ -> stage(attempt));
  }

  private CompletableFuture<EntityAnswer<Object>> stage(Attempt attempt) {
    String name = newName();
    Staging next = new Staging(name, pendingId(), unnamed);
    staging = next;
    List<@Nullable Object> holds = new ArrayList<>();
    List<String> taken = new ArrayList<>();
    List<EntityMsg.Write> own = new ArrayList<>();
    for (int part : order) {
      EntityMsg.Run write = writes.get(part);
      try {
        holds.add(holdFor(part, name));
      } catch (CommandRefusedException e) {
        attempt.failedInBatch(false);
        throw new PartFailure(part, e);
      }
      taken.add(keys.get(part));
      CommandRequest request = part == decider() ? write.request().as(attempt) : write.request();
      own.add(
          new EntityMsg.Run(write.command(), request, new CompletableFuture<>(), write.progress()));
    }
    taken.add(PendingBatch.TYPE.key(pendingId()));
    // Staging supplies this command.
    own.add(
        new EntityMsg.Run(
            name, CommandRequest.PLAIN, new CompletableFuture<>(), new WriteProgress()));

    BatchCoordinator coordinator =
        new BatchCoordinator(runtime, taken, it -> staged(next, it, holds));
    for (int i = 0; i < own.size(); i++) {
      coordinator.submit(i, own.get(i));
    }
    decided.exceptionally(_ -> {
      coordinator.abandon();
      return null;
    });
    return coordinator
        .outcome(own.stream().map(EntityMsg.Write::response).toList())
        .thenApply(List::getFirst)
        .exceptionallyCompose(error ->
            CompletableFuture.failedFuture(
                failure(attempt, coordinator.failedPart(), Failures.cause(error))));
  }

  private @Nullable Object holdFor(int part, String name) {
    CommandHook hook = runtime.commandHook();
    return hook != null && hook.covers(types.get(part))
        ? hook.hold(writes.get(part).command(), name)
        : null;
  }

  private static List<BatchCommand<?, ?>> staged(
      Staging staging, List<BatchCommand<?, ?>> commands, List<@Nullable Object> holds) {
    List<BatchCommand<?, ?>> staged = new ArrayList<>();
    staged.add(staging.deciding(commands.getFirst()));
    for (int i = 1; i < holds.size(); i++) {
      staged.add(staging.waiting(commands.get(i), holds.get(i)));
    }
    staged.add(staging.storing(commands.getLast()));
    return staged;
  }

  /**
   * Returns what the turn must make of a failed attempt. It confirms the refusal of any part like
   * one of the deciding entity, which proves that no earlier execution is applied.
   */
  private Throwable failure(Attempt attempt, int position, Throwable cause) {
    if (position == NONE) {
      return cause; // the commit has failed
    }
    attempt.failedInBatch(!(cause instanceof EntityUnavailableException));
    // The pending entity is erased only with a part, and fails otherwise only for their size.
    int part =
        position < order.size()
            ? order.get(position)
            : order.stream()
                .filter(it -> runtime.isErased(keys.get(it)))
                .findFirst()
                .orElse(decider());
    return position == 0 && cause instanceof EntityErasedException
        ? cause
        : new PartFailure(part, cause);
  }

  private void fail(Throwable cause) {
    int part =
        switch (cause) {
          case PartFailure failure -> failure.part;
          case EntityErasedException _ when decided.isCompletedExceptionally() -> decider();
          default -> NONE;
        };
    if (part != NONE) {
      failedPart.compareAndSet(NONE, part);
    }
    failAll(cause instanceof PartFailure ? Objects.requireNonNull(cause.getCause()) : cause);
  }

  /** Responds to all parts, now that the deciding one is final. */
  private CompletionStage<Void> finish(EntityAnswer<Object> answer) {
    Staging last = Objects.requireNonNull(staging);
    List<Integer> waiting = order.subList(1, order.size());
    CompletionStage<?> written =
        answer.written().isEmpty()
            ? runPlainly(waiting)
            : settlements
                .settle(pendingId(), answer.written().getFirst())
                .thenCompose(_ -> respond(last, waiting));
    return written.thenAccept(_ -> writes.get(decider()).response().complete(answer));
  }

  /** A deciding part without events is a linearizable check, which leaves nothing to wait for. */
  private CompletionStage<?> runPlainly(List<Integer> parts) {
    BatchCoordinator plain = new BatchCoordinator(runtime, parts.stream().map(keys::get).toList());
    others = plain;
    for (int i = 0; i < parts.size(); i++) {
      plain.submit(i, writes.get(parts.get(i)));
    }
    return plain.outcome(parts.stream().map(it -> writes.get(it).response()).toList());
  }

  @SuppressWarnings("unchecked") // the typed reference that asked casts it back
  private CompletionStage<?> respond(Staging last, List<Integer> parts) {
    for (int part : parts) {
      EntityMsg.Run write = writes.get(part);
      runtime.give(
          keys.get(part),
          new EntityMsg.Query<>(
              live -> (EntityAnswer<Object>) last.respond(live, write.request()),
              write.response()));
    }
    return CompletableFuture.allOf(
        parts.stream().map(it -> writes.get(it).response()).toArray(CompletableFuture[]::new));
  }
}
