package dev.converge.replica.entity;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.ActorClasses;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.replica.entity.command.CommandRequest;
import dev.converge.replica.entity.command.WriteProgress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.NotInfluenceReceiveTimeout;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * The connection from a Pekko actor to its entity. It does not keep the entity in memory.
 * Thread-safe.
 */
public interface ActorLink {
  /** A reference to an entity in this JVM. */
  interface Source {
    /** Makes an actor the recipient of the entity's commands. */
    ActorLink attach(Actor actor);
  }

  /** The factory of a type whose actors the node can start. */
  interface Spawner extends ActorClasses {
    /** Starts an actor for commands that have none. */
    Actor spawn(ActorSystem<?> system, String id, ActorLink link);

    /** Uses a system's serializers. That of a node does not replace one that was chosen. */
    void serializeWith(ClassicActorSystemProvider system, boolean isChosen);

    /** Works like {@link #serializeWith} for any type; only an actor type has serializers. */
    static void serializeWith(
        EntityType<?, ?, ?> type, ClassicActorSystemProvider system, boolean isChosen) {
      if (ActorClasses.of(type) instanceof Spawner spawner) {
        spawner.serializeWith(system, isChosen);
      }
    }
  }

  /** An actor as the node sees it. No method blocks or calls the link. */
  interface Actor {
    /** Queues a command behind the messages in the actor's mailbox. */
    void offer(Request request);

    /** Queues the commands of an earlier actor before all others. */
    void inherit(List<Request> requests);

    /**
     * Returns whether the actor has commands, or awaits a single timer or the result of a future.
     */
    boolean isWorking();

    /** Returns the number of commands in its stash, which has a limit of its own. */
    int stashed();

    /**
     * Signals that the entity may have new events, and whether another writer may have added them.
     */
    void changed(boolean isForeign);

    /**
     * Makes an actor of the node detach after its present command.
     *
     * @param grace how long it then forwards its messages
     */
    void dismiss(Duration grace);

    /** Signals that the link's partition has closed. */
    void disconnected(ActorLink link);
  }

  /** The actor's part in one command. A command borrows its entity again after a reload. */
  interface Borrower {
    /** Runs a task in the actor. The entity waits for that. */
    void execute(Runnable task);

    /** Decides the command, during such a task. */
    Effect<Object> handle(Object state, VersionVector version, long parked);
  }

  /** A command, and the response that its actor completes after the side effects. */
  final class Request {
    public final Object command;
    public final CompletableFuture<EntityAnswer<Object>> response;

    /** Null for a message from an actor, whose sender does not get the response. */
    public final @Nullable CommandRequest options;

    /** Whether it was sent to an actor's own address, and so waits for an unavailable node. */
    public final boolean isFromMailbox;

    final WriteProgress progress;

    /** Creates the request for a message from an actor. */
    public Request(Object command, boolean isFromMailbox) {
      this.command = command;
      this.options = null;
      this.response = new CompletableFuture<>();
      this.isFromMailbox = isFromMailbox;
      this.progress = new WriteProgress();
    }

    Request(EntityMsg.Run run) {
      this.command = run.command();
      this.options = run.request();
      this.response = run.response();
      this.isFromMailbox = false;
      this.progress = run.progress();
    }

    /** Returns the exception for the sender of a message that has failed. */
    public Throwable failure(Throwable error) {
      return progress.failure(error, null);
    }

    /** Returns whether the command resets the receive timeout. */
    public boolean isActivity() {
      return !(command instanceof NotInfluenceReceiveTimeout);
    }
  }

  /**
   * The present state, and a page of events in causal order.
   *
   * @param reached the events that precede the next page
   */
  record Update(
      Object state, List<Folded<Object>> events, VersionVector reached, boolean hasMore) {}

  /** Runs a command. Cancelling the result returns the entity, but does not stop a commit. */
  CompletableFuture<EntityAnswer<Object>> run(Request request, Borrower borrower);

  /** Reads the state and the events after a version; no events for null. */
  CompletionStage<Update> read(@Nullable VersionVector after);

  /** Returns the time of the node's clock. */
  long nowMillis();

  /** Returns the name of this replica. */
  String replica();

  /** Returns the names of all replicas. */
  Set<String> replicas();

  /** Returns whether the entity's partition is closing or closed, as when the node stops. */
  default boolean isClosing() {
    return false;
  }

  /** Returns whether the actor must not start yet, because a dismissed one still has the entity. */
  default boolean hasPredecessor() {
    return false;
  }

  /**
   * Ends the link. Another actor gets the given requests, and then the node's other open ones.
   *
   * @return all requests that were passed on or failed
   */
  Set<Request> detach(List<Request> unfinished);

  /**
   * Returns a way to the entity's present actor, which outlasts this link and does not retain it.
   */
  Consumer<Request> forwarder();
}
