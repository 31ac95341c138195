package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entity as a gateway has it.
 *
 * @param type the entity type
 * @param id the entity
 * @param seen the token of the state: which events are in it. A device takes a state only if its
 *     token covers that of the one it has
 * @param time of its newest event, in milliseconds since 1970; 0 if there is none
 * @param state as HTTP shows it. For a device that has the type's code ({@link Frame.Hello#code})
 *     the bytes of the type's state codec, as base64 text
 * @param form 0 for the form of HTTP, else the version of the codec's form
 * @param version for codec bytes: the dots in the state, {replica → number}, written as a token is
 * @param erased why the entity was erased; null unless it was. There is no state then
 * @param patch the difference to an earlier state, sent in place of the state; see {@link #patched}
 * @param gone whether the entity no longer meets the conditions of the device's filters. There is
 *     no state then
 * @param problem why the gateway sends no state of this entity; null if it does
 * @param groups those of the user's groups that may read it; empty if no access rules apply
 * @param together whether a batch may have changed it, so that the device stores it only with the
 *     other such items of its frame
 */
public record EntityState(
    String type,
    String id,
    String seen,
    long time,
    @Nullable JsonNode state,
    int form,
    @Nullable String version,
    @Nullable String erased,
    @Nullable StatePatch patch,
    boolean gone,
    Frame.@Nullable Problem problem,
    List<String> groups,
    boolean together) {
  /** Copies the groups. */
  public EntityState {
    groups = List.copyOf(groups);
  }

  /** Creates an item without groups. */
  public EntityState(
      String type,
      String id,
      String seen,
      long time,
      @Nullable JsonNode state,
      int form,
      @Nullable String version,
      @Nullable String erased,
      @Nullable StatePatch patch,
      boolean gone,
      Frame.@Nullable Problem problem) {
    this(
        type, id, seen, time, state, form, version, erased, patch, gone, problem, List.of(), false);
  }

  /** Creates an item without a problem. */
  public EntityState(
      String type,
      String id,
      String seen,
      long time,
      @Nullable JsonNode state,
      int form,
      @Nullable String version,
      @Nullable String erased,
      @Nullable StatePatch patch,
      boolean gone) {
    this(type, id, seen, time, state, form, version, erased, patch, gone, null);
  }

  /** Creates a whole state, or the notice of an erasure. */
  public EntityState(
      String type,
      String id,
      String seen,
      long time,
      @Nullable JsonNode state,
      int form,
      @Nullable String version,
      @Nullable String erased) {
    this(type, id, seen, time, state, form, version, erased, null, false);
  }

  /** Creates the notice that the gateway cannot send an entity. */
  public static EntityState failed(String type, String id, Frame.Problem problem) {
    return new EntityState(type, id, "", 0, null, 0, null, null, null, false, problem);
  }

  /** Creates the notice that an entity has left the device's filters. */
  public static EntityState gone(String type, String id, String seen) {
    return new EntityState(type, id, seen, 0, null, 0, null, null, null, true);
  }

  /**
   * Returns this state as a patch against {@code base} if that is below 0.8 of its size, else
   * whole.
   */
  public EntityState against(EntityState base) {
    if (state == null || base.state == null || base.form != form) {
      return this;
    }
    return orPatch(
        StatePatch.between(base.seen, base.state, state, form), FrameCodec.bytes(state).length);
  }

  /** Works like {@link #against} with a patch that is made already, for a state of that length. */
  public EntityState orPatch(StatePatch made, int length) {
    long size = FrameCodec.bytes(made.steps()).length + (long) made.base().length();
    return size * 10 < length * 8L
        ? new EntityState(
            type, id, seen, time, null, form, version, null, made, false, null, groups, together)
        : this;
  }

  /**
   * Returns the whole state that the patch makes of {@code base}; this one if it has no patch.
   *
   * @throws IllegalArgumentException if the patch was made against another state
   */
  public EntityState patched(EntityState base) {
    if (patch == null) {
      return this;
    }
    if (base.state == null || base.form != form || !base.seen.equals(patch.base())) {
      throw new IllegalArgumentException("the patch is based on a different state");
    }
    return withState(patch.apply(base.state, form));
  }

  /** Returns a copy with a whole state. */
  public EntityState withState(JsonNode whole) {
    return new EntityState(
        type, id, seen, time, whole, form, version, null, null, false, null, groups, together);
  }

  /** Returns a copy with other groups. */
  public EntityState withGroups(List<String> other) {
    return new EntityState(
        type, id, seen, time, state, form, version, erased, patch, gone, problem, other, together);
  }

  /** Returns a copy that has {@link #together}. */
  public EntityState asTogether() {
    return new EntityState(
        type, id, seen, time, state, form, version, erased, patch, gone, problem, groups, true);
  }

  /** Returns a state in the JSON form of the HTTP API. */
  public static EntityState shown(String type, String id, String seen, long time, JsonNode state) {
    return new EntityState(type, id, seen, time, state, 0, null, null);
  }

  /** Returns the state of a permanently erased entity. */
  public static EntityState erased(String type, String id, String seen, long time, String why) {
    return new EntityState(type, id, seen, time, null, 0, null, why);
  }
}
