package dev.converge.replica.membership;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.Message;
import dev.converge.replica.membership.codec.NodeDescription;
import dev.converge.replica.membership.join.BootstrapDriver;
import dev.converge.replica.membership.state.Bootstrap;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.Peers;
import dev.converge.replica.membership.state.SetName;
import dev.converge.replica.replication.MembershipSide;
import dev.converge.replica.wire.Forms;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/**
 * An adapter that routes the link's calls to whichever part of the incarnation currently exists.
 * Runs on the loop.
 */
record LinkAdapter(MembershipContext context, Incarnation incarnation) implements MembershipSide {
  private static final Logger LOG = Loggers.of(LinkAdapter.class);

  @Override
  public long epoch() {
    Member member = incarnation.member();
    return member == null ? -1 : member.set().epoch();
  }

  @Override
  public boolean mayStore(ReplicaId origin, long lsn) {
    Member member = incarnation.member();
    return member != null && member.mayStore(origin, lsn);
  }

  @Override
  public boolean sendsOwnRows() {
    Member member = incarnation.member();
    return member == null || !member.outdated().holds();
  }

  @Override
  public boolean pushesTo(ReplicaId peer, long epoch, VersionVector held) {
    Member member = incarnation.member();
    return member == null || member.pushesTo(peer, epoch, held);
  }

  @Override
  public void waits(LogRow row) {
    Member member = incarnation.member();
    if (member != null && !context.isOver()) {
      member.waits(row);
    }
  }

  @Override
  public void continues(String peer, ReplicaId origin, long lsn) {
    incarnation.audit().compare(peer, new Dot(origin, lsn));
  }

  @Override
  public void storing() {
    Member member = incarnation.member();
    if (member != null) {
      member.progress().anticipateWatermark();
    }
  }

  @Override
  public boolean tells(ReplicaId peer) {
    Member member = incarnation.member();
    return member != null && member.tells(peer);
  }

  @Override
  public Map<ReplicaId, Promise> promises() {
    Member member = incarnation.member();
    return member == null ? Map.of() : member.progress().relayableWatermarks();
  }

  @Override
  public byte[] greeting() {
    return incarnation.peers().description().encode();
  }

  @Override
  public void greeted(String peer, byte[] greeting) {
    NodeDescription received = Peers.decode(peer, greeting);
    if (received != null && !context.isOver()) {
      incarnation.peers().sets().heard(peer, new SetName(received.first()));
      incarnation.publish();
    }
  }

  @Override
  public boolean isForeign(String peer) {
    return incarnation.peers().sets().isForeign(peer);
  }

  @Override
  public void met(
      String peer,
      ReplicaId replica,
      long epoch,
      VersionVector held,
      Map<ReplicaId, Promise> promises,
      long ownLsn,
      long sameUpTo,
      byte[] description) {
    NodeDescription received = Peers.decode(peer, description);
    if (received == null || context.isOver()) {
      return;
    }
    incarnation.described(replica, received);
    incarnation.consent().met(peer);
    incarnation.audit().met(peer, held);
    incarnation.confirmations().met(replica, held);
    Member member = incarnation.member();
    if (member != null) {
      member.met(replica, epoch, held, promises, ownLsn, sameUpTo, received);
    }
  }

  @Override
  public void heard(ReplicaId peer, Forms forms) {
    incarnation.refusedPeers().heard(peer.name(), forms);
  }

  @Override
  public void lost(String peer) {
    incarnation.publish();
  }

  @Override
  public void told(
      ReplicaId from, long epoch, VersionVector held, Map<ReplicaId, Promise> promises) {
    incarnation.peers().reported(from.name(), epoch);
    Member member = incarnation.member();
    if (!context.isOver() && member != null && incarnation.peers().isOfSameSet(from)) {
      incarnation.confirmations().confirmed(from, held);
      member.progressReported(from, epoch, held, promises);
    }
  }

  @Override
  public void came(String peer, ReplicaId from, byte[] message) {
    if (context.isOver()) {
      return;
    }
    try {
      came(peer, from, Message.decode(message));
    } catch (WireException e) {
      LOG.warn("cannot decode a message from {}: {}", peer, e.getMessage());
    }
  }

  private void came(String peer, ReplicaId from, Message received) {
    Peers peers = incarnation.peers();
    BootstrapDriver unformed = incarnation.unformed();
    Member member = incarnation.member();
    switch (received) {
      case Message.Hello hello -> {
        incarnation.described(from, hello.description());
        if (hello.asks()) {
          peers.send(peer, new Message.Hello(peers.description(), false));
        }
      }
      case Message.PledgeRequest ask when unformed != null ->
          unformed.take(new Bootstrap.Input.PledgeRequested(from, ask.members()));
      case Message.Pledge pledge when unformed != null ->
          unformed.take(new Bootstrap.Input.Pledged(from, pledge.founder()));
      case Message.EpochMessage change
          when member != null
              && !isForeign(peer)
              && (change.to().equals(context.self())
                  || change.to().equals(member.epochs().roster().seatOf(context.self()))) ->
          member.came(from, change.message());
      case Message.PledgeRequest _, Message.Pledge _, Message.EpochMessage _ -> {}
    }
  }

  @Override
  public void stored(List<LogRow> rows) {
    incarnation.stored(rows);
  }
}
