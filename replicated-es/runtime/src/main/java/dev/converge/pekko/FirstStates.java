package dev.converge.pekko;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.feed.rows.StatesCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of the states with which a new read model begins; see {@link FinalFeed#firstStates}.
 *
 * @param entries possibly none, even if more follow
 * @param next the cursor for the next page. After the last state, {@link #isCursor} is false for
 *     it, and {@link FinalFeed#cursor} parses it into the cursor of the first event that no state
 *     contains
 * @param atEnd whether this node currently has nothing more to deliver; wait for {@link
 *     FinalFeed#moved}
 * @param blocked the reason why this node cannot read the next state; null if it is not blocked
 */
public record FirstStates(
    List<Entry> entries, String next, boolean atEnd, @Nullable String blocked) {
  /** The cursor before the first state. */
  public static final String START = "states";

  /**
   * The state of an entity, or the reason why it cannot be delivered.
   *
   * @param cursor the cursor from which to resume after this entry; at most 255 characters
   * @param time the time of the last event in the state; that of the cut if there is no state
   * @param version the events in the state
   * @param state null if the entity is unreadable
   * @param unreadable null unless the entity's code fails, or no node hosts its type
   */
  public record Entry(
      String cursor,
      EntityKey entity,
      HybridTimestamp time,
      VersionVector version,
      @Nullable Object state,
      @Nullable String unreadable) {}

  /** Copies the list. */
  public FirstStates {
    entries = List.copyOf(entries);
  }

  /** Returns whether a cursor lies among the first states, and not among the events. */
  public static boolean isCursor(String text) {
    return text.equals(START) || text.startsWith(StatesCursor.PREFIX);
  }
}
