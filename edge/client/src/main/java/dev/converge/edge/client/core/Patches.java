package dev.converge.edge.client.core;

import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The step before {@link Input.Received} for a shell that takes patches, as only it has the states.
 */
public final class Patches {
  private Patches() {}

  /**
   * Replaces patches by whole states. One that does not fit stays, and the machine asks for the
   * state.
   */
  public static Frame.Changes applied(
      Frame.Changes changes, Function<EntityName, @Nullable EntityState> stored) {
    List<EntityState> items = new ArrayList<>();
    for (EntityState item : changes.items()) {
      EntityState base =
          item.patch() == null ? null : stored.apply(new EntityName(item.type(), item.id()));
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
        changes.sums());
  }
}
