package dev.converge.pekko;

import static dev.converge.pekko.remote.Wire.DOT;
import static dev.converge.pekko.remote.Wire.DURATION;
import static dev.converge.pekko.remote.Wire.INT;
import static dev.converge.pekko.remote.Wire.OPTIONS;
import static dev.converge.pekko.remote.Wire.VECTOR;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.pekko.remote.TypeWire;
import dev.converge.pekko.remote.Wire;
import dev.converge.pekko.threads.Failures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** The host's end of a {@link RegionRef}: one request to one entity. */
final class RefServices<C, E, S> {
  static final String RUN = "entity-run/1";
  static final String RUN_IF = "entity-run-if/1";
  static final String DECIDE = "entity-decide/1";
  static final String GET = "entity-get/1";
  static final String HISTORY = "entity-history/1";
  static final String EVENT_FINAL = "entity-event-final/1";
  static final String VERSION_FINAL = "entity-version-final/1";
  static final String CONFLICTS = "entity-conflicts/1";
  static final String CHANGE = "entity-change/1";

  /** A write's response begins with one of these, and continues with a state. */
  static final int WRITTEN = 0;

  /** The write level was not reached; the message precedes the state. */
  static final int LATE = 1;

  /** The entity is not at the expected version, and nothing was written. */
  static final int UNEXPECTED = 2;

  private final EntityRef<C, E, S> ref;
  private final TypeWire<C, E, S> wire;
  private final BinaryReader in;

  private RefServices(PartitionEntities host, TypeWire<C, E, S> wire, BinaryReader in) {
    this.ref = host.get(wire.type(), in.readString());
    this.wire = wire;
    this.in = in;
  }

  static void serve(PartitionCalls calls) {
    serve(calls, RUN, RefServices::run);
    serve(calls, RUN_IF, RefServices::runIf);
    serve(calls, DECIDE, RefServices::decide);
    serve(calls, GET, RefServices::get);
    serve(calls, HISTORY, RefServices::history);
    serve(calls, EVENT_FINAL, RefServices::eventFinal);
    serve(calls, VERSION_FINAL, RefServices::versionFinal);
    serve(calls, CONFLICTS, RefServices::conflicts);
    serve(calls, CHANGE, RefServices::change);
  }

  private static void serve(
      PartitionCalls calls,
      String service,
      Function<RefServices<?, ?, ?>, CompletionStage<Consumer<BinaryWriter>>> method) {
    calls.serve(
        service,
        (host, in) -> method.apply(new RefServices<>(host, calls.wire(in.readString()), in)));
  }

  private CompletionStage<Consumer<BinaryWriter>> run() {
    return written(ref.run(wire.commands().read(in), OPTIONS.read(in)), new AtomicReference<>());
  }

  private CompletionStage<Consumer<BinaryWriter>> runIf() {
    EntityVersion expected = EntityVersion.WIRE.readNullable(in);
    AtomicReference<EntityAnswer<S>> unexpected = new AtomicReference<>();
    Predicate<EntityAnswer<S>> isExpected =
        present -> {
          boolean holds = EntityVersion.of(present).equals(expected);
          unexpected.set(holds ? null : present);
          return holds;
        };
    return written(ref.runIf(isExpected, wire.commands().read(in), OPTIONS.read(in)), unexpected);
  }

  private CompletionStage<Consumer<BinaryWriter>> decide() {
    return written(
        ref.decide(DOT.read(in), wire.choices().read(in), OPTIONS.read(in)),
        new AtomicReference<>());
  }

  @SuppressWarnings("unchecked") // the failure is that of a command to this type
  private CompletionStage<Consumer<BinaryWriter>> written(
      CompletionStage<EntityAnswer<S>> write, AtomicReference<EntityAnswer<S>> unexpected) {
    return write.handle(
        (answer, error) -> {
          if (error == null) {
            return out -> wire.write(out.writeByte(WRITTEN), answer);
          }
          Throwable cause = Failures.cause(error);
          EntityAnswer<S> present = unexpected.get();
          if (cause instanceof PreconditionFailedException && present != null) {
            return out -> wire.write(out.writeByte(UNEXPECTED), present);
          }
          if (cause instanceof WriteLevelNotReachedException late) {
            String message = String.valueOf(late.getMessage());
            return out ->
                wire.write(
                    out.writeByte(LATE).writeString(message), (EntityAnswer<S>) late.answer());
          }
          throw new CompletionException(cause);
        });
  }

  private CompletionStage<Consumer<BinaryWriter>> get() {
    return ref.get(Wire.READ_LEVEL.read(in), DURATION.readNullable(in))
        .thenApply(wire.answers()::writing);
  }

  private CompletionStage<Consumer<BinaryWriter>> history() {
    return ref.history(INT.read(in), INT.read(in), in.readZigZag())
        .thenApply(wire.histories()::writing);
  }

  private CompletionStage<Consumer<BinaryWriter>> eventFinal() {
    return ref.awaitFinal(DOT.read(in), DURATION.read(in))
        .thenApply(wire.outcomes().optional()::writing);
  }

  private CompletionStage<Consumer<BinaryWriter>> versionFinal() {
    return ref.awaitFinal(VECTOR.read(in), DURATION.read(in)).thenApply(wire.answers()::writing);
  }

  private CompletionStage<Consumer<BinaryWriter>> conflicts() {
    return ref.conflicts().thenApply(wire.conflicts().list()::writing);
  }

  /** Responds with the first state that is newer than the caller's, or with none after a while. */
  private CompletionStage<Consumer<BinaryWriter>> change() {
    EntityVersion known = EntityVersion.WIRE.read(in);
    CompletableFuture<Optional<EntityAnswer<S>>> news = new CompletableFuture<>();
    news.completeOnTimeout(Optional.empty(), PartitionCalls.POLL.toMillis(), TimeUnit.MILLISECONDS);
    ref.changes()
        .subscribe(
            new Flow.Subscriber<>() {
              @Override
              public void onSubscribe(Flow.Subscription subscription) {
                news.whenComplete((answer, error) -> subscription.cancel());
                subscription.request(Long.MAX_VALUE);
              }

              @Override
              public void onNext(EntityAnswer<S> answer) {
                if (EntityVersion.of(answer).follows(known)) {
                  news.complete(Optional.of(answer));
                }
              }

              @Override
              public void onError(Throwable error) {
                news.completeExceptionally(error);
              }

              @Override
              public void onComplete() {
                onError(new EntityUnavailableException("the partition is closing", null));
              }
            });
    // A read says why the subscription ended, in the terms of the API.
    return news.exceptionallyCompose(error -> ref.get().thenApply(Optional::of))
        .thenApply(wire.answers().optional()::writing);
  }
}
