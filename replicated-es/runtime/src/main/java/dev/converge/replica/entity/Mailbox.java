package dev.converge.replica.entity;

import dev.converge.replica.logging.Loggers;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs one entity's actor on a shared executor, one message at a time. Entities are not Pekko
 * actors because they come and go with every cold request, and need no path, parent or supervision.
 * Thread-safe.
 */
final class Mailbox {
  private static final Logger LOG = Loggers.of(Mailbox.class);

  /** The most messages in one turn, so that a busy entity does not keep a thread from others. */
  private static final int TURN = 5;

  /** The receiver of the messages. Never called by two threads at once. */
  interface Actor {
    /** Handles a message; returns false if the actor stops. */
    boolean receive(EntityMsg message);

    /** Returns whether a read or write of the journal is in progress. */
    boolean awaitsJournal();

    /** Releases what the actor holds; called once, after its last message. */
    void stopped();
  }

  /** The owner of the actor. Called on the actor's turn. */
  interface Listener {
    /** Signals the end of a turn after which the actor continues. */
    void turnEnded(boolean awaitsJournal);

    /** Signals that the actor has stopped, or could not be created. */
    void stopped();
  }

  private final Executor executor;
  private final Supplier<@Nullable Actor> factory;
  private final Listener listener;
  private final Queue<EntityMsg> messages = new ConcurrentLinkedQueue<>();

  /** True while a turn is scheduled or running, before the start, and after the stop. */
  private final AtomicBoolean isTaken = new AtomicBoolean(true);

  private volatile boolean isClosed;
  private @Nullable Actor actor;

  /**
   * Creates a mailbox that holds messages until {@link #start}.
   *
   * @param factory creates the actor in the first turn; returns null if it cannot
   */
  Mailbox(Executor executor, Supplier<@Nullable Actor> factory, Listener listener) {
    this.executor = executor;
    this.factory = factory;
    this.listener = listener;
  }

  void start() {
    executor.execute(this::turn);
  }

  /** Queues a message; drops it if the actor has stopped. */
  void tell(EntityMsg message) {
    if (!isClosed) {
      messages.add(message);
      schedule();
    }
  }

  /** Stops the actor after the current message, whatever it is waiting for. */
  void abort() {
    isClosed = true;
    schedule();
  }

  private void schedule() {
    if (isTaken.compareAndSet(false, true)) {
      executor.execute(this::turn);
    }
  }

  private void turn() {
    boolean continues = false;
    try {
      continues = receive();
    } catch (RuntimeException e) {
      LOG.error("stopping an entity because of an unexpected error", e);
    } finally {
      if (!continues) {
        stop();
      }
    }
    if (continues) {
      isTaken.set(false);
      if (isClosed || !messages.isEmpty()) {
        schedule();
      }
    }
  }

  private boolean receive() {
    if (actor == null && !isClosed) {
      actor = factory.get();
    }
    Actor present = actor;
    if (present == null) {
      return false;
    }
    for (int i = 0; i < TURN && !isClosed; i++) {
      EntityMsg message = messages.poll();
      if (message == null) {
        break;
      }
      if (!present.receive(message)) {
        return false;
      }
    }
    listener.turnEnded(present.awaitsJournal());
    return !isClosed;
  }

  private void stop() {
    isClosed = true;
    messages.clear();
    try {
      if (actor != null) {
        actor.stopped();
      }
    } finally {
      actor = null;
      listener.stopped();
    }
  }
}
