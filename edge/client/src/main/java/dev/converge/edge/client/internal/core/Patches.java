package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies patches to stored states. The shell does this before {@link Input.Received}, because the
 * state machine has no access to the states.
 */
public final class Patches {
  private Patches() {}

  /**
   * Replaces patches with complete states. A patch that does not match its base remains, and the
   * state machine then requests the state.
   */
  public static Frame.Changes applied(
      Frame.Changes changes, Function<EntityName, @Nullable EntityState> stored) {
    List<EntityState> items = new ArrayList<>();
    for (EntityState item : changes.items()) {
      EntityState base =
          item.patch() == null ? null : stored.apply(new EntityName(item.type(), item.id()));
      // The token of a provisional state does not identify its content.
      base = base != null && base.time() == TrackedEntity.PROVISIONAL_TIME ? null : base;
      try {
        items.add(base == null ? item : item.patched(base));
      } catch (IllegalArgumentException e) {
        items.add(item);
      }
    }
    return withItems(changes, items);
  }

  /** Returns a copy of a frame with other items. */
  public static Frame.Changes withItems(Frame.Changes changes, List<EntityState> items) {
    return new Frame.Changes(
        changes.ask(),
        items,
        changes.from(),
        changes.finalTo(),
        changes.more(),
        changes.access(),
        changes.sums(),
        changes.lagging(),
        changes.continues());
  }
}
