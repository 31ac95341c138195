package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.Choice;
import dev.converge.pekko.EntityAnswer;
import dev.converge.replica.entity.command.CommandRequest;
import dev.converge.replica.entity.command.EventRecovery;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.entity.command.WriteProgress;
import dev.converge.replica.entity.memory.RefoldNeededException;
import dev.converge.replica.entity.storage.JournalFold;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/** A message to an entity's actor. Messages never leave the node, so responses are futures. */
public sealed interface EntityMsg {
  /** A request that is queued in the entity's {@link Inbox} and processed in order. */
  sealed interface Work extends EntityMsg {
    /** Returns the future that is completed with the result. */
    CompletableFuture<?> response();
  }

  /** Work that may write. */
  sealed interface Write extends Work {
    /** Returns the future that is completed after the commit. */
    @Override
    CompletableFuture<EntityAnswer<Object>> response();

    /** Returns the request's id and its sender's context. */
    CommandRequest request();

    /** Returns how far the write has got; all its executions share it. */
    WriteProgress progress();
  }

  /**
   * A request to run a command.
   *
   * @param command a command of the entity's type
   * @param isInSession whether it must see all stored events, also those that a long fold is
   *     merging
   */
  record Run(
      Object command,
      CommandRequest request,
      CompletableFuture<EntityAnswer<Object>> response,
      WriteProgress progress,
      boolean isInSession)
      implements Write {
    public Run(
        Object command,
        CommandRequest request,
        CompletableFuture<EntityAnswer<Object>> response,
        WriteProgress progress) {
      this(command, request, response, progress, false);
    }
  }

  /**
   * A request to decide a conflict.
   *
   * @param conflict the conflict's id
   * @param choice the decision
   */
  record Decide(
      Dot conflict,
      Choice<Object> choice,
      CommandRequest request,
      CompletableFuture<EntityAnswer<Object>> response,
      WriteProgress progress)
      implements Write {}

  /**
   * A request to write an event of a former incarnation of this replica again, unless it exists.
   *
   * @param former one event, or all of one part of a batch
   * @param name the request id by which it is deduplicated
   */
  record Recover(
      List<EventRecord> former,
      OriginId name,
      EventRecovery.Past past,
      CompletableFuture<EntityAnswer<Object>> response,
      WriteProgress progress)
      implements Write {
    @Override
    public CommandRequest request() {
      return new CommandRequest(name, null, null);
    }
  }

  /**
   * A request to hand the entity over for one part of a batch, or to a Pekko actor.
   *
   * @param holder receives the entity once the work before this has been committed
   * @param isAlone whether no other entity is held with it
   */
  record Hold(Write write, boolean isAlone, Consumer<HeldEntity<?, ?, ?>> holder) implements Write {
    @Override
    public CompletableFuture<EntityAnswer<Object>> response() {
      return write.response();
    }

    @Override
    public CommandRequest request() {
      return write.request();
    }

    @Override
    public WriteProgress progress() {
      return write.progress();
    }
  }

  /**
   * The return of an entity from a batch that has stored nothing.
   *
   * @param need what the part lacks; null if it has not failed for that reason
   */
  record Released(@Nullable RefoldNeededException need) implements EntityMsg {}

  /**
   * A request to write the erasure record, after which the entity accepts no work.
   *
   * @param reason the reason that the caller gave
   * @param response completed with the record after the commit
   */
  record Erase(String reason, CompletableFuture<EventRecord> response) implements Work {}

  /**
   * A read of the entity.
   *
   * @param query called once, while no write is in flight
   * @param mayLag whether it may run without the stored events that a long fold is merging
   */
  record Query<A>(
      Function<LiveEntity<?, ?, ?>, A> query, CompletableFuture<A> response, boolean mayLag)
      implements Work {
    public Query(Function<LiveEntity<?, ?, ?>, A> query, CompletableFuture<A> response) {
      this(query, response, false);
    }
  }

  /**
   * A wait for a condition.
   *
   * @param query called after each change of the entity, until it returns a value
   */
  record Await<A>(Function<LiveEntity<?, ?, ?>, @Nullable A> query, CompletableFuture<A> response)
      implements Work {}

  /**
   * A subscription to the entity's changes.
   *
   * @param feed the subscriber's feed
   */
  record Subscribe(Feed<?> feed) implements Work {
    @Override
    public CompletableFuture<Done> response() {
      return feed.ended();
    }
  }

  /** A signal that the inbox has work. */
  record WorkArrived() implements EntityMsg {}

  /** A signal that the frontier has moved, or that a periodic check is due. */
  record FrontierMoved() implements EntityMsg {}

  /**
   * The outcome of a journal write.
   *
   * @param error null if it is stored
   */
  record Stored(@Nullable Throwable error) implements EntityMsg {}

  /**
   * The completed fold of the journal.
   *
   * @param fold a fold with the entity's state and event types
   */
  record Loaded(JournalFold<?, ?> fold) implements EntityMsg {}

  /** A fold of the journal is too long to wait for. */
  record FoldIsLong(boolean hasManyRows) implements EntityMsg {}

  /**
   * A signal that a long fold has nearly reached the end of the journal.
   *
   * @param fold a fold with the entity's state and event types
   */
  record CaughtUp(JournalFold<?, ?> fold) implements EntityMsg {}

  /**
   * A failure to read the journal.
   *
   * @param error the cause
   */
  record ReadFailed(Throwable error) implements EntityMsg {}

  /** A request to leave memory. */
  record Stop() implements EntityMsg {}
}
