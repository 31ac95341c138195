package dev.converge.edge.client.core;

import dev.converge.edge.protocol.Frame;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An input to a device's state machine. */
public sealed interface Input {
  /** The application writes. Its command has been checked, and stays with the shell. */
  record Command(EntityName entity, int schema, int size, Handling handling) implements Input {
    /** Creates an ordinary write. */
    public Command(EntityName entity, int schema, int size) {
      this(entity, schema, size, Handling.DEFAULT);
    }
  }

  /** The shell has merged a command into the write that {@link DeviceState#coalescible} found. */
  record Coalesced(Queued into, int size) implements Input {}

  /** A long message is still arriving. */
  record Progress(long link) implements Input {}

  /** The platform reports another network. */
  record Network(NetworkQuality quality) implements Input {}

  /** The application joins a room, changes its state there, or leaves. */
  record Announce(Frame.Presence presence) implements Input {}

  /** The completion of an {@link Effect.Save}. */
  record Stored() implements Input {}

  /** The time that {@link DeviceState#wakeAt} names has come, or somebody wants a sync. */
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
   * @param isUnreadable whether it is of no use until it is replaced
   */
  record Outdated(EntityName entity, boolean isUnreadable) implements Input {}

  /** A message has come. */
  record Received(long link, List<Frame> frames) implements Input {}

  /**
   * A connection has ended, or there is none.
   *
   * @param after how long the gateway wants to be left alone, in milliseconds
   */
  record Lost(long link, SyncError error, long after) implements Input {
    /** Reports a failure of the network. */
    public Lost(long link, String why, long after) {
      this(link, new SyncError(SyncError.OFFLINE, why), after);
    }
  }

  /** The application wants to have these entities from now on. */
  record Want(Set<EntityName> entities) implements Input {}

  /** The application does not need them any more. Their writes are still sent. */
  record Leave(Set<EntityName> entities) implements Input {}

  /** The application wants to have all entities there, also those that it does not know. */
  record WantAll(Area area) implements Input {}

  /** The application does not need them any more. Their writes are still sent. */
  record LeaveAll(Area area) implements Input {}

  /**
   * The application wants to read what a gateway has.
   *
   * @param ask a number for the answer
   * @param after a token that the answer has to cover, or null
   */
  record Ask(long ask, EntityName entity, boolean strong, @Nullable String after)
      implements Input {}

  /**
   * The application has been asked about a conflict, and has written what it decided, if it has.
   */
  record Resolved(long seq, boolean isDecided) implements Input {}

  /** The application gives the device's data to the user that the next gateway names. */
  record AcceptNewUser() implements Input {}

  /** The application names the user that the device's data belongs to. */
  record Claim(String owner) implements Input {}

  /** The application has another token than the connection. */
  record NewToken() implements Input {}

  /** No sync until {@link Resume}. */
  record Pause() implements Input {}

  /** Sync again, at once. */
  record Resume() implements Input {}

  /**
   * The application takes a write that is {@linkplain Status#isLeft left to it} out of the queue.
   */
  record Drop(long seq) implements Input {}

  /** The application wants a write that is left to it to be sent after all. */
  record Again(long seq) implements Input {}
}
