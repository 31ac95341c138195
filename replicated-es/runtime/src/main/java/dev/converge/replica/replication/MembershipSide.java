package dev.converge.replica.replication;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.replica.wire.Forms;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Map;

/**
 * The peer link's queries and notifications to membership. All calls come on the thread of the
 * replica's loop; none blocks.
 */
public interface MembershipSide {
  /** Returns the epoch that this node is in; -1 while no set of replicas is formed. */
  long epoch();

  /**
   * Returns whether this row may be stored: it is of a member, or before a cut-off, and not fenced.
   * To be asked in the same task that hands the row to the journal: what is handed over before a
   * log is closed is committed, and counted, before that is said to anybody.
   */
  boolean mayStore(ReplicaId origin, long lsn);

  /**
   * Returns false while the local log is known to have forked, so that the fork does not spread.
   */
  default boolean sendsOwnRows() {
    return true;
  }

  /**
   * Returns false if pushing the local log to a peer would waste the link, because the peer drops
   * the rows. The peer can still fetch them.
   *
   * @param epoch the peer's epoch, as it has last reported it
   * @param held the peer's positions; likewise
   */
  boolean pushesTo(ReplicaId peer, long epoch, VersionVector held);

  /** Signals that the next row of a log has missing dependencies; repeated while that lasts. */
  void waits(LogRow row);

  /** Signals that the rows of a log after this one come from another peer or session. */
  default void continues(String peer, ReplicaId origin, long lsn) {}

  /**
   * Signals that rows of peers were just submitted, so that a write can still share their commit.
   */
  default void storing() {}

  /** Returns whether that replica is told what is stored here: false while it is fenced. */
  boolean tells(ReplicaId peer);

  /**
   * Returns the promises to pass on: the own newest one, and others' whose logs are held up to
   * them.
   */
  Map<ReplicaId, Promise> promises();

  /** Returns the opaque bytes that each handshake carries, for {@link #met}. */
  byte[] greeting();

  /** Receives a peer's greeting before any other message of its session is handled. */
  void greeted(String peer, byte[] greeting);

  /** Returns whether a peer belongs to another replica set, so that no data may pass. */
  boolean isForeign(String peer);

  /**
   * Signals a completed handshake with a peer, first or repeated.
   *
   * @param peer by its configured name
   * @param replica who it is now
   * @param ownLsn up to where it has this replica's log
   * @param sameUpTo up to where that is the same as here
   * @param greeting the peer's
   */
  void met(
      String peer,
      ReplicaId replica,
      long epoch,
      VersionVector held,
      Map<ReplicaId, Promise> promises,
      long ownLsn,
      long sameUpTo,
      byte[] greeting);

  /** Receives the forms that a peer writes and reads, from each of its messages. */
  void heard(ReplicaId peer, Forms forms);

  /** Signals that a peer has been silent for longer than the configured time. */
  void lost(String peer);

  /** Receives a peer's stored positions, after each batch that it stores and periodically. */
  void told(ReplicaId from, long epoch, VersionVector held, Map<ReplicaId, Promise> promises);

  /** Receives a message from a peer's membership component. */
  void came(String peer, ReplicaId from, byte[] message);

  /** Signals that rows were committed here, own and others', in the order of the commits. */
  void stored(List<LogRow> rows);
}
