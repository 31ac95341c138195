package dev.converge.edge.client.internal.value;

import dev.converge.pekko.SessionToken;
import java.util.List;

/**
 * The sync metadata of an entity that the device stores or has subscribed to.
 *
 * @param seen the session token of the confirmed state; empty if there is no state
 * @param time the time of the newest event in that state
 * @param isBehind whether a gateway may have newer events that the sync cursor already covers
 * @param isMatch whether it is wanted only as long as it meets the conditions of an {@code
 *     EntityRange}
 * @param groups those of the user's groups that may read the state; empty without access rules
 */
public record TrackedEntity(
    SessionToken seen, long time, boolean isBehind, boolean isMatch, List<String> groups) {
  /** An entity in a subscribed range that has no events up to the sync cursor. */
  public static final TrackedEntity ABSENT = new TrackedEntity(SessionToken.EMPTY, 0, false);

  /** An entity that is wanted but not loaded yet. */
  public static final TrackedEntity NOTHING = new TrackedEntity(SessionToken.EMPTY, 0, true);

  /**
   * The time of a {@linkplain #isProvisional provisional} state. It is before every event, so that
   * older clients also replace the state, as one whose events are final.
   */
  public static final long PROVISIONAL_TIME = 1;

  /** Creates one that is wanted without conditions. */
  public TrackedEntity(SessionToken seen, long time, boolean isBehind) {
    this(seen, time, isBehind, false);
  }

  /** Creates one without groups. */
  public TrackedEntity(SessionToken seen, long time, boolean isBehind, boolean isMatch) {
    this(seen, time, isBehind, isMatch, List.of());
  }

  /** Returns a copy with other {@link #groups}. */
  public TrackedEntity withGroups(List<String> others) {
    return new TrackedEntity(seen, time, isBehind, isMatch, List.copyOf(others));
  }

  /** Returns a copy with another {@link #isMatch}. */
  public TrackedEntity match(boolean is) {
    return new TrackedEntity(seen, time, isBehind, is, groups);
  }

  /** Returns a copy that is behind. */
  public TrackedEntity behind() {
    return isBehind ? this : new TrackedEntity(seen, time, true, isMatch, groups);
  }

  /** Returns a provisional copy, whose writes are based on {@code kept}. */
  public TrackedEntity provisional(SessionToken kept) {
    return new TrackedEntity(kept, PROVISIONAL_TIME, true, isMatch, groups);
  }

  /** Returns whether the state is from before a reset, and shown only until any other arrives. */
  public boolean isProvisional() {
    return isBehind && time == PROVISIONAL_TIME;
  }

  /** Returns whether a state with events is stored. */
  public boolean hasState() {
    return !seen.equals(SessionToken.EMPTY) || isProvisional();
  }
}
