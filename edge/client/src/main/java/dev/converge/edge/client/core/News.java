package dev.converge.edge.client.core;

import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Frame;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A notification for the application. */
public sealed interface News {
  /** The device does something else now. */
  record Now(Phase phase) implements News {}

  /** A write has become something else; see its status. */
  record Moved(Queued write) implements News {}

  /** A request to decide whether a write stands; answered by {@link Input.Resolved}. */
  record Conflict(Queued write) implements News {}

  /** A possible change in an entity's displayed state. */
  record Changed(EntityName entity) implements News {}

  /**
   * A sync is over.
   *
   * @param uploaded writes that have got a verdict
   * @param downloaded states that have come
   * @param conflicts writes on which a person has to decide
   * @param refused writes that were refused
   * @param error why it did not get through, as {@code code: message}; null if it did
   */
  record Synced(int uploaded, int downloaded, int conflicts, int refused, @Nullable String error)
      implements News {
    /** Returns the {@linkplain SyncError#code code} of the error; null if there is none. */
    public @Nullable String code() {
      return error == null ? null : SyncError.parse(error).code();
    }

    /** Returns the counts of this and a later sync together, with the error of the later one. */
    public Synced plus(Synced later) {
      return new Synced(
          uploaded + later.uploaded,
          downloaded + later.downloaded,
          conflicts + later.conflicts,
          refused + later.refused,
          later.error);
    }
  }

  /** No gateway will have this device as it is. */
  record Stopped(Frame.Problem problem) implements News {}

  /** The answer to {@link Input.Ask}: a state, or why there is none. */
  record Answered(long ask, @Nullable EntityState state, @Nullable String problem)
      implements News {}

  /** The other members of a room; none while there is no connection. */
  record Peers(EntityName room, List<Frame.Peer> peers) implements News {}
}
