package dev.converge.edge.client.core.value;

import dev.converge.pekko.SessionToken;
import java.util.List;

/**
 * An entity that the device wants to have.
 *
 * @param seen which events are in the confirmed state; nothing if there is none
 * @param time of the newest of them
 * @param isBehind whether a gateway may have something newer that is covered by the checkpoint
 * @param isMatch whether it is wanted only as long as it meets the conditions of an {@code Area}
 * @param groups those of the user's groups that may read the state; empty without access rules
 */
public record Known(
    SessionToken seen, long time, boolean isBehind, boolean isMatch, List<String> groups) {
  /** In an area, and not written up to the checkpoint. */
  public static final Known ABSENT = new Known(SessionToken.EMPTY, 0, false);

  /** Wanted, and not here. */
  public static final Known NOTHING = new Known(SessionToken.EMPTY, 0, true);

  /** Creates one that is wanted without conditions. */
  public Known(SessionToken seen, long time, boolean isBehind) {
    this(seen, time, isBehind, false);
  }

  /** Creates one without groups. */
  public Known(SessionToken seen, long time, boolean isBehind, boolean isMatch) {
    this(seen, time, isBehind, isMatch, List.of());
  }

  /** Returns a copy with other {@link #groups}. */
  public Known withGroups(List<String> others) {
    return new Known(seen, time, isBehind, isMatch, List.copyOf(others));
  }

  /** Returns a copy with another {@link #isMatch}. */
  public Known match(boolean is) {
    return new Known(seen, time, isBehind, is, groups);
  }

  /** Returns a copy that is behind. */
  public Known behind() {
    return isBehind ? this : new Known(seen, time, true, isMatch, groups);
  }
}
