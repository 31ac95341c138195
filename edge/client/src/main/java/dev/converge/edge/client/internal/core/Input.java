package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.core.NetworkQuality;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.protocol.Frame;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An input to a device's state machine. */
public sealed interface Input {
  /** A write by the application. Its command has been validated, and stays with the shell. */
  record Command(EntityName entity, int schema, int size, Handling handling) implements Input {
    /** Creates an ordinary write. */
    public Command(EntityName entity, int schema, int size) {
      this(entity, schema, size, Handling.DEFAULT);
    }
  }

  /** An all-or-nothing batch of the application, with commands for different entities. */
  record Batch(List<Command> parts) implements Input {}

  /** The shell has merged a command into the write that {@link DeviceState#coalescible} found. */
  record Coalesced(Queued into, int size) implements Input {}

  /** A long message is still arriving. */
  record Progress(long link) implements Input {}

  /** The platform reports another network. */
  record Network(NetworkQuality quality) implements Input {}

  /** The application restricts uploads to critical writes, or lifts that restriction. */
  record CriticalOnly(boolean isOn) implements Input {}

  /** The application joins a room, changes its state there, or leaves. */
  record Announce(Frame.Presence presence) implements Input {}

  /** The completion of an {@link Effect.Save}. */
  record Stored() implements Input {}

  /** The time of {@link DeviceState#wakeAt} has come, or a sync is requested. */
  record Wake(boolean isWanted) implements Input {}

  /**
   * A newly opened connection.
   *
   * @param keepsOrder whether its messages reach one gateway once and in the order sent
   * @param hasSuppliedToken whether the next connection may get another token
   */
  record Opened(long link, boolean keepsOrder, boolean hasSuppliedToken) implements Input {
    /** Reports a connection whose token is fixed. */
    public Opened(long link, boolean keepsOrder) {
      this(link, keepsOrder, false);
    }

    /** Reports a connection that may repeat and reorder messages. */
    public Opened(long link) {
      this(link, false);
    }
  }

  /**
   * The shell has not sent the last batch, because no gateway could read some of its commands.
   *
   * @param reasons by {@link Queued#seq}
   */
  record Unsendable(Map<Long, String> reasons) implements Input {}

  /**
   * The stored state of an entity was written by another version of its type.
   *
   * @param isUnreadable whether it cannot be decoded, and must be replaced
   */
  record Outdated(EntityName entity, boolean isUnreadable) implements Input {}

  /** A message has arrived. */
  record Received(long link, List<Frame> frames) implements Input {}

  /**
   * A connection has ended, or could not be established.
   *
   * @param after the delay that the gateway requests before the next attempt, in milliseconds
   */
  record Lost(long link, SyncError error, long after) implements Input {
    /** Reports a failure of the network. */
    public Lost(long link, String why, long after) {
      this(link, new SyncError(SyncError.OFFLINE, why), after);
    }
  }

  /** The application subscribes to these entities. */
  record Want(Set<EntityName> entities) implements Input {}

  /** The application unsubscribes from these entities. Their writes are still sent. */
  record Leave(Set<EntityName> entities) implements Input {}

  /**
   * The application subscribes to all entities of a range, including those that it does not know.
   */
  record WantAll(EntityRange range) implements Input {}

  /** The application unsubscribes from a range. The writes to its entities are still sent. */
  record LeaveAll(EntityRange range) implements Input {}

  /**
   * The application reads an entity from a gateway.
   *
   * @param ask the number that identifies the response
   * @param after a session token that the response has to cover, or null
   */
  record Read(
      long ask, EntityName entity, boolean strong, @Nullable String after, boolean linearizable)
      implements Input {
    /** Creates a read that is not linearizable. */
    public Read(long ask, EntityName entity, boolean strong, @Nullable String after) {
      this(ask, entity, strong, after, false);
    }
  }

  /**
   * The application has handled a conflict, and has written its resolution if it has decided one.
   */
  record Resolved(long seq, boolean isDecided) implements Input {}

  /** The application gives the device's data to the user that the next gateway names. */
  record AcceptNewUser() implements Input {}

  /** The application names the user that the device's data belongs to. */
  record Claim(String owner) implements Input {}

  /** The application has another token than the connection. */
  record NewToken() implements Input {}

  /** The application suspends syncing until {@link Resume}. */
  record Pause() implements Input {}

  /** The application resumes syncing at once. */
  record Resume() implements Input {}

  /** The application removes a {@linkplain Status#isLeft failed} write from the queue. */
  record Drop(long seq) implements Input {}

  /** The application retries a failed write. */
  record Again(long seq) implements Input {}
}
