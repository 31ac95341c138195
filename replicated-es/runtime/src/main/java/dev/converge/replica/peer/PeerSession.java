package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.threads.Backoff;
import dev.converge.replica.wire.PeerMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The session with one peer: its liveness, its identity, and the timing of messages to it.
 *
 * <pre>
 *            a Hello of a new session           its answer to my session, and my log compared
 * DOWN ─────────────────────────────→ GREETING ─────────────────────────────→ UP
 *   ↑                                  │    ↑       another session of it,     │ │
 *   │ silent for lostAfter             │    └────── or it forgot mine, ────────┘ │
 *   │                                  │            or has more of my log         │
 *   └──────────────────────────────────┴─────────────────────────────────────────┘
 * </pre>
 *
 * <p>Unless it is UP, a Hello is sent now and then, with exponential back-off and jitter. A Hello
 * that requests a response gets one; a response requests one only while its sender has none. So the
 * handshake ends, whatever is lost or duplicated. Single-threaded; time and randomness are
 * arguments.
 */
final class PeerSession {
  enum State {
    DOWN,
    GREETING,
    UP
  }

  /** The number of ended sessions remembered, since their Hellos may still be in transit. */
  private static final int ENDED = 8;

  private final LinkSettings.Timing timing;
  private final RandomGenerator random;
  private final Deque<Long> ended = new ArrayDeque<>();

  private State state = State.DOWN;
  private @Nullable ReplicaId replica;
  private long session;
  private long lsn;
  private boolean answered;
  private boolean met;
  private long toldNumber;
  private long lastHeard;
  private long lastTold;
  private boolean isBehindData;
  private long nextHello = Long.MIN_VALUE;
  private long lastHello = Long.MIN_VALUE;
  private int attempts;
  private VersionVector held = VersionVector.empty();
  private long epoch = -1;

  PeerSession(LinkSettings settings, RandomGenerator random) {
    this.timing = settings.timing();
    this.random = random;
  }

  /** Returns whether a Hello is due, and if so schedules the next one. */
  boolean helloIsDue(long now) {
    if (state == State.UP || now < nextHello) {
      return false;
    }
    nextHello =
        now + new Backoff(timing.greetAfter(), timing.greetAtMost()).jittered(attempts++, random);
    lastHello = now;
    return true;
  }

  /** Returns whether the response to the last Hello can have arrived, if a new one is a repeat. */
  boolean mayGreet(long now, LinkLoad link) {
    return attempts == 0
        || now - Math.min(2 * link.roundTrip(), timing.lostAfter() / 2) >= lastHello;
  }

  /** Returns the time at which the next Hello is due, or the peer is lost if it stays silent. */
  long deadline() {
    return Math.min(
        state == State.UP ? Long.MAX_VALUE : nextHello,
        state == State.DOWN ? Long.MAX_VALUE : lastHeard + allowedSilence());
  }

  /** Notes whether the peer's data is arriving slowly, so that its heartbeats may be late. */
  void observe(LinkLoad link) {
    isBehindData = link.receivesRows() || link.receivesBulk();
  }

  /**
   * Giving up a peer discards the responses that are on their way, which cost most when the link is
   * congested. The extension is bounded, because the data may be that of another partition.
   */
  private long allowedSilence() {
    return isBehindData ? 2 * timing.lostAfter() : timing.lostAfter();
  }

  /** Returns whether a heartbeat is due. */
  boolean heartbeatIsDue(long now) {
    return state == State.UP && now - lastTold >= timing.heartbeat();
  }

  void progressSent(long now) {
    lastTold = now;
  }

  long lastHeard() {
    return lastHeard;
  }

  long lastTold() {
    return lastTold;
  }

  /**
   * Handles a message other than a Hello.
   *
   * @return whether it belongs to the peer's present session
   */
  boolean heard(ReplicaId from, long ofSession, long now) {
    if (state == State.DOWN) {
      // It is there, and thinks that so am I: greet it, but not for each of its messages.
      if (now - timing.greetAfter() >= lastHello) {
        nextHello = now;
      }
      return false;
    }
    if (ofSession != session || !from.equals(replica)) {
      return false;
    }
    lastHeard = now;
    return true;
  }

  /**
   * Handles a Hello.
   *
   * @param mySession this node's
   * @return false if it is an old one, to be ignored
   */
  boolean hello(ReplicaId from, long ofSession, PeerMessage.Hello hello, long mySession, long now) {
    if (ended.contains(ofSession)
        || (ofSession == session && hello.state().number() <= toldNumber)) {
      return false;
    }
    if (ofSession != session || !from.equals(replica)) {
      if (session != 0 && ofSession != session) {
        ended.add(session);
        if (ended.size() > ENDED) {
          ended.remove();
        }
      }
      session = ofSession;
      replica = from;
      greet(now);
    } else if (state == State.DOWN || hello.answers() != mySession) {
      greet(now);
    }
    toldNumber = hello.state().number();
    held = hello.state().held();
    epoch = hello.state().epoch();
    lsn = hello.ownLsn();
    lastHeard = now;
    return true;
  }

  private void greet(long now) {
    toldNumber = 0;
    greetAgain(now);
  }

  /** Starts a new handshake, because the last one's comparison no longer holds. */
  void greetAgain(long now) {
    state = State.GREETING;
    answered = false;
    attempts = 1;
    lastHello = now;
    nextHello = now + timing.greetAfter();
  }

  /** Resets the back-off so that the peer is greeted at once. */
  void newWay(long now) {
    if (state == State.UP) {
      greetAgain(now);
    }
    compareAgain(); // a request of a running comparison may be lost
    attempts = 0;
    nextHello = now;
  }

  /** Records that the peer has answered the local session. */
  void answers() {
    answered = true;
  }

  /** Requires another answer, because the comparison did not finish. */
  void compareAgain() {
    answered = false;
  }

  /** Marks the handshake as complete. */
  void up(long now) {
    state = State.UP;
    met = true;
    attempts = 0;
    lastTold = now;
  }

  /**
   * Records the peer's reported positions.
   *
   * @return false if it said something later before
   */
  boolean progress(PeerMessage.Progress progress) {
    if (progress.number() <= toldNumber) {
      return false;
    }
    toldNumber = progress.number();
    held = progress.held();
    epoch = progress.epoch();
    return true;
  }

  /**
   * Marks the session as down if the peer has been silent for too long.
   *
   * @return whether the peer is out of reach from now on
   */
  boolean isLost(long now) {
    if (state == State.DOWN || now - lastHeard < allowedSilence()) {
      return false;
    }
    state = State.DOWN;
    ended.clear(); // the silent session may be an earlier one, whose Hello arrived last
    answered = false;
    nextHello = now;
    return true;
  }

  /** Returns whether the peer was met since it was last lost; asked once when it is lost. */
  boolean endMet() {
    boolean was = met;
    met = false;
    return was;
  }

  State state() {
    return state;
  }

  boolean isUp() {
    return state == State.UP;
  }

  /** Returns whether the peer has yet to answer the local session. */
  boolean wantsAnswer() {
    return !answered;
  }

  /** Returns whether the peer was met and heard recently, even during a repeated handshake. */
  boolean isReachable(long now) {
    return met && now - lastHeard < allowedSilence();
  }

  /** Returns the peer's last known replica id. */
  @Nullable ReplicaId replica() {
    return replica;
  }

  /** Returns the session of the peer that is being talked to; 0 if there is none. */
  long session() {
    return state == State.DOWN ? 0 : session;
  }

  /** Returns the peer's last session, even if ended; 0 if there was none. */
  long lastSession() {
    return session;
  }

  /** Returns the end of the peer's own log as of its last Hello. */
  long lsn() {
    return lsn;
  }

  /** Returns whether the peer reported that it belongs to a replica set, and is not joining one. */
  boolean hasJoined() {
    return epoch >= 0;
  }

  /** Returns the epoch that the peer reported. */
  long epoch() {
    return epoch;
  }

  /** Returns the positions that the peer reported as stored. */
  VersionVector held() {
    return held;
  }
}
