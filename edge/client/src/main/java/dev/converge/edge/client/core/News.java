package dev.converge.edge.client.core;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An event that the client reports to the application. */
public sealed interface News {
  /** The sync phase has changed. */
  record Now(Phase phase) implements News {}

  /** A write was added to the queue, has a new status, or has become or ceased to be lost. */
  record Moved(Queued write) implements News {}

  /**
   * A write has a conflict that the application can resolve. The response is {@link
   * Input.Resolved}.
   */
  record Conflict(Queued write) implements News {}

  /** The view of an entity may have changed. */
  record Changed(EntityName entity) implements News {}

  /**
   * A sync has ended.
   *
   * @param uploaded the number of writes that received a verdict
   * @param downloaded the number of states received
   * @param conflicts the number of writes that caused a conflict that needs to be resolved
   * @param refused the number of writes that were refused
   * @param error the cause of the failure, formatted as {@code code: message}; null if the sync
   *     succeeded
   */
  record Synced(int uploaded, int downloaded, int conflicts, int refused, @Nullable String error)
      implements News {
    /** Returns the {@linkplain SyncError#code code} of the error, or null if the sync succeeded. */
    public @Nullable String code() {
      return error == null ? null : SyncError.parse(error).code();
    }

    /** Returns the summed counts of this sync and a later one, with the error of the later one. */
    public Synced plus(Synced later) {
      return new Synced(
          uploaded + later.uploaded,
          downloaded + later.downloaded,
          conflicts + later.conflicts,
          refused + later.refused,
          later.error);
    }
  }

  /** The client has stopped syncing because of an error that retrying cannot fix. */
  record Stopped(Frame.Problem problem) implements News {}

  /** The response to {@link Input.Read}: either a state or an error. */
  record Answered(long ask, @InternalApi @Nullable EntityState state, @Nullable String problem)
      implements News {}

  /** The other members of a presence room. The list is empty while the device is disconnected. */
  record Peers(EntityName room, List<Frame.Peer> peers) implements News {}
}
