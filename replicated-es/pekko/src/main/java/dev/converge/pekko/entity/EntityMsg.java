package dev.converge.pekko.entity;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.OriginId;
import dev.converge.pekko.Choice;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.entity.command.CommandRequest;
import dev.converge.pekko.entity.command.LiveEntity;
import dev.converge.pekko.entity.storage.JournalFold;
import dev.converge.pekko.wire.EventRecord;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/** A message to an entity's actor. Messages never leave the node, so answers are futures. */
public sealed interface EntityMsg {
  /** A request that is queued in the entity's {@link Inbox} and processed in order. */
  sealed interface Work extends EntityMsg {
    /** Returns the future that is completed with the result. */
    CompletableFuture<?> answer();
  }

  /** Work that may write. */
  sealed interface Write extends Work {
    /** Returns the future that is completed after the commit. */
    @Override
    CompletableFuture<EntityAnswer<Object>> answer();

    /** Returns the request's id and its sender's context. */
    CommandRequest request();

    /**
     * Returns the flag that is set when the journal refuses the write as too old; it is retried
     * once.
     */
    AtomicBoolean fenced();
  }

  /**
   * Run a command.
   *
   * @param command the entity's own
   */
  record Run(
      Object command,
      CommandRequest request,
      CompletableFuture<EntityAnswer<Object>> answer,
      AtomicBoolean fenced)
      implements Write {}

  /**
   * Decide a conflict.
   *
   * @param conflict which
   * @param choice for what
   */
  record Decide(
      Dot conflict,
      Choice<Object> choice,
      CommandRequest request,
      CompletableFuture<EntityAnswer<Object>> answer,
      AtomicBoolean fenced)
      implements Write {}

  /**
   * Write an event of a former incarnation of this replica again, if it is not there.
   *
   * @param name under which it counts once
   * @param seen what its author had seen, in today's names
   */
  record Bring(
      EventRecord former,
      OriginId name,
      CausalContext seen,
      Set<Dot> notLater,
      CompletableFuture<EntityAnswer<Object>> answer,
      AtomicBoolean fenced)
      implements Write {
    @Override
    public CommandRequest request() {
      return new CommandRequest(name, null, null);
    }
  }

  /**
   * Write the record that the entity is erased. Nothing is done after it.
   *
   * @param reason as people gave it
   * @param answer the record, after the commit
   */
  record Erase(String reason, CompletableFuture<EventRecord> answer) implements Work {}

  /**
   * Look at the entity.
   *
   * @param question asked once, when nothing is being stored
   * @param mayLag whether it may be asked without stored events that a long fold is merging
   */
  record Look<A>(
      Function<LiveEntity<?, ?, ?>, A> question, CompletableFuture<A> answer, boolean mayLag)
      implements Work {
    public Look(Function<LiveEntity<?, ?, ?>, A> question, CompletableFuture<A> answer) {
      this(question, answer, false);
    }
  }

  /**
   * Wait for something.
   *
   * @param question asked whenever the entity has changed, until it gives something
   */
  record Await<A>(Function<LiveEntity<?, ?, ?>, @Nullable A> question, CompletableFuture<A> answer)
      implements Work {}

  /**
   * Tell of each change.
   *
   * @param feed whom
   */
  record Subscribe(Feed<?> feed) implements Work {
    @Override
    public CompletableFuture<Done> answer() {
      return feed.ended();
    }
  }

  /** A signal that the inbox has work. */
  record WorkCame() implements EntityMsg {}

  /** The frontier has moved, or it is time to look. */
  record FrontierMoved() implements EntityMsg {}

  /**
   * The outcome of a journal write.
   *
   * @param error null if it is stored
   */
  record Stored(@Nullable Throwable error) implements EntityMsg {}

  /**
   * The entity was folded from the journal.
   *
   * @param fold of that entity's types
   */
  record Loaded(JournalFold<?, ?> fold) implements EntityMsg {}

  /** A fold of the journal is too long to wait for. */
  record FoldIsLong(boolean hasManyRows) implements EntityMsg {}

  /**
   * A long fold has nearly reached the end of the journal.
   *
   * @param fold of that entity's types
   */
  record CaughtUp(JournalFold<?, ?> fold) implements EntityMsg {}

  /**
   * The journal could not be read.
   *
   * @param error why
   */
  record ReadFailed(Throwable error) implements EntityMsg {}

  /** Leave memory. */
  record Stop() implements EntityMsg {}
}
