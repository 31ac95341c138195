package dev.converge.replica.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.replica.clock.PeerClock;
import dev.converge.replica.membership.codec.JoinCodec;
import dev.converge.replica.replication.LinkSide;
import dev.converge.replica.replication.MembershipSide;
import dev.converge.replica.replication.PeerException;
import dev.converge.replica.wire.Forms;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A link that is simple where the real one is quick: handshakes, vectors, and rows that lack. */
final class SimLink implements LinkSide {
  private static final int BATCH = 20;

  private static final class Peer {
    @Nullable ReplicaId id;
    long session = -1;
    long heard = -10_000 * SimWorld.MS;
    boolean up;
    boolean lost = true;
    boolean hasOtherVersion;
    final Set<Long> ended = new HashSet<>();
    long clockOffset;
    long clockAt = -1;
    VersionVector wanted = VersionVector.empty();
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Hello(
      long session,
      ReplicaId id,
      Forms forms,
      long epoch,
      VersionVector held,
      Map<ReplicaId, Promise> promises,
      byte[] greeting,
      List<LogRow> yours,
      boolean answers,
      long wallMillis) {}

  private final SimWorld world;
  private final SimNode node;
  private final SimProcess process;
  private final SimLog log;
  private final long session;
  private final Map<String, Peer> peers = new TreeMap<>();
  private final Map<String, AskHandler> handlers = new HashMap<>();
  private final Map<ReplicaId, String> sources = new HashMap<>();
  private @Nullable MembershipSide membership;
  private boolean storing;

  /** The topics of the requests that were sent, and the peers to which rows were pushed. */
  final List<String> asked = new ArrayList<>();

  final Set<ReplicaId> pushedTo = new HashSet<>();
  boolean isBacklogged;

  SimLink(SimWorld world, SimNode node, SimProcess process, SimLog log, Set<String> configured) {
    this.world = world;
    this.node = node;
    this.process = process;
    this.log = log;
    this.session = world.random().nextLong();
    configured.forEach(name -> peers.put(name, new Peer()));
  }

  void start(MembershipSide side) {
    membership = side;
    log.addRowListener(rows -> process.run(() -> side.stored(rows)));
    beat();
  }

  private MembershipSide side() {
    if (membership == null) {
      throw new AssertionError("the link has not begun");
    }
    return membership;
  }

  private void beat() {
    for (Map.Entry<String, Peer> e : peers.entrySet()) {
      Peer peer = e.getValue();
      if (world.now() - peer.heard > 1_000 * SimWorld.MS && !peer.lost) {
        peer.lost = true;
        peer.ended.clear();
        peer.up = false;
        side().lost(e.getKey());
      }
      if (!peer.up) {
        hello(e.getKey(), false);
      } else {
        tell(e.getKey());
        if (!peer.wanted.isEmpty()) {
          VersionVector held = log.held();
          if (held.covers(peer.wanted)) {
            peer.wanted = VersionVector.empty();
          } else {
            VersionVector wanted = peer.wanted;
            toPeer(e.getKey(), (there, from) -> there.fetched(node.name(), held, wanted));
          }
        }
      }
    }
    process.later(20 + world.random().nextInt(40), this::beat);
  }

  private interface Arrival {
    void at(SimLink there, SimLink from);
  }

  private void toPeer(String name, Arrival arrival) {
    if (!peers.containsKey(name)) {
      return;
    }
    SimNode to = world.node(name);
    world.send(
        node,
        to,
        () -> {
          SimProcess there = to.process();
          if (there != null && there.link().peers.containsKey(node.name())) {
            there.run(() -> arrival.at(there.link(), this));
          }
        });
  }

  /** Delivers a message if the receiver knows the session; otherwise drops it. */
  private void inSession(String name, Arrival arrival) {
    toPeer(
        name,
        (there, from) -> {
          Peer peer = there.peer(node.name());
          if (peer.session == session) {
            peer.heard = world.now();
            arrival.at(there, from);
          }
        });
  }

  private Peer peer(String name) {
    return java.util.Objects.requireNonNull(peers.get(name));
  }

  private void hello(String name, boolean answers) {
    ReplicaId theirs = world.node(name).disk().id;
    ReplicaId known = peer(name).id;
    boolean tells = known == null || side().tells(known);
    Hello hello =
        new Hello(
            session,
            log.self(),
            node.forms,
            side().epoch(),
            tells ? log.held() : VersionVector.empty(),
            Map.copyOf(side().promises()),
            side().greeting(),
            List.copyOf(process.disk().log(theirs)),
            answers,
            node.wallMillis());
    toPeer(name, (there, from) -> there.greeted(node.name(), hello));
  }

  private void greeted(String name, Hello hello) {
    side().heard(hello.id(), hello.forms());
    if (!node.forms.fits(hello.forms())) {
      return;
    }
    Peer peer = peer(name);
    boolean isNew = peer.session != hello.session() || !peer.up;
    if (hello.session() != peer.session
        && (peer.ended.contains(hello.session())
            || (!world.hasMistakes
                && peer.id != null
                && peer.id.incarnation() > hello.id().incarnation()))) {
      return;
    }
    if (world.hasMistakes && hello.session() != peer.session) {
      peer.ended.add(peer.session);
    }
    side().greeted(name, hello.greeting());
    heardClock(name, hello.wallMillis());
    peer.session = hello.session();
    peer.id = hello.id();
    peer.heard = world.now();
    peer.up = true;
    peer.lost = false;
    if (!hello.answers()) {
      hello(name, true);
    }
    if (isNew) {
      sources.values().removeIf(name::equals);
      long own = 0;
      long same = 0;
      boolean differs = false;
      for (LogRow row : hello.yours()) {
        if (row.origin().equals(log.self())) {
          own = Math.max(own, row.lsn());
          LogRow here = process.disk().row(row.origin(), row.lsn());
          differs |= here != null && !isSame(here, row);
          if (here != null && !differs) {
            same = row.lsn();
          }
        }
      }
      long common = Math.min(own, log.held().get(log.self()));
      if (common > 0
          && isSame(process.disk().row(log.self(), common), hello.yours().get((int) common - 1))) {
        same = common; // the real link searches only if the last common rows differ
      }
      peer.hasOtherVersion = same < common;
      side()
          .met(
              name,
              hello.id(),
              hello.epoch(),
              hello.held(),
              hello.promises(),
              own,
              same,
              hello.greeting());
    }
  }

  private void heardClock(String name, long wallMillis) {
    peer(name).clockAt = world.now() / SimWorld.MS;
    peer(name).clockOffset = wallMillis - peer(name).clockAt;
  }

  @Override
  public @Nullable PeerClock timeOf(String name) {
    Peer peer = peer(name);
    long now = world.now() / SimWorld.MS;
    long time = now + peer.clockOffset;
    return peer.clockAt < 0 ? null : new PeerClock(time, time, 0, now - peer.clockAt);
  }

  @Override
  public Map<String, PeerClock> clocks() {
    Map<String, PeerClock> all = new TreeMap<>();
    for (String name : peers()) {
      if (isReachable(name) && timeOf(name) != null) {
        all.put(name, timeOf(name));
      }
    }
    return all;
  }

  static boolean isSame(LogRow a, LogRow b) {
    return Arrays.equals(JoinCodec.rows(List.of(a.at(0))), JoinCodec.rows(List.of(b.at(0))));
  }

  private void tell(String name) {
    Peer peer = peer(name);
    if (peer.id == null) {
      return;
    }
    VersionVector held = side().tells(peer.id) ? log.held() : VersionVector.empty();
    VersionVector really = log.held();
    long epoch = side().epoch();
    Map<ReplicaId, Promise> promises = Map.copyOf(side().promises());
    ReplicaId self = log.self();
    long wallMillis = node.wallMillis();
    inSession(
        name,
        (there, from) -> {
          there.heardClock(node.name(), wallMillis);
          there.side().told(self, epoch, held, promises);
          if (there.side().pushesTo(self, epoch, really)) {
            there.sendOwn(node.name(), really);
          }
        });
  }

  private void sendOwn(String name, VersionVector theirs) {
    List<LogRow> own = process.disk().log(log.self());
    int from = (int) Math.min(own.size(), theirs.get(log.self()));
    List<LogRow> rows = List.copyOf(own.subList(from, Math.min(own.size(), from + BATCH)));
    if (!rows.isEmpty() && !world.books().isCompacted(rows.get(0)) && sendsOwnRows(name)) {
      pushedTo.add(peer(name).id);
      inSession(name, (there, me) -> there.rows(node.name(), rows));
    }
  }

  private boolean sendsOwnRows(String name) {
    return !peer(name).hasOtherVersion && side().sendsOwnRows();
  }

  private void fetched(String name, VersionVector held, VersionVector upTo) {
    List<LogRow> rows = new ArrayList<>();
    for (LogRow row : process.disk().arrivals) {
      if (row.lsn() > held.get(row.origin())
          && row.lsn() <= upTo.get(row.origin())
          && !world.books().isCompacted(row)
          && (!row.origin().equals(log.self()) || sendsOwnRows(name))
          && rows.size() < BATCH) {
        rows.add(row);
      }
    }
    if (!rows.isEmpty()) {
      inSession(name, (there, me) -> there.rows(node.name(), rows));
    }
  }

  private void rows(String name, List<LogRow> rows) {
    if (storing || side().isForeign(name)) {
      return;
    }
    List<LogRow> next = new ArrayList<>();
    VersionVector held = log.held();
    for (LogRow row : rows) {
      if (row.lsn() != held.get(row.origin()) + 1 || !side().mayStore(row.origin(), row.lsn())) {
        continue;
      }
      if (!held.covers(row.after())) {
        Peer peer = peer(name);
        peer.wanted = peer.wanted.merge(row.after()).merge(VersionVector.empty());
        side().waits(row);
        continue;
      }
      if (!name.equals(sources.put(row.origin(), name)) && row.lsn() > 1) {
        side().continues(name, row.origin(), row.lsn() - 1);
      }
      next.add(row.at(0));
      held = held.with(row.origin(), row.lsn());
    }
    if (!next.isEmpty()) {
      storing = true;
      log.store(next)
          .whenComplete((done, error) ->
              process.run(() -> {
                storing = false;
                if (peer(name).up) {
                  tell(name);
                }
              }));
    }
  }

  // What the set of replicas asks

  @Override
  public Set<String> peers() {
    return new TreeSet<>(peers.keySet());
  }

  @Override
  public Optional<ReplicaId> replicaOf(String peer) {
    Peer known = peers.get(peer);
    return known == null ? Optional.empty() : Optional.ofNullable(known.id);
  }

  @Override
  public Duration silenceOf(String peer) {
    Peer known = peers.get(peer);
    return known == null ? Duration.ofDays(1) : Duration.ofNanos(world.now() - known.heard);
  }

  @Override
  public boolean refusesConnections(String peer) {
    return world.node(peer).process() == null && !world.isCut(node, world.node(peer));
  }

  @Override
  public boolean isBacklogged(String peer) {
    return isBacklogged;
  }

  @Override
  public boolean isReachable(String peer) {
    Peer known = peers.get(peer);
    return known != null && known.up && world.now() - known.heard < 1_000 * SimWorld.MS;
  }

  @Override
  public void send(String peer, byte[] message) {
    ReplicaId self = log.self();
    inSession(peer, (there, from) -> there.side().came(node.name(), self, message));
  }

  @Override
  public void fetch(String peer, VersionVector upTo) {
    Peer known = peers.get(peer);
    if (known != null) {
      known.wanted = known.wanted.merge(upTo);
    }
  }

  @Override
  public CompletionStage<Boolean> hasSameRow(String peer, ReplicaId origin, long lsn) {
    LogRow theirs = world.node(peer).disk().row(origin, lsn);
    LogRow own = process.disk().row(origin, lsn); // a failover may have just removed it
    return theirs == null || !isReachable(peer)
        ? CompletableFuture.failedFuture(new PeerException(peer + " does not have the row"))
        : CompletableFuture.completedFuture(own == null || isSame(own, theirs));
  }

  @Override
  public long sessionOf(String peer) {
    return isReachable(peer) ? peer(peer).session : 0;
  }

  @Override
  public void hurry() {}

  @Override
  public void changed() {
    peers.forEach((name, peer) -> {
      if (peer.up) {
        tell(name);
      }
    });
  }

  @Override
  public void addPeer(String peer, String address) {
    peers.putIfAbsent(peer, new Peer());
  }

  @Override
  public void removePeer(String peer) {
    peers.remove(peer);
  }

  @Override
  public CompletionStage<byte[]> ask(String peer, String topic, byte[] body, Duration limit) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    if (!isReachable(peer)) {
      answer.completeExceptionally(new PeerException(peer + " is out of reach"));
      return answer;
    }
    process.laterNanos(
        limit.toNanos(),
        () -> answer.completeExceptionally(new TimeoutException("no answer of " + peer)));
    asked.add(topic);
    ReplicaId self = log.self();
    inSession(
        peer,
        (there, from) -> {
          boolean isForeign = there.side().isForeign(node.name()) && !topic.equals(BETWEEN_SETS);
          AskHandler handler = isForeign ? null : there.handlers.get(topic);
          CompletionStage<byte[]> reply =
              handler == null
                  ? CompletableFuture.failedFuture(new PeerException("no " + topic))
                  : handler.answer(self, body);
          reply.whenComplete((bytes, error) ->
              there.inSession(
                  node.name(),
                  (back, me) -> {
                    if (error == null) {
                      answer.complete(bytes);
                    } else {
                      answer.completeExceptionally(
                          new PeerException(String.valueOf(error.getMessage())));
                    }
                  }));
        });
    return answer;
  }

  @Override
  public void onAsk(String topic, AskHandler handler) {
    handlers.put(topic, handler);
  }
}
