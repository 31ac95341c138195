package dev.converge.edge.client.internal.core;

import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.crdt.persistent.PersistentSet;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.protocol.Frame;

/**
 * A device's session with its current gateway.
 *
 * @param welcome the gateway's handshake response
 * @param lead how far the cluster's clock and the wall clock were ahead of the monotonic clock when
 *     the gateway reported the time
 * @param verified writes that have got a verdict in this session: the gateway has them
 * @param lacking writes that the gateway does not have, or may have at another log position than
 *     the known one; they are sent regardless of earlier verdicts
 * @param repeated verified writes that were also sent before, possibly to another gateway
 * @param open writes whose conflicts are to be reported to the application
 * @param batch the number of the last batch that was sent
 * @param inFlight its writes without a verdict, with the previous value of {@link Queued#tried}
 * @param early those of them that were reported as safe before their verdict arrived
 * @param pendingRequest the number of the pending request for states; 0 for none
 * @param poll the number of the pending long poll; 0 for none
 * @param pollAt when the long poll was sent, by the monotonic clock
 * @param isComplete whether all states have arrived that existed when the sync began
 */
public record Session(
    Frame.Welcome welcome,
    Lead lead,
    PersistentSet<Long> verified,
    PersistentSet<Long> lacking,
    PersistentSet<Long> repeated,
    PersistentSet<Long> open,
    long batch,
    PersistentMap<Long, Long> inFlight,
    PersistentSet<Long> early,
    long pendingRequest,
    long poll,
    long pollAt,
    boolean isComplete) {
  /** A change between the wall and the monotonic clock beyond this is a suspend or a clock step. */
  private static final long DRIFT = 2_000;

  record Lead(long cluster, long wall) {
    Lead(long clusterTime, Moment now) {
      this(clusterTime - now.steady(), now.wall() - now.steady());
    }
  }

  static Session of(Frame.Welcome welcome, Moment now) {
    Lead lead = new Lead(welcome.now(), now);
    return new Session(
        welcome,
        lead,
        PersistentSet.empty(),
        PersistentSet.empty(),
        PersistentSet.empty(),
        PersistentSet.empty(),
        0,
        PersistentMap.empty(),
        PersistentSet.empty(),
        0,
        0,
        0,
        false);
  }

  boolean can(String capability) {
    return welcome.can().contains(capability);
  }

  /** Returns the cluster's time. */
  long time(Moment now) {
    return now.steady() + lead.cluster();
  }

  /** Returns whether the monotonic clock may have stopped since the gateway reported the time. */
  boolean hasDrifted(Moment now) {
    return Math.abs(now.wall() - now.steady() - lead.wall()) > DRIFT;
  }

  /** Records the cluster time that the gateway has reported. */
  Session timed(long clusterTime, Moment now) {
    Lead next = new Lead(clusterTime, now);
    return new Session(
        welcome,
        next,
        verified,
        lacking,
        repeated,
        open,
        batch,
        inFlight,
        early,
        pendingRequest,
        poll,
        pollAt,
        isComplete);
  }

  /** Continues the session after a repeated hello. */
  Session welcomed(Frame.Welcome again, Moment now) {
    Lead next = new Lead(again.now(), now);
    return new Session(
        again, next, verified, lacking, repeated, open, batch, inFlight, early, 0, 0, 0, false);
  }

  Session sent(long number, PersistentMap<Long, Long> writes) {
    return new Session(
        welcome,
        lead,
        verified,
        lacking,
        repeated,
        open,
        number,
        writes,
        PersistentSet.empty(),
        pendingRequest,
        poll,
        pollAt,
        isComplete);
  }

  /**
   * Records a write's verdict. A write that the gateway was thought to lack is in its states only
   * from now on, so the states are requested again.
   */
  public Session responded(long seq, boolean isVerified, boolean isRepeat) {
    return new Session(
        welcome,
        lead,
        isVerified ? verified.add(seq) : verified,
        isVerified ? lacking.remove(seq) : lacking,
        isVerified && isRepeat ? repeated.add(seq) : repeated,
        open,
        batch,
        inFlight.remove(seq),
        early,
        pendingRequest,
        poll,
        pollAt,
        isComplete && !(isVerified && lacking.contains(seq)));
  }

  /** Keeps the notice that a write is safe until its verdict arrives. */
  Session safeEarly(long seq) {
    return new Session(
        welcome,
        lead,
        verified,
        lacking,
        repeated,
        open,
        batch,
        inFlight,
        early.add(seq),
        pendingRequest,
        poll,
        pollAt,
        isComplete);
  }

  /** Marks a write to be sent again although a node has it. */
  Session unverified(long seq) {
    return with(verified.remove(seq), lacking);
  }

  /** Records that the gateway has shown that it lacks a write, or knows it from elsewhere. */
  Session lacking(long seq) {
    return with(verified.remove(seq), lacking.add(seq));
  }

  private Session with(PersistentSet<Long> nowVerified, PersistentSet<Long> nowLacking) {
    return new Session(
        welcome,
        lead,
        nowVerified,
        nowLacking,
        repeated,
        open,
        batch,
        inFlight,
        early,
        pendingRequest,
        poll,
        pollAt,
        isComplete);
  }

  /** Returns a copy with these conflicts to report. */
  Session open(PersistentSet<Long> nowOpen) {
    return new Session(
        welcome,
        lead,
        verified,
        lacking,
        repeated,
        nowOpen,
        batch,
        inFlight,
        early,
        pendingRequest,
        poll,
        pollAt,
        isComplete);
  }

  Session requesting(long request, boolean isNowComplete) {
    return new Session(
        welcome,
        lead,
        verified,
        lacking,
        repeated,
        open,
        batch,
        inFlight,
        early,
        request,
        poll,
        pollAt,
        isNowComplete);
  }

  Session polling(long request, long at) {
    return new Session(
        welcome,
        lead,
        verified,
        lacking,
        repeated,
        open,
        batch,
        inFlight,
        early,
        pendingRequest,
        request,
        at,
        isComplete);
  }
}
