package dev.converge.replica.replication;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.clock.PeerClock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The operations that membership needs from the peer link. To be called on the thread of the
 * replica's loop.
 */
public interface LinkSide {
  /** The only topic of requests that pass between nodes of different replica sets. */
  String BETWEEN_SETS = "between-sets";

  /** Returns the names of the peers that are configured or were added. */
  Set<String> peers();

  /** Returns a peer's replica id at the last handshake. */
  Optional<ReplicaId> replicaOf(String peer);

  /** Returns whether something was heard of that peer lately. */
  boolean isReachable(String peer);

  /** Returns the time since the peer's last message; at least a day if it has sent none. */
  Duration silenceOf(String peer);

  /** Returns whether the peer's host has refused or closed the latest connection. */
  boolean refusesConnections(String peer);

  /** Returns a number that identifies the peer's running replica; 0 if it is unreachable. */
  long sessionOf(String peer);

  /** Returns whether rows wait for a narrow link to or from that peer. */
  default boolean isBacklogged(String peer) {
    return false;
  }

  /** Returns a peer's wall clock; null if the peer was never heard. */
  @Nullable PeerClock timeOf(String peer);

  /** Returns the wall clocks of the peers that are up, in a new map. Any thread may call it. */
  Map<String, PeerClock> clocks();

  /** Sends a message about the set of replicas; it may be lost. */
  void send(String peer, byte[] message);

  /**
   * Gets these logs up to these places from the peer, besides what comes by itself: others' logs,
   * or the own one where its end was lost. Asks again until they are held, or the peer is lost.
   */
  void fetch(String peer, VersionVector upTo);

  /**
   * Compares a row that is stored here with a peer's copy. A compacted or erased row counts as
   * equal.
   *
   * @return fails if the peer is unreachable, or lacks the row
   */
  CompletionStage<Boolean> hasSameRow(String peer, ReplicaId origin, long lsn);

  /** Sends delayed rows at once, because a caller is waiting for replication. */
  void hurry();

  /** Works like {@link #hurry}, but only for as many peers as complete a majority. */
  default void hurryMajority() {
    hurry();
  }

  /**
   * Schedules a status message after a change in the replica set, the promises, or the rows that
   * may be stored.
   */
  void changed();

  /** Sends delayed rows and a status message at once, because that peer waits for a watermark. */
  default void report(String peer) {
    changed();
  }

  /** Adds a peer, or changes its address ({@code host:port}). */
  void addPeer(String peer, String address);

  /** Says no more to that peer, and listens to it no more. */
  void removePeer(String peer);

  /**
   * Asks a peer something, once: question and answer may be lost. If either is large, the time in
   * which it waits for a narrow link does not count towards the limit.
   *
   * @param topic who is to answer there, see {@link #onAsk}
   * @return completes on the loop's thread; fails with a {@link
   *     java.util.concurrent.TimeoutException} after {@code limit}, and with a {@link
   *     PeerException} if the peer is out of reach, or says why it has no answer
   */
  CompletionStage<byte[]> ask(String peer, String topic, byte[] body, Duration limit);

  /** Answers questions about {@code topic} from now on. */
  void onAsk(String topic, AskHandler handler);

  /** Answers questions of peers. */
  interface AskHandler {
    /**
     * Called on the loop's thread; must not block, and must not believe what it is given.
     *
     * @return may complete on any thread; if it fails, the asker gets the message of the exception.
     *     So does a {@link RuntimeException} that is thrown
     */
    CompletionStage<byte[]> answer(ReplicaId from, byte[] body);
  }
}
