package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entity as one replica sees it.
 *
 * @param id the entity's id
 * @param state the state
 * @param version the events that are in it
 * @param isFinal whether all of them are final: only events to come can change the state, and none
 *     of those is ordered before these
 * @param token what somebody who sees this has seen
 * @param written after a command: the events that it wrote, in their order; of a request that had
 *     counted before, the event that counts, or, if it is a device's and no more than its number is
 *     remembered, events with which that one is there; otherwise none
 * @param parked how many events this node holds and cannot read, as they are of a newer schema than
 *     it knows, or follow such; they are not in the state, and nothing after them becomes final
 *     until the node is upgraded
 * @param place of {@code written}: a state whose token covers this has those events in it
 * @param time of the newest event here; {@link HybridTimestamp#ZERO} if there is none
 * @param lost after a command of somebody who had not seen everything: why what it wrote does not
 *     count, or not as it is, against something concurrent; null if nothing stands against it
 * @param <S> states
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

  /** Creates an answer that does not tell where and when it was written. */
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
