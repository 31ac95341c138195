package dev.converge.edge.client.core;

import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.crdt.persistent.PersistentSet;
import dev.converge.edge.client.core.value.Moment;
import dev.converge.edge.protocol.Frame;

/**
 * A device's session with its current gateway.
 *
 * @param welcome what the gateway has said of itself
 * @param lead by how much other clocks were ahead of the steady one when the gateway told the time
 * @param verified writes that have got a verdict in this session: the gateway has them
 * @param lacking writes that the gateway does not have, or may have in another place than the one
 *     that is known: to be sent whatever others have said of them
 * @param open writes whose conflicts the application is to be asked about
 * @param batch the last writes that were sent
 * @param flying those of them without a verdict, with what {@link Queued#tried} was before
 * @param early those of them that were reported as safe before their verdict arrived
 * @param asked the question for states that is not answered; 0 for none
 * @param poll the question whose answer may wait for something new; 0 for none
 * @param pollAt when that was asked, by the steady clock
 * @param isThrough whether all states have come that were there when the sync began
 */
record Session(
    Frame.Welcome welcome,
    Lead lead,
    PersistentSet<Long> verified,
    PersistentSet<Long> lacking,
    PersistentSet<Long> open,
    long batch,
    PersistentMap<Long, Long> flying,
    PersistentSet<Long> early,
    long asked,
    long poll,
    long pollAt,
    boolean isThrough) {
  /** A change between the wall and the steady clock beyond this is a suspend or a clock step. */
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

  /** Returns whether the steady clock may have stood still since the gateway told the time. */
  boolean hasDrifted(Moment now) {
    return Math.abs(now.wall() - now.steady() - lead.wall()) > DRIFT;
  }

  /** Takes the cluster's time from the gateway. */
  Session timed(long clusterTime, Moment now) {
    Lead next = new Lead(clusterTime, now);
    return new Session(
        welcome, next, verified, lacking, open, batch, flying, early, asked, poll, pollAt,
        isThrough);
  }

  /** Continues the session after a repeated hello. */
  Session welcomed(Frame.Welcome again, Moment now) {
    Lead next = new Lead(again.now(), now);
    return new Session(again, next, verified, lacking, open, batch, flying, early, 0, 0, 0, false);
  }

  Session sent(long number, PersistentMap<Long, Long> writes) {
    return new Session(
        welcome,
        lead,
        verified,
        lacking,
        open,
        number,
        writes,
        PersistentSet.empty(),
        asked,
        poll,
        pollAt,
        isThrough);
  }

  /**
   * Records a write's verdict. What the gateway was thought to lack is in its states only from now
   * on, so they are asked for again.
   */
  Session answered(long seq, boolean isVerified) {
    return new Session(
        welcome,
        lead,
        isVerified ? verified.add(seq) : verified,
        isVerified ? lacking.remove(seq) : lacking,
        open,
        batch,
        flying.remove(seq),
        early,
        asked,
        poll,
        pollAt,
        isThrough && !(isVerified && lacking.contains(seq)));
  }

  /** Keeps the notice that a write is safe until its verdict arrives. */
  Session safeEarly(long seq) {
    return new Session(
        welcome,
        lead,
        verified,
        lacking,
        open,
        batch,
        flying,
        early.add(seq),
        asked,
        poll,
        pollAt,
        isThrough);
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
        open,
        batch,
        flying,
        early,
        asked,
        poll,
        pollAt,
        isThrough);
  }

  /** Returns a copy with these conflicts to ask about. */
  Session open(PersistentSet<Long> nowOpen) {
    return new Session(
        welcome, lead, verified, lacking, nowOpen, batch, flying, early, asked, poll, pollAt,
        isThrough);
  }

  Session asking(long question, boolean isNowThrough) {
    return new Session(
        welcome,
        lead,
        verified,
        lacking,
        open,
        batch,
        flying,
        early,
        question,
        poll,
        pollAt,
        isNowThrough);
  }

  Session polling(long question, long at) {
    return new Session(
        welcome, lead, verified, lacking, open, batch, flying, early, asked, question, at,
        isThrough);
  }
}
