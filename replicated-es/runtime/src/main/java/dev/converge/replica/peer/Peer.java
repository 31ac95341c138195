package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.replication.MembershipSide;
import dev.converge.replica.wire.PeerMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The state machines for one peer. */
final class Peer {
  final String name;
  final PeerSession peering;
  final LogSender sender;
  final ClockWatch clock;
  final SaturationWatch rates = new SaturationWatch();

  /** The peer's replica id at the last handshake. */
  @Nullable ReplicaId met;

  /** True if a status message is due at the next tick, or after a while without one. */
  boolean tellSoon;

  /** The end of the own rows that it gets before the other peers. */
  long hurried;

  boolean tellNextTick;

  /** Whether it stores and acknowledges what is pushed, by its last status message. */
  boolean takesPushes;

  /** Rows that it has sent after its end of the handshake was complete, and before this one's. */
  final List<PeerMessage.Rows> heldBack = new ArrayList<>();

  long heldBackBytes;

  /** A Hello waits for the database. */
  boolean greets;

  /** A request of it is being answered. */
  boolean serves;

  /** Questions of it that are being answered. */
  int answers;

  /** The number of the current log comparison. */
  long comparison;

  /** Whether the last handshake found other rows in its copy of the local log. */
  boolean hasOtherVersion;

  /** The time since which its format versions have not fit this node's; null if they fit. */
  @Nullable Long incompatibleSince;

  boolean isRemoved;

  /** Rows that came from it. */
  long rowsReceived;

  long rowsSent;

  /** The last time, since 1970, at which neither side lacked anything; 0 if never. */
  long convergedMillis;

  Peer(String name, LogSender sender, LinkSettings settings, RandomGenerator random) {
    this.name = name;
    this.sender = sender;
    this.peering = new PeerSession(settings, random);
    this.clock = new ClockWatch(settings.timing().skewLimit(), settings.timing().heartbeat());
  }

  /** Returns whether the local log is pushed to it. If not, it gets the rows that it fetches. */
  boolean getsPushes(MembershipSide membership) {
    return takesPushes && met != null && membership.pushesTo(met, peering.epoch(), peering.held());
  }
}
