package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.replication.LinkSide;
import dev.converge.replica.replication.LinkSide.AskHandler;
import dev.converge.replica.replication.MembershipSide;
import dev.converge.replica.replication.PeerException;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.wire.Forms;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.PeerEnvelope;
import dev.converge.replica.wire.PeerMessage;
import dev.converge.replica.wire.PeerMessage.Fetch;
import dev.converge.replica.wire.PeerMessage.Foreign;
import dev.converge.replica.wire.PeerMessage.Hello;
import dev.converge.replica.wire.PeerMessage.Progress;
import dev.converge.replica.wire.PeerMessage.Rows;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The link of a node to all its peers, without threads or I/O: it takes messages and events as
 * input, and calls {@link LinkEffects}. It combines the state machines of this package.
 *
 * <pre>
 * committed(rows)  → recent rows; own ones are sent, together if many come; peers are notified soon
 * Rows             → receiver; what is next is stored, one batch at a time
 * a batch stored   → Progress at once to who sent it
 * Progress         → acknowledges own rows; shows what to fetch, and from whom
 * Fetch            → a page of any log, from memory or from the database
 * tick             → handshakes, heartbeats, losses, requests again
 * </pre>
 *
 * <p>Single-threaded. The clock is a source of monotonic milliseconds.
 */
final class LinkMachine {
  private static final Logger LOG = Loggers.of(LinkMachine.class);

  /** A 0.7.0 peer that holds back its upgrade states an old format until it has heard this node. */
  private static final long INCOMPATIBLE_GRACE_MILLIS = 2_000;

  /** Names a life of a node in fields of the log. */
  static final String SESSION_FIELD = "sync_session_id";

  /** The number of local rows in a commit from which more are expected soon. */
  private static final int MANY = 2;

  /**
   * The send interval under load, in milliseconds: a peer's commit costs as much as dozens of rows,
   * so larger batches speed up all nodes.
   */
  private static final long GATHERING = 20;

  /** The delay in the network's queues, in milliseconds, from which a link counts as full. */
  private static final long QUEUEING = 100;

  private final ReplicaLog log;
  private final ReplicaId self;
  private final MembershipSide membership;
  private final LinkEffects effects;
  private final LinkSettings settings;
  private final long session;
  private final RandomGenerator random;
  private final LongSupplier millis;
  private final LongSupplier wallMillis;

  private final Map<String, Peer> peers = new TreeMap<>();
  private final RecentRows recent;
  private final LogReceiver receiver;
  private final Fetches fetches;
  private final HandshakeDriver greeter;
  private final LogServer server;
  private final RequestRouter questions;
  private long toldNumber;
  private long storeAt = Long.MIN_VALUE;

  /** The end of the own log, as far as it was told: what lies behind it is not in memory yet. */
  private long last;

  /** The end of what of the own log is sent by now; what follows is gathered. */
  private long sendable;

  private long gathersSince;

  /** Until then, a small commit counts as part of the load that a large one has shown. */
  private long busyUntil = Long.MIN_VALUE;

  /** True while other partitions write so much that own rows wait for the tick that all share. */
  private boolean isNodeBusy;

  /** A peer's position in the local log while it exceeds the one held here; otherwise 0. */
  private long elsewhere;

  /**
   * Creates a link without peers.
   *
   * @param session of this life of the node; not 0
   */
  LinkMachine(
      ReplicaLog log,
      MembershipSide membership,
      LinkEffects effects,
      LinkSettings settings,
      long session,
      RandomGenerator random,
      LongSupplier millis,
      LongSupplier wallMillis) {
    this.log = log;
    this.self = log.self();
    this.membership = membership;
    this.effects = effects;
    this.settings = settings;
    this.session = session;
    this.random = random;
    this.millis = millis;
    this.wallMillis = wallMillis;
    this.last = log.held().get(self);
    this.sendable = last;
    this.recent = new RecentRows(settings.limits().recentBytes());
    this.receiver = new LogReceiver(log, membership, recent, settings, effects::report);
    this.fetches = new Fetches(self, receiver, membership, settings);
    this.server = new LogServer(log, membership, recent, effects, settings.limits(), millis);
    this.questions = new RequestRouter(settings.limits().asks(), effects);
    this.greeter = new HandshakeDriver(this, log, server, questions, effects, session);
  }

  void addPeer(String name) {
    if (!peers.containsKey(name)) {
      peers.put(name, new Peer(name, new LogSender(self, recent, settings), settings, random));
    }
  }

  void removePeer(String name) {
    Peer peer = peers.remove(name);
    if (peer != null) {
      peer.isRemoved = true;
      lost(peer);
    }
  }

  private void lost(Peer peer) {
    ended(peer);
    fetches.lost(peer.name);
    if (peer.peering.endMet()) {
      membership.lost(peer.name);
    }
  }

  /** Abandons all exchanges with the peer's ended session. */
  private void ended(Peer peer) {
    peer.comparison++;
    stopSending(peer);
    takeHeldBack(peer);
    questions.lost(peer.name);
  }

  /** The next handshake starts again from what the peer has stored. */
  private void stopSending(Peer peer) {
    peer.sender.stop();
    effects.dropRows(peer.name);
  }

  /** Handles a new route to a peer: recent messages may be lost, but new ones can arrive. */
  void newWay(String name) {
    Peer peer = peers.get(name);
    if (peer != null) {
      stopSending(peer);
      fetches.restarted(name);
      peer.peering.newWay(millis.getAsLong());
    }
  }

  /** Has the next tick send a heartbeat to every peer, whether or not it is due. */
  void heartbeat() {
    peers.values().forEach(peer -> peer.tellNextTick = true);
  }

  /**
   * Returns the time until which ticks have nothing to do but heartbeats, unless an input arrives.
   * Call it after a tick. It is {@code now} while anything is in flight or a peer is out of sync,
   * and at most one heartbeat interval later.
   */
  long quietUntil(long now) {
    if (sendable < last
        || receiver.earlyRows() > 0
        || receiver.readyBytes() > 0
        || !fetches.isIdle()
        || !questions.isIdle()) {
      return now;
    }
    long until = now + settings.timing().heartbeat();
    for (Peer peer : peers.values()) {
      boolean isOwedStatus = peer.tellSoon || peer.tellNextTick;
      if (peer.peering.isUp() && (isOwedStatus || !isInSync(peer, log.held()))) {
        return now;
      }
      until = Math.min(until, peer.peering.deadline());
    }
    return Math.max(now, until);
  }

  private boolean isInSync(Peer peer, VersionVector held) {
    return peer.sender.acked() >= held.get(self) && held.covers(peer.peering.held());
  }

  /** Sets the bytes for recent rows, for those of them that no peer lacks, and for early rows. */
  void limitMemory(long recentBytes, long keptBytes, long earlyBytes) {
    recent.resize(recentBytes, keptBytes);
    receiver.limitEarlyBytes(earlyBytes);
  }

  void setNodeBusy(boolean isBusy) {
    isNodeBusy = isBusy;
  }

  /** Fails the requests whose time is up, for a link that must not tick. */
  void expireRequests() {
    questions.tick(millis.getAsLong());
  }

  /** Runs the timers; call it at the configured interval, except until {@link #quietUntil}. */
  void tick() {
    long now = millis.getAsLong();
    gathersSince = now;
    sendable = last;
    questions.tick(now);
    for (Peer peer : List.copyOf(peers.values())) {
      LinkLoad load = effects.load(peer.name);
      peer.peering.observe(load);
      if (peer.peering.isLost(now)) {
        data(peer, Level.INFO).log("peer {} is unreachable", peer.name);
        lost(peer);
      }
      if (peer.peering.mayGreet(now, load) && peer.peering.helloIsDue(now)) {
        greeter.hello(peer);
      }
      boolean isSaturated = peer.peering.isUp() && load.sendsRows();
      peer.rates.update(now, isSaturated, last, peer.sender.acked());
      pump(peer, now);
    }
    for (String name : receiver.repeated()) {
      Peer peer = peers.get(name);
      if (peer != null) {
        peer.tellNextTick = true;
      }
    }
    for (Peer peer : peers.values()) {
      boolean isSoon =
          peer.tellSoon && now - peer.peering.lastTold() >= settings.timing().tellWithin();
      if (((isSoon || peer.tellNextTick) && hasRoomForStatus(peer, now))
          || peer.peering.heartbeatIsDue(now)) {
        tell(peer, now);
      }
    }
    converged();
    recent.release(heldByAll());
    store(now);
    plan(now);
  }

  /** The status messages of a few busy partitions would fill a narrow link by themselves. */
  private boolean hasRoomForStatus(Peer peer, long now) {
    LinkLoad load = effects.load(peer.name);
    long queued = load.roundTrip() - load.minRoundTrip();
    return !peer.peering.isUp() || queued < QUEUEING || now - peer.peering.lastTold() >= 2 * queued;
  }

  /** Notes the time for the peers that have all that is here, and nothing that is not. */
  private void converged() {
    VersionVector held = log.held();
    for (Peer peer : peers.values()) {
      if (peer.peering.isUp() && isInSync(peer, held)) {
        peer.convergedMillis = wallMillis.getAsLong();
      }
    }
  }

  private VersionVector heldByAll() {
    VersionVector all = log.held();
    for (Peer peer : peers.values()) {
      all = all.meet(peer.peering.held());
    }
    return all;
  }

  /** Handles a received message, ignoring unknown senders and old sessions. */
  void received(PeerEnvelope envelope) {
    Peer peer = peers.get(envelope.from().name());
    if (peer == null) {
      return;
    }
    long now = millis.getAsLong();
    PeerMessage message = envelope.message();
    membership.heard(envelope.from(), envelope.forms());
    if (!Forms.OWN.fits(envelope.forms()) || message instanceof PeerMessage.Foreign) {
      incompatible(peer, envelope, now);
      return;
    }
    peer.incompatibleSince = null;
    if (message instanceof Hello hello) {
      boolean wasUp = peer.peering.isUp();
      if (peer.peering.hello(envelope.from(), envelope.session(), hello, session, now)) {
        if (wasUp && !peer.peering.isUp()) {
          ended(peer);
          fetches.restarted(peer.name);
        }
        membership.greeted(peer.name, hello.greeting());
        clock(peer, hello.state());
        greeter.greeted(peer, hello);
      }
    } else if (peer.peering.heard(envelope.from(), envelope.session(), now)) {
      receive(peer, envelope.from(), message, now);
    }
  }

  private void receive(Peer peer, ReplicaId from, PeerMessage message, long now) {
    switch (message) {
      case PeerMessage.MembershipData data -> membership.came(peer.name, from, data.message());
      case PeerMessage.Ask ask -> {
        if (mayAsk(peer, ask.topic())) {
          questions.asked(peer, from, ask);
        } else {
          questions.refuse(peer, ask, "the nodes belong to different replica sets");
        }
      }
      case PeerMessage.Answer answer -> questions.answered(peer.name, answer, now);
      case Rows rows when peer.peering.isUp() -> {
        if (exchangesRows(peer)) {
          rows(peer, rows, now);
        }
      }
      case Rows rows when peer.heldBackBytes < settings.limits().windowBytes() -> {
        peer.heldBack.add(rows);
        peer.heldBackBytes += 1 + RowSize.of(rows.rows());
      }
      case Progress progress when peer.peering.isUp() ->
          onProgress(peer, from, progress.expanded(log.lineage(), log.held()), now);
      case Fetch fetch when peer.peering.isUp() && exchangesRows(peer) ->
          server.serve(peer, fetch, !peer.hasOtherVersion && membership.sendsOwnRows());
      case Hello _, Progress _, Rows _, Fetch _, Foreign _ -> {}
    }
  }

  private static List<Rows> takeHeldBack(Peer peer) {
    List<Rows> rows = List.copyOf(peer.heldBack);
    peer.heldBack.clear();
    peer.heldBackBytes = 0;
    return rows;
  }

  private boolean exchangesRows(Peer peer) {
    return peer.peering.isUp() && !membership.isForeign(peer.name);
  }

  /** The handshake must complete with a foreign peer too, so that it counts as reachable. */
  private boolean mayAsk(Peer peer, String topic) {
    return !membership.isForeign(peer.name)
        || topic.equals(LinkSide.BETWEEN_SETS)
        || topic.equals(HandshakeDriver.ROW_HASH);
  }

  private void incompatible(Peer peer, PeerEnvelope envelope, long now) {
    if (peer.incompatibleSince == null) {
      peer.incompatibleSince = now;
    }
    if (envelope.forms().read() < Forms.CURRENT
        && now - peer.incompatibleSince < INCOMPATIBLE_GRACE_MILLIS) {
      return;
    }
    effects.report(
        new LinkReport(
            LinkReport.Kind.INCOMPATIBLE,
            peer.name,
            envelope.from(),
            0,
            envelope.forms().mismatch(peer.name)));
  }

  /**
   * Starts a log entry with the peer's current life as a field, matching the peer's own first log
   * line.
   */
  private static LoggingEventBuilder data(Peer peer, Level level) {
    return LOG.atLevel(level)
        .addKeyValue(SESSION_FIELD, Long.toHexString(peer.peering.lastSession()));
  }

  private void clock(Peer peer, Progress progress) {
    peer.clock.heard(progress.wallMillis(), millis.getAsLong());
    if (peer.clock.sample(
        progress.wallMillis(),
        wallMillis.getAsLong(),
        effects.load(peer.name),
        millis.getAsLong())) {
      if (peer.clock.isOff()) {
        data(peer, Level.WARN)
            .log(
                "the clock of {} is {} ms ahead of this node's (behind, if negative);"
                    + " correct the wrong clock, or synchronize both",
                peer.name,
                peer.clock.skew().orElse(0));
      } else {
        data(peer, Level.INFO).log("the clock of {} is in sync with this node's again", peer.name);
      }
    }
  }

  private void rows(Peer peer, Rows rows, long now) {
    peer.rowsReceived += rows.rows().size();
    receiver.offer(peer.name, rows.rows());
    store(now);
    if (rows.endsFetch()) {
      fetches.answered(peer.name, now);
    }
    plan(now);
  }

  private void onProgress(Peer peer, ReplicaId from, Progress progress, long now) {
    if (!peer.peering.progress(progress)) {
      return;
    }
    clock(peer, progress);
    long ownLsn = progress.confirmed().get(self);
    if (isLost(ownLsn)) {
      data(peer, Level.WARN)
          .log(
              "{} has this node's log up to row {}, but the local log ends at {};"
                  + " comparing the logs again",
              peer.name,
              ownLsn,
              log.held().get(self));
      stopSending(peer);
      peer.peering.greetAgain(now);
      greeter.hello(peer);
      return;
    }
    peer.takesPushes = takesPushes(progress);
    peer.sender.acked(ownLsn, now, effects.load(peer.name));
    membership.told(from, progress.epoch(), progress.confirmed(), progress.promises());
    if (sendable < last) {
      sendIfDue(now);
    }
    pump(peer, now);
    plan(now);
  }

  /** A peer that has yet to join gets a copy instead, and would drop the rows. */
  private boolean takesPushes(Progress state) {
    return state.confirms() && (state.epoch() >= 0 || membership.epoch() < 0);
  }

  /**
   * Returns whether a peer has own rows that are not here, and that nobody knew of: the database
   * has gone back, or began as an older copy. What is sent was committed here, so nothing that is
   * on its way to the disk looks like that, but for rows that come back from those who have them.
   */
  private boolean isLost(long ownLsn) {
    long held = log.held().get(self);
    elsewhere = held < elsewhere ? elsewhere : 0;
    return ownLsn > Math.max(held, elsewhere);
  }

  private void store(long now) {
    List<LogRow> batch = now < storeAt ? null : receiver.batch();
    if (batch != null) {
      effects.store(batch, this::stored);
      membership.storing();
    }
  }

  private void stored(@Nullable Throwable error) {
    long now = millis.getAsLong();
    if (error == null) {
      storeAt = Long.MIN_VALUE;
      for (String name : receiver.stored()) {
        Peer peer = peers.get(name);
        if (peer != null && peer.peering.isUp()) {
          tell(peer, now);
        }
      }
    } else if (Failures.cause(error) instanceof IllegalArgumentException) {
      LOG.error("the journal of {} rejected rows from peers; they will be sent again", self, error);
      receiver.refused();
      storeAt = now + settings.timing().storeAgain();
    } else {
      if (storeAt == Long.MIN_VALUE) {
        LOG.warn("{} cannot store rows from peers; retrying: {}", self, error.toString());
      }
      receiver.failed();
      storeAt = now + settings.timing().storeAgain();
    }
    store(now);
    plan(now);
  }

  /** Signals that rows were committed here, own and others', in the order of the commits. */
  void committed(List<LogRow> rows) {
    membership.stored(rows);
    int own = 0;
    for (LogRow row : rows) {
      recent.add(row);
      if (row.origin().equals(self)) {
        last = Math.max(last, row.lsn());
        own++;
      }
    }
    receiver.changed();
    long now = millis.getAsLong();
    peers.values().forEach(peer -> peer.tellSoon = true);
    if (own >= MANY) {
      busyUntil = now + GATHERING;
    }
    sendIfDue(now);
    store(now);
  }

  /**
   * Delays own rows while every peer still owes an acknowledgement, as in Nagle's algorithm. Many
   * small commits then cost a slow peer one of its own, and a fast peer gets each at once.
   */
  private void sendIfDue(long now) {
    boolean mayGather = now < busyUntil || peers.values().stream().allMatch(this::isBehind);
    if (!isNodeBusy && (!mayGather || now - gathersSince >= GATHERING)) {
      sendGathered(now);
    }
  }

  private boolean isBehind(Peer peer) {
    return !peer.peering.isUp() || peer.sender.acked() < sendable;
  }

  /** Sends delayed rows at once, because a caller is waiting for replication. */
  void hurry() {
    if (sendable < last) {
      sendGathered(millis.getAsLong());
    }
  }

  /**
   * Works like {@link #hurry}, but only for as many peers as complete a majority: those that have
   * confirmed the most. The others get the rows with the next tick, and in fewer commits.
   */
  void hurryMajority() {

    if (sendable < last) {
      long now = millis.getAsLong();
      List<Peer> ahead = new ArrayList<>(peers.values());
      ahead.removeIf(peer -> !peer.peering.isUp());
      ahead.sort(Comparator.comparingLong(peer -> -peer.sender.acked()));
      for (Peer peer : ahead.subList(0, Math.min(ahead.size(), (peers.size() + 1) / 2))) {
        peer.hurried = last;
        pump(peer, now);
      }
    }
  }

  /** Sends a status message at once, if that is a peer. */
  void report(String name) {
    Peer peer = peers.get(name);
    if (peer != null) {
      tell(peer, millis.getAsLong());
    }
  }

  private void sendGathered(long now) {
    gathersSince = now;
    sendable = last;
    for (Peer peer : peers.values()) {
      pump(peer, now);
    }
  }

  /** Reacts to a change in the replica set, the promises, or the rows that may be stored. */
  void changed() {
    receiver.changed();
    peers.values().forEach(peer -> peer.tellNextTick = true);
    long now = millis.getAsLong();
    store(now);
    plan(now);
  }

  private void pump(Peer peer, long now) {
    if (!exchangesRows(peer)
        || !peer.getsPushes(membership)
        || !log.isConfirmed()
        || !membership.sendsOwnRows()) {
      return;
    }
    long end = Math.max(sendable, peer.hurried);
    for (LogSender.Step step = peer.sender.step(now, end);
        step != null;
        step = peer.sender.step(now, end)) {
      switch (step) {
        case LogSender.Step.Send send -> {
          peer.rowsSent += send.rows().size();
          effects.send(peer.name, new Rows(send.rows(), false));
        }
        case LogSender.Step.Read read ->
            effects.read(
                self,
                read.after(),
                settings.limits().pageRows(),
                settings.limits().pageBytes(),
                page -> {
                  peer.sender.page(read.after(), page, millis.getAsLong());
                  pump(peer, millis.getAsLong());
                });
        case LogSender.Step.Compacted gone -> server.compacted(peer, self, gone.after());
      }
    }
  }

  private void plan(long now) {
    // A request for imported rows would be reported as an error if the peer has compacted them.
    receiver.refresh();
    Map<String, Fetches.Source> sources = new TreeMap<>();
    for (Peer peer : peers.values()) {
      ReplicaId replica = peer.peering.replica();
      if (exchangesRows(peer) && replica != null) {
        sources.put(
            peer.name, new Fetches.Source(replica, peer.peering.held(), effects.load(peer.name)));
      }
    }
    for (Fetches.Request request : fetches.plan(now, sources)) {
      effects.send(request.peer(), request.fetch());
    }
  }

  private void tell(Peer peer, long now) {
    peer.tellSoon = false;
    peer.tellNextTick = false;
    if (peer.peering.isUp()) {
      peer.peering.progressSent(now);
      effects.send(peer.name, state(peer).shortened(log.lineage(), peer.peering.held()));
    }
  }

  /** Builds the status message that this peer may receive. */
  Progress state(Peer peer) {
    ReplicaId replica = peer.peering.replica();
    return new Progress(
        ++toldNumber,
        membership.epoch(),
        log.held(),
        replica == null || membership.tells(replica),
        membership.promises(),
        wallMillis.getAsLong());
  }

  /** Completes the handshake with a peer whose copy of the local log matches up to {@code same}. */
  void met(Peer peer, Hello hello, long ownLsn, long same, boolean isSame) {
    ReplicaId replica = peer.peering.replica();
    if (replica == null) {
      return;
    }
    long now = millis.getAsLong();
    if (peers.size() > 1 && peers.values().stream().noneMatch(it -> it.peering.isReachable(now))) {
      fetches.awaitOthers(now, effects.load(peer.name));
    }
    peer.peering.up(now);
    if (isSame && !replica.equals(peer.met)) {
      effects.withdrawContradictions(peer.name);
    }
    peer.met = replica;
    receiver.dropIncomplete(replica);
    receiver.met(peer.name);
    elsewhere = Math.max(elsewhere, ownLsn);
    data(peer, Level.INFO)
        .log(
            "completed the handshake with {} as {}, which has this node's log up to row {}",
            peer.name,
            replica,
            ownLsn);
    peer.hasOtherVersion = !isSame;
    if (isSame) {
      peer.sender.start(ownLsn);
    }
    Progress state = hello.state();
    membership.met(
        peer.name,
        replica,
        state.epoch(),
        state.confirmed(),
        state.promises(),
        ownLsn,
        same,
        hello.greeting());
    // What was committed since the Hello was written is news to the peer.
    peer.tellSoon = true;
    peer.takesPushes = takesPushes(state);
    for (Rows rows : takeHeldBack(peer)) {
      receive(peer, replica, rows, now);
    }
    pump(peer, now);
    plan(now);
  }

  byte[] greeting() {
    return membership.greeting();
  }

  void sendAbout(String name, byte[] message) {
    if (peers.containsKey(name)) {
      effects.send(name, new PeerMessage.MembershipData(message));
    }
  }

  void fetch(String name, VersionVector upTo) {
    Peer peer = peers.get(name);
    if (peer != null && peer.peering.session() != 0) {
      fetches.goal(name, upTo);
      plan(millis.getAsLong());
    }
  }

  void ask(
      String name, String topic, byte[] body, long limitMillis, CompletableFuture<byte[]> answer) {
    Peer peer = peers.get(name);
    if (peer == null || peer.peering.session() == 0) {
      answer.completeExceptionally(
          peer == null
              ? new PeerException("peer '" + name + "' not found")
              : PeerException.unreachable(name));
      return;
    }
    if (!mayAsk(peer, topic)) {
      answer.completeExceptionally(new PeerException(name + " belongs to a different replica set"));
      return;
    }
    questions.ask(name, topic, body, millis.getAsLong(), limitMillis, answer);
  }

  void onAsk(String topic, AskHandler handler) {
    questions.onAsk(topic, handler);
  }

  Collection<Peer> peers() {
    return peers.values();
  }

  @Nullable Peer peer(String name) {
    return peers.get(name);
  }

  boolean isReachable(String name) {
    Peer peer = peers.get(name);
    return peer != null && peer.peering.isReachable(millis.getAsLong());
  }

  long now() {
    return millis.getAsLong();
  }

  /** Returns the bytes of rows waiting for other rows. */
  long earlyBytes() {
    return receiver.earlyBytes();
  }

  long readyBytes() {
    return receiver.readyBytes();
  }

  long recentBytes() {
    return recent.bytes();
  }
}
