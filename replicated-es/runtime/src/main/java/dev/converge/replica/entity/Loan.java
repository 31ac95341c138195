package dev.converge.replica.entity;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.command.Attempt;
import dev.converge.replica.entity.command.CommandRequest;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.entity.memory.RefoldNeededException;
import dev.converge.replica.journal.FencedException;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.trace.WriteTraces;
import io.opentelemetry.api.trace.Span;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lends an entity to a Pekko actor for one command, and stores the command's events. It has no
 * timeout, because the actor must learn the outcome before its next command. Thread-safe.
 */
final class Loan {
  private final EntityRuntime runtime;
  private final String key;
  private final ActorLink.Request request;
  private final ActorLink.Borrower borrower;
  private final EntityMsg.Hold hold;

  /** The entity, while it waits for the actor's turn. */
  private final AtomicReference<@Nullable HeldEntity<?, ?, ?>> waiting = new AtomicReference<>();

  final CompletableFuture<EntityAnswer<Object>> response = new CompletableFuture<>();

  Loan(
      EntityRuntime runtime,
      String key,
      ActorLink.Request request,
      ActorLink.Borrower borrower,
      @Nullable Attempt attempt) {
    this.runtime = runtime;
    this.key = key;
    this.request = request;
    this.borrower = borrower;
    CommandRequest options = request.options != null ? request.options : traced();
    var run =
        new EntityMsg.Run(
            request.command,
            attempt == null ? options : options.as(attempt),
            response,
            request.progress);
    this.hold = new EntityMsg.Hold(run, true, this::taken);
    response.whenComplete((_, _) -> releaseIfWaiting());
  }

  private CommandRequest traced() {
    Span span = runtime.traces().command(Keys.typeOf(key), Keys.idOf(key));
    if (span == null) {
      return CommandRequest.PLAIN;
    }
    response.whenComplete((_, error) -> WriteTraces.end(span, error));
    return new CommandRequest(
        null, null, null, List.of(), null, null, span, null, VersionVector.empty());
  }

  /** Requests the entity. */
  void start() {
    String refusal = runtime.parts().replicas().refusesWrites();
    if (refusal == null) {
      runtime.give(key, hold);
    } else {
      fail(refusal);
    }
  }

  void fail(String why) {
    response.completeExceptionally(new EntityUnavailableException(why, null));
  }

  private void taken(HeldEntity<?, ?, ?> entity) {
    waiting.set(entity);
    if (response.isDone()) {
      releaseIfWaiting();
    } else {
      borrower.execute(this::decide);
    }
  }

  private void releaseIfWaiting() {
    HeldEntity<?, ?, ?> entity = waiting.getAndSet(null);
    if (entity != null) {
      entity.release();
    }
  }

  @SuppressWarnings("unchecked") // the actor is one of the entity's type
  private void decide() {
    if (request.response.isDone()) {
      response.cancel(false); // its caller has timed out
    }
    var entity = (HeldEntity<Object, Object, Object>) waiting.getAndSet(null);
    if (entity == null) {
      return;
    }
    LiveEntity<Object, Object, Object> live = entity.live();
    Runnable minting = runtime.clock().writing();
    RefoldNeededException need = null;
    live.handleWith(
        (state, author) -> borrower.handle(state, live.version(), author.parkedEventCount()));
    try {
      entity.commit().process(hold.write());
    } catch (RefoldNeededException e) {
      need = e;
    } catch (Throwable e) {
      live.spoil();
      hold.progress().undo();
      response.completeExceptionally(e);
    }
    live.handleWith(null);
    if (!live.isSpoiled() && !entity.commit().events().isEmpty()) {
      store(entity, minting);
      return;
    }
    minting.run();
    entity.actor().accept(new EntityMsg.Released(need));
    if (need != null) {
      start();
    }
  }

  private void store(HeldEntity<?, ?, ?> entity, Runnable minting) {
    Consumer<@Nullable Throwable> span = runtime.traces().commits(key, entity.commit().followed());
    Failures.attempt(() -> runtime.write(key, entity.commit().events()))
        .whenComplete((_, error) -> {
          minting.run();
          Throwable cause = error == null ? null : Failures.cause(error);
          span.accept(cause);
          stored(entity, cause);
        });
  }

  private void stored(HeldEntity<?, ?, ?> entity, @Nullable Throwable error) {
    if (error instanceof FencedException) {
      entity.live().spoil();
      entity.release();
      if (hold.progress().mayRetryAfterFence()) {
        start();
      } else {
        fail("the journal rejected the write twice as too old; the node may have been paused");
      }
      return;
    }
    String refusal = runtime.parts().replicas().refusesWrites();
    if (error == null && refusal != null) {
      response.completeExceptionally(LocalRef.storedButUnconfirmed(refusal));
    }
    entity.actor().accept(new EntityMsg.Stored(error));
  }
}
