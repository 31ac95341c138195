package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to a command or read: an entity as one replica sees it.
 *
 * @param id the entity's id
 * @param state the entity's state
 * @param version the events that the state includes. It is empty if the entity does not exist, even
 *     if it has discarded linearizable attempts
 * @param isFinal whether all included events are final, so that no future event can be ordered
 *     before them
 * @param token the session token that covers this state
 * @param written the events that the command wrote, in order. For a deduplicated request, this is
 *     the original event or, if only the number of a device's request is remembered, events whose
 *     presence implies that of the original. Empty otherwise
 * @param parked the number of events that this node holds but cannot read, because they have a
 *     newer schema version or depend on events that do. They are not included in the state, and no
 *     later event becomes final until the node is upgraded
 * @param place the log position of {@code written}: a state whose token covers it includes those
 *     events
 * @param time the timestamp of the newest event on this replica; {@link HybridTimestamp#ZERO} if
 *     there is none
 * @param lost if the command's author had not seen all events, the reason why the write was
 *     discarded or changed in a conflict with a concurrent event; otherwise null
 * @param <S> the state type
 */
public record EntityAnswer<S>(
    String id,
    S state,
    VersionVector version,
    boolean isFinal,
    SessionToken token,
    List<Dot> written,
    long parked,
    SessionToken place,
    HybridTimestamp time,
    @Nullable String lost) {
  public EntityAnswer {
    written = List.copyOf(written);
  }

  /** Creates a response without a log position and a timestamp. */
  public EntityAnswer(
      String id,
      S state,
      VersionVector version,
      boolean isFinal,
      SessionToken token,
      List<Dot> written,
      long parked) {
    this(
        id,
        state,
        version,
        isFinal,
        token,
        written,
        parked,
        SessionToken.EMPTY,
        HybridTimestamp.ZERO,
        null);
  }
}
