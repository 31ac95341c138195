package dev.converge.replica.entity;

import dev.converge.engine.fold.FoldException;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.CommandTooLateException;
import dev.converge.pekko.EarlierRequestMissingException;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.RequestReusedException;
import dev.converge.replica.entity.command.Attempt;
import dev.converge.replica.entity.command.CommandResult;
import dev.converge.replica.entity.command.EntityResponses;
import dev.converge.replica.entity.command.EventCreator;
import dev.converge.replica.entity.command.EventRecovery;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.entity.memory.RefoldNeededException;
import dev.converge.replica.logging.Loggers;
import io.opentelemetry.api.trace.Span;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Work that is decided together: the events to store, and the responses to send after the commit.
 * Refusals and queries wait too, because they may depend on uncommitted events.
 */
final class WorkBatch<C, E, S> {
  private static final Logger LOG = Loggers.of(WorkBatch.class);

  /** A small command can cause a large event, such as a patch that rewrites a whole document. */
  private static final int MAX_BYTES = 1 << 20;

  private final String key;
  private final LiveEntity<C, E, S> live;
  private final ChangePublisher<S> publisher;
  private final List<EventRecord> events = new ArrayList<>();
  private final Map<EventRecord, Span> followed = new HashMap<>(0);
  private final List<Runnable> responses = new ArrayList<>();
  private final List<EntityMsg.Work> queries = new ArrayList<>();

  /** The record by which this batch erases the entity; null if it does not. */
  private @Nullable EventRecord erasure;

  private long bytes;

  public WorkBatch(String key, LiveEntity<C, E, S> live, ChangePublisher<S> publisher) {
    this.key = key;
    this.live = live;
    this.publisher = publisher;
  }

  /**
   * Returns whether further work should wait for the next commit: to bound the heap, or because it
   * would modify the opaque parts of a state that a response is about to show.
   */
  boolean isFull() {
    return bytes >= MAX_BYTES || (!responses.isEmpty() && live.memory().isOpaque());
  }

  /** Returns the events to store. */
  List<EventRecord> events() {
    return events;
  }

  /** Returns the last event of each traced command, with its span. */
  Map<EventRecord, Span> followed() {
    return followed;
  }

  /** Sends the responses to commands. */
  void respond() {
    responses.forEach(Runnable::run);
  }

  /** Returns whether the batch contains reads. */
  boolean hasQueries() {
    return !queries.isEmpty();
  }

  /** Returns the read-only work, in case it must run later. */
  List<EntityMsg.Work> queries() {
    return queries;
  }

  /** Runs the read-only work. */
  @SuppressWarnings("unchecked") // the typed EntityRef made the message
  void runQueries() {
    for (EntityMsg.Work work : queries) {
      switch (work) {
        case EntityMsg.Query<?> look -> ChangePublisher.respond(look, live);
        case EntityMsg.Await<?> await -> publisher.add(await, live);
        case EntityMsg.Subscribe subscribe -> publisher.add((Feed<S>) subscribe.feed(), live);
        case EntityMsg.Write _, EntityMsg.Erase _ -> {}
      }
    }
  }

  /**
   * Decides a work item.
   *
   * @throws RefoldNeededException if that needs events that have left memory; nothing is changed
   *     then
   */
  @SuppressWarnings("unchecked") // the typed EntityRef made the message
  void process(EntityMsg.Work work) {
    if (work.response().isDone()) {
      return; // nobody waits any more
    }
    EventRecord record = erasure;
    if (record != null) {
      RuntimeException why = new EntityErasedException(Keys.shown(key), Erasure.of(record));
      responses.add(() -> work.response().completeExceptionally(why));
      return;
    }
    switch (work) {
      case EntityMsg.Run run -> write(run, () -> live.run((C) run.command(), run.request()));
      case EntityMsg.Decide decide -> {
        Choice<C> choice = (Choice<C>) decide.choice();
        write(decide, () -> live.decide(decide.conflict(), choice, decide.request()));
      }
      case EntityMsg.Recover recover ->
          write(
              recover,
              () ->
                  EventRecovery.recover(
                      live, recover.former().get(0), recover.name(), recover.past()));
      case EntityMsg.Erase erase -> erase(erase);
      case EntityMsg.Query<?> _, EntityMsg.Await<?> _, EntityMsg.Subscribe _ -> queries.add(work);
      case EntityMsg.Hold _ ->
          throw new IllegalArgumentException("only the processor hands an entity over");
    }
  }

  private void erase(EntityMsg.Erase erase) {
    try {
      EventRecord record = EventCreator.erase(live, erase.reason());
      events.add(record);
      erasure = record;
      responses.add(() -> erase.response().complete(record));
    } catch (EntityUnavailableException e) {
      responses.add(() -> erase.response().completeExceptionally(e));
    }
  }

  private void write(EntityMsg.Write write, Supplier<CommandResult<S>> decide) {
    Attempt attempt = write.request().attempt();
    if ((attempt != null && !attempt.begin(live)) || !write.progress().beginDeciding()) {
      write.response().cancel(false);
      return;
    }
    CommandResult<S> decided;
    try {
      decided = decide.get();
    } catch (RefoldNeededException e) {
      write.progress().undo();
      if (attempt != null) {
        attempt.interrupted();
      }
      throw e;
    } catch (Throwable e) {
      write.progress().undo();
      if (attempt != null) {
        attempt.refused(live);
      }
      fail(write, failureOf(key, e));
      return;
    }
    if (!write.progress().decided(decided)) {
      live.spoil();
      write.response().cancel(false);
      return;
    } else if (attempt != null) {
      attempt.created(live, decided.events().size());
    }
    add(write, decided);
  }

  /** Returns the exception for the caller of a command, and logs a failure of the type's code. */
  static RuntimeException failureOf(String key, Throwable thrown) {
    RuntimeException failure =
        thrown instanceof RuntimeException unchecked
            ? unchecked
            : UserCode.failure("the command handler of " + Keys.shown(key), thrown);
    if (!(failure instanceof CommandRefusedException
        || failure instanceof PreconditionFailedException
        || failure instanceof RequestReusedException
        || failure instanceof CommandTooLateException
        || failure instanceof EarlierRequestMissingException
        || failure instanceof FoldException
        || failure instanceof EntityUnavailableException)) {
      LOG.warn("the command handler of {} failed", key, failure);
    }
    return failure;
  }

  /** Adds the events of a write that has been applied to this entity, and its response. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // the typed EntityRef that asked casts it back
  void add(EntityMsg.Write write, CommandResult<?> result) {
    CommandResult<S> decided = (CommandResult<S>) result;
    events.addAll(decided.events());
    decided.events().forEach(event -> bytes += event.payload().length);
    Span span = write.request().span();
    if (span != null && !decided.events().isEmpty()) {
      followed.put(decided.events().getLast(), span);
    }
    responses.add(() -> {
      EntityAnswer<S> answer = EntityResponses.afterCommit(live, decided, write.request());
      // Before the response, which takes the replies to another worker.
      Consumer<S> sideEffects = decided.sideEffects();
      Attempt attempt = write.request().attempt();
      if (sideEffects != null && attempt != null) {
        attempt.postpone(() -> sideEffects.accept(answer.state()));
      } else if (sideEffects != null && answer.lost() == null) {
        sideEffects.accept(answer.state());
      }
      ((CompletableFuture) write.response()).complete(answer);
    });
  }

  private void fail(EntityMsg.Write write, RuntimeException failure) {
    if (live.isSpoiled()) {
      // This batch is abandoned, and the command must not be repeated with the others.
      write.response().completeExceptionally(failure);
    } else {
      responses.add(() -> write.response().completeExceptionally(failure));
    }
  }
}
