package dev.converge.edge.client;

import dev.converge.edge.client.core.Patches;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.store.DeviceStore;
import dev.converge.edge.client.view.EngineView;
import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Frame;
import java.util.ArrayList;
import java.util.List;

/**
 * The preparation of received states for the machine, which has neither the store nor the types.
 */
final class Arrivals {
  private final DeviceStore store;
  private final DeviceTypes types;

  Arrivals(DeviceStore store, DeviceTypes types) {
    this.store = store;
    this.types = types;
  }

  /** Applies patches, and puts a problem in place of each state that cannot be decoded. */
  Frame prepare(Frame frame) {
    if (frame instanceof Frame.Changes changes) {
      List<EntityState> items = new ArrayList<>(Patches.applied(changes, store::state).items());
      items.replaceAll(this::readable);
      return new Frame.Changes(
          changes.ask(), items, changes.from(), changes.finalTo(), changes.more());
    }
    if (frame instanceof Frame.Answer answer && answer.item() != null) {
      return new Frame.Answer(answer.ask(), readable(answer.item()), answer.problem());
    }
    return frame;
  }

  private EntityState readable(EntityState state) {
    EngineView<?, ?, ?> type = types.find(state.type());
    String problem = type == null ? null : type.unreadable(state);
    return problem == null
        ? state
        : EntityState.failed(
            state.type(),
            state.id(),
            Frame.Problem.of(
                SyncError.UNREADABLE,
                "this version of the application cannot read the latest state; upgrade it ("
                    + problem
                    + ")"));
  }
}
