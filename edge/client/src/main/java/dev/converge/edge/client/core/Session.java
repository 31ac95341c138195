package dev.converge.edge.client.core;

import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.crdt.persistent.PersistentSet;
import dev.converge.edge.protocol.Frame;

/**
 * A device's session with its current gateway.
 *
 * @param welcome what the gateway has said of itself
 * @param lead by how much the cluster's time is ahead of the steady clock
 * @param verified writes that have got a verdict in this session: the gateway has them
 * @param lacking writes that the gateway does not have, or may have in another place than the one
 *     that is known: to be sent whatever others have said of them
 * @param open writes whose conflicts the application is to be asked about
 * @param batch the last writes that were sent
 * @param flying those of them without a verdict, with what {@link Queued#tried} was before
 * @param asked the question for states that is not answered; 0 for none
 * @param poll the question whose answer may wait for something new; 0 for none
 * @param pollAt when that was asked, by the steady clock
 * @param isThrough whether all states have come that were there when the sync began
 */
record Session(
    Frame.Welcome welcome,
    long lead,
    PersistentSet<Long> verified,
    PersistentSet<Long> lacking,
    PersistentSet<Long> open,
    long batch,
    PersistentMap<Long, Long> flying,
    long asked,
    long poll,
    long pollAt,
    boolean isThrough) {
  static Session of(Frame.Welcome welcome, Moment now) {
    long lead = welcome.now() - now.steady();
    return new Session(
        welcome,
        lead,
        PersistentSet.empty(),
        PersistentSet.empty(),
        PersistentSet.empty(),
        0,
        PersistentMap.empty(),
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
    return now.steady() + lead;
  }

  Session sent(long number, PersistentMap<Long, Long> writes) {
    return new Session(
        welcome, lead, verified, lacking, open, number, writes, asked, poll, pollAt, isThrough);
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
        asked,
        poll,
        pollAt,
        isThrough && !(isVerified && lacking.contains(seq)));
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
        asked,
        poll,
        pollAt,
        isThrough);
  }

  /** Returns a copy with these conflicts to ask about. */
  Session open(PersistentSet<Long> nowOpen) {
    return new Session(
        welcome, lead, verified, lacking, nowOpen, batch, flying, asked, poll, pollAt, isThrough);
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
        question,
        poll,
        pollAt,
        isNowThrough);
  }

  Session polling(long question, long at) {
    return new Session(
        welcome, lead, verified, lacking, open, batch, flying, asked, question, at, isThrough);
  }
}
