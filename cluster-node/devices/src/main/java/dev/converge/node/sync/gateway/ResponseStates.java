package dev.converge.node.sync.gateway;

import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.StatePatch;
import dev.converge.node.sync.gateway.EncodedStates.Encoded;
import dev.converge.node.sync.gateway.PatchBases.Version;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.replica.memory.DecodedSize;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses between a patch and the whole state for each entity of one response. The states become
 * the bases of later patches only in {@link #sent}, so a response can fail or be discarded at any
 * point before. Used by one thread at a time.
 */
final class ResponseStates {
  /** A patch of a smaller state saves less than its token costs. */
  private static final int PATCH_FROM = 200;

  /** The token of an entity's state; null if the state is too small to be a base. */
  private record Base(String key, @Nullable String seen) {}

  private final PatchBases versions;
  private final OpenSession open;
  private final List<Base> added = new ArrayList<>();

  ResponseStates(PatchBases versions, OpenSession open) {
    this.versions = versions;
    this.open = open;
  }

  /**
   * Returns the smallest representation of a state that the device can use.
   *
   * @param next for a user under access rules, a result of {@link UserStates#shownTo}
   * @param whole whether the device has asked for the whole state
   */
  EntityState add(String key, Encoded next, boolean whole) {
    EntityState smallest = LargeState.whole(smallest(key, next, whole));
    return open.who().user().isEmpty()
        ? smallest
        : smallest.withGroups(next.readers().stream().sorted().toList());
  }

  /** Notes that the response goes to the device. */
  void sent() {
    added.forEach(base -> open.sent(base.key(), base.seen()));
  }

  private EntityState smallest(String key, Encoded next, boolean whole) {
    EntityState state = next.state();
    if (!open.can(Capabilities.PATCH)) {
      return state;
    }
    boolean isLarge = next.size() >= PATCH_FROM;
    added.add(new Base(key, isLarge ? state.seen() : null));
    if (!isLarge) {
      return state;
    }
    String before = whole ? null : open.with(session -> session.lastSent(key));
    Version patch = new Version(key, state.form(), state.seen(), before);
    EntityState known = before == null ? null : versions.get(patch);
    // Before the new version is added, which may evict its base.
    EntityState base =
        before != null && known == null
            ? versions.get(new Version(key, state.form(), before, null))
            : null;
    versions.put(
        new Version(key, state.form(), state.seen(), null), state, EncodedStates.heap(next.size()));
    if (base == null) {
      return known == null ? state : known;
    }
    EntityState smallest = LargeState.against(state, base);
    StatePatch steps = smallest.patch();
    int size = steps == null ? next.size() : DecodedSize.ofJson(FrameCodec.bytes(steps.steps()));
    versions.put(patch, smallest, EncodedStates.heap(size));
    return smallest;
  }
}
