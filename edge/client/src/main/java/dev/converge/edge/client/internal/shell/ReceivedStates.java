package dev.converge.edge.client.internal.shell;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.Patches;
import dev.converge.edge.client.internal.store.DeviceStore;
import dev.converge.edge.client.internal.view.EngineView;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reorders, patches and validates received states for the state machine, which has neither the
 * store nor the entity types.
 */
public final class ReceivedStates {
  private final DeviceStore store;
  private final Function<String, @Nullable EngineView<?, ?, ?>> types;

  /** States that wait for a verdict, and the connection on which they came. */
  private final List<Frame> held = new ArrayList<>();

  private long heldLink;

  public ReceivedStates(DeviceStore store, Function<String, @Nullable EngineView<?, ?, ?>> types) {
    this.store = store;
    this.types = types;
  }

  /**
   * Returns the messages to process now. The patch for an edit of a text can overtake the verdict
   * of that edit. The machine would have to drop it and fetch the whole text, so it waits here.
   */
  public List<List<Frame>> inOrder(long link, List<Frame> message, DeviceState state) {
    if (link != heldLink) {
      held.clear();
      heldLink = link;
    }
    boolean hasVerdicts =
        message.stream().anyMatch(frame -> frame instanceof Frame.Verdicts all && all.batch() != 0);
    List<Frame> now = new ArrayList<>(message);
    List<Frame> earlier = new ArrayList<>(held);
    if (message.stream().noneMatch(Frame.Changes.class::isInstance)) {
      if (hasVerdicts) {
        now.addAll(earlier);
        held.clear();
      }
    } else if (!earlier.isEmpty()) {
      held.clear();
      return List.of(earlier, now);
    } else if (!hasVerdicts && message.stream().anyMatch(frame -> overtakes(frame, state))) {
      message.stream().filter(Frame.Changes.class::isInstance).forEach(held::add);
      now.removeIf(Frame.Changes.class::isInstance);
    }
    return List.of(now);
  }

  private boolean overtakes(Frame frame, DeviceState state) {
    return frame instanceof Frame.Changes changes
        && changes.items().stream()
            .anyMatch(item ->
                isSequencePatch(item)
                    && state.awaitsVerdict(new EntityName(item.type(), item.id())));
  }

  private boolean isSequencePatch(EntityState item) {
    EngineView<?, ?, ?> type = types.apply(item.type());
    return item.patch() != null && type != null && type.isSequence();
  }

  /** Applies patches, and puts a problem in place of each state that cannot be decoded. */
  public Frame prepare(Frame frame) {
    if (frame instanceof Frame.Changes changes) {
      List<EntityState> items = new ArrayList<>(Patches.applied(changes, store::state).items());
      for (int i = 0; i < items.size(); i++) {
        // A patch keeps the format of its base, which this built-in type has already read.
        if (!isSequencePatch(changes.items().get(i))) {
          items.set(i, readable(items.get(i)));
        }
      }
      return Patches.withItems(changes, items);
    }
    if (frame instanceof Frame.Answer answer && answer.item() != null) {
      return new Frame.Answer(
          answer.ask(), readable(answer.item()), answer.problem(), answer.linearizable());
    }
    return frame;
  }

  private EntityState readable(EntityState state) {
    EngineView<?, ?, ?> type = types.apply(state.type());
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
