package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.clock.PeerClock;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.replication.LinkSide;
import dev.converge.replica.replication.MembershipSide;
import dev.converge.replica.replication.PeerException;
import dev.converge.replica.threads.Scheduler;
import dev.converge.replica.trace.WriteTraces;
import dev.converge.replica.wire.Forms;
import dev.converge.replica.wire.Frames;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.PeerEnvelope;
import dev.converge.replica.wire.PeerMessage;
import dev.converge.replica.wire.PeerMessageCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A node's link to its peers: sends the local log to each, stores their logs, and carries the
 * messages of membership and other components. It is the shell around this package's state
 * machines, with the transport, the timers, and a separate executor for the database.
 *
 * <p>The thread rules of {@link LinkSide} apply, but {@link #ask}, {@link #onAsk}, {@link #status}
 * and {@link #reports} may be called on any thread.
 */
public final class PeerLink implements LinkSide, AutoCloseable {
  private static final Logger LOG = Loggers.of(PeerLink.class);

  /** The most distinct reports kept of each kind. */
  private static final int REPORTS_EACH = 25;

  /** The most messages queued for the loop; further ones are dropped. */
  private static final int WAITING = 10_000;

  private final ReplicaLog log;
  private final PeerTransport transport;
  private final Scheduler loop;
  private final Executor blocking;
  private final LinkGroup.Share share;
  private final TickSchedule ticks;
  private final long session;
  private final LinkMachine machine;
  private final Frames frames;
  private final Set<String> names = new ConcurrentSkipListSet<>();
  private final Set<LinkReport> reports = new LinkedHashSet<>();

  /** Rows that the machine was not told of yet, and whether a task is on its way to do so. */
  private final List<LogRow> committed = new ArrayList<>();

  private boolean tells;
  private final AtomicInteger waiting = new AtomicInteger();

  /** The requests to peers that have no response yet. */
  private final Set<CompletableFuture<byte[]>> asked = ConcurrentHashMap.newKeySet();

  private final WriteTraces traces;
  private final RowTraces rowTraces;
  private volatile boolean closed;
  private volatile Map<String, PeerStatus> status = Map.of();
  private volatile Set<String> reconnecting = Set.of();

  /** The clocks of the peers that are up, as they would have read at monotonic time 0. */
  private volatile Map<String, PeerClock> clocks = Map.of();

  private final LongSupplier monotonicMillis;

  /**
   * Creates a link that does nothing until it is {@linkplain #start started}.
   *
   * @param peers the configured peers, by name; the transport knows where they are
   * @param blocking for what blocks on the database; two threads are enough
   * @param random for sessions and jitter; used on the loop only
   * @param monotonicMillis milliseconds that never go back
   * @param wallMillis milliseconds since 1970
   */
  public PeerLink(
      ReplicaLog log,
      PeerTransport transport,
      Set<String> peers,
      MembershipSide membership,
      Scheduler loop,
      Executor blocking,
      LinkSettings settings,
      RandomGenerator random,
      LongSupplier monotonicMillis,
      LongSupplier wallMillis) {
    this(
        log,
        transport,
        peers,
        membership,
        loop,
        blocking,
        settings,
        random,
        monotonicMillis,
        wallMillis,
        new LinkGroup(1),
        WriteTraces.OFF);
  }

  /** Creates a partition's link, which shares the limits of its settings with its group. */
  public PeerLink(
      ReplicaLog log,
      PeerTransport transport,
      Set<String> peers,
      MembershipSide membership,
      Scheduler loop,
      Executor blocking,
      LinkSettings nodeSettings,
      RandomGenerator random,
      LongSupplier monotonicMillis,
      LongSupplier wallMillis,
      LinkGroup group,
      WriteTraces traces) {
    LinkSettings settings = group.settingsOfOne(nodeSettings);
    this.log = log;
    this.monotonicMillis = monotonicMillis;
    this.transport = transport;
    this.loop = loop;
    this.blocking = blocking;
    this.share = group.share(settings.limits());
    this.ticks = new TickSchedule(loop, settings.timing(), this::tick);
    this.session = random.nextLong() | 1;
    this.traces = traces;
    this.rowTraces = new RowTraces(log, traces);
    this.frames = new Frames(settings.limits().frameBytes(), session);
    this.machine =
        new LinkMachine(
            log, membership, new Effects(), settings, session, random, monotonicMillis, wallMillis);
    for (String peer : peers) {
      names.add(peer);
      machine.addPeer(peer);
    }
  }

  /** Returns the tracer of writes, which the replica's entities must use too. */
  public WriteTraces traces() {
    return traces;
  }

  /** Begins to listen, and to greet the peers. */
  public void start() {
    onAsk(RowTraces.TOPIC, rowTraces::arrived);
    LOG.atInfo()
        .addKeyValue(LinkMachine.SESSION_FIELD, Long.toHexString(session))
        .log("{} is connecting to its peers: {}", log.self(), names);
    log.addRowListener(this::committed);
    transport.onReceive(this::received);
    transport.onNewWay(peer -> input(() -> machine.newWay(peer)));
    share.join();
    loop.execute(() -> ticks.start(machine::heartbeat));
  }

  /** Runs a task on the loop that may leave work for the next tick. */
  private void input(Runnable task) {
    loop.execute(() -> {
      ticks.soon();
      task.run();
    });
  }

  private void tick() {
    if (!log.isConfirmed()) {
      ticks.soon();
      machine.expireRequests();
      return;
    }
    machine.tick();
    Map<String, PeerStatus> all = new TreeMap<>();
    machine.peers().forEach(peer -> all.put(peer.name, PeerStatus.of(peer)));
    Map<String, PeerClock> up = new HashMap<>();
    for (Peer peer : machine.peers()) {
      PeerClock clock = peer.peering.isUp() ? clockOf(peer, 0) : null;
      if (clock != null) {
        up.put(peer.name, clock);
      }
    }
    clocks = up;
    reconnecting =
        all.values().stream()
            .filter(peer -> !peer.isUp() && machine.isReachable(peer.name()))
            .map(PeerStatus::name)
            .collect(Collectors.toSet());
    status = all;
    long now = machine.now();
    share.rebalance(machine, now);
    ticks.at(machine.quietUntil(now), now);
  }

  /**
   * Passes committed rows from the commit thread to the loop, coalescing commits that are close
   * together.
   */
  private void committed(List<LogRow> rows) {
    if (closed) {
      return;
    }
    traces.committed(log.self(), rows);
    synchronized (committed) {
      committed.addAll(rows);
      if (tells) {
        return;
      }
      tells = true;
    }
    loop.execute(this::tellCommitted);
  }

  private void tellCommitted() {
    List<LogRow> rows;
    synchronized (committed) {
      rows = List.copyOf(committed);
      committed.clear();
      tells = false;
    }
    if (!rows.isEmpty()) {
      ticks.soon();
      share.wrote(countOwn(rows));
      machine.committed(rows);
    }
  }

  private int countOwn(List<LogRow> rows) {
    ReplicaId self = log.self();
    int own = 0;
    for (LogRow row : rows) {
      own += row.origin().equals(self) ? 1 : 0;
    }
    return own;
  }

  /** Handles a frame, doing the work that needs no link state on the transport's thread. */
  private void received(byte[] frame) {
    if (closed) {
      return;
    }
    PeerEnvelope envelope;
    try {
      byte[] message = frames.join(frame, names::contains);
      if (message == null) {
        return;
      }
      envelope = PeerMessageCodec.decode(message);
    } catch (WireException e) {
      LOG.warn("dropping a message: {}", e.getMessage());
      return;
    }
    if (names.contains(envelope.from().name())) {
      // Windows bound what honest peers send; this bounds the others.
      if (waiting.incrementAndGet() > WAITING) {
        waiting.decrementAndGet();
        return;
      }
      input(() -> {
        waiting.decrementAndGet();
        rowTraces.heard(envelope.from().name(), envelope.message());
        machine.received(envelope);
      });
    } else {
      LOG.debug("dropping a message from {}, which is not a peer of this node", envelope.from());
    }
  }

  private final class Effects implements LinkEffects {
    private PeerMessage.@Nullable Rows lastRows;
    private List<byte[]> lastFrames = List.of();

    @Override
    public void send(String peer, PeerMessage message) {
      if (!log.isConfirmed()) {
        return; // another process may own the journal by now; the protocol repeats what is lost
      }
      PeerMessage.Ask followed =
          message instanceof PeerMessage.Rows rows ? rowTraces.before(peer, rows) : null;
      if (followed != null) {
        send(peer, followed);
      }
      try {
        for (byte[] frame : frames(message)) {
          transport.send(peer, frame, Traffic.of(message));
        }
      } catch (WireException e) {
        LOG.error("cannot send a message to {}: {}", peer, e.getMessage());
      }
    }

    @Override
    public void dropRows(String peer) {
      transport.dropRows(peer);
    }

    @Override
    public LinkLoad load(String peer) {
      return transport.load(peer);
    }

    private List<byte[]> frames(PeerMessage message) {
      if (!(message instanceof PeerMessage.Rows rows)) {
        return encoded(message);
      }
      // They mostly go to several peers, one right after the other.
      if (!rows.equals(lastRows)) {
        lastFrames = encoded(rows);
        lastRows = rows;
      }
      return lastFrames;
    }

    private List<byte[]> encoded(PeerMessage message) {
      byte[] bytes =
          PeerMessageCodec.encode(new PeerEnvelope(log.self(), session, Forms.OWN, message));
      return frames.split(log.self().name(), bytes);
    }

    @Override
    public void read(
        ReplicaId origin,
        long after,
        int maxRows,
        long maxBytes,
        Consumer<@Nullable List<LogRow>> then) {
      onBlocking(
          () -> {
            List<LogRow> rows = null;
            try {
              rows = log.log(origin, after, maxRows, maxBytes);
            } catch (RuntimeException e) {
              LOG.warn("cannot read rows of {} for a peer: {}", origin, e.toString());
            }
            List<LogRow> read = rows;
            input(() -> then.accept(read));
          },
          () -> then.accept(null));
    }

    private void onBlocking(Runnable task, Runnable refused) {
      try {
        blocking.execute(task);
      } catch (RejectedExecutionException e) {
        input(refused);
      }
    }

    @Override
    public void store(List<LogRow> rows, Consumer<@Nullable Throwable> then) {
      log.store(rows)
          .whenComplete((_, error) ->
              input(() -> {
                tellCommitted();
                then.accept(error);
              }));
    }

    @Override
    public void report(LinkReport report) {
      synchronized (reports) {
        boolean isKnown =
            reports.stream()
                .anyMatch(known ->
                    known.kind() == report.kind()
                        && known.peer().equals(report.peer())
                        && known.origin().equals(report.origin())
                        && known.lsn() == report.lsn());
        long alike = reports.stream().filter(known -> known.kind() == report.kind()).count();
        if (isKnown || alike >= REPORTS_EACH) {
          return;
        }
        reports.add(report);
      }
      LOG.error(
          "replication problem with peer {}: {}: {}",
          report.peer(),
          report.kind(),
          report.detail());
    }

    @Override
    public void withdrawContradictions(String peer) {
      synchronized (reports) {
        reports.removeIf(
            it -> it.kind() == LinkReport.Kind.CONTRADICTION && it.peer().equals(peer));
      }
    }

    @Override
    public void execute(Runnable task) {
      input(task);
    }
  }

  @Override
  public Set<String> peers() {
    return Set.copyOf(names);
  }

  @Override
  public Optional<ReplicaId> replicaOf(String peer) {
    Peer found = machine.peer(peer);
    return found == null ? Optional.empty() : Optional.ofNullable(found.met);
  }

  @Override
  public boolean isReachable(String peer) {
    return machine.isReachable(peer);
  }

  @Override
  public Duration silenceOf(String peer) {
    Peer found = machine.peer(peer);
    return found == null || found.peering.lastSession() == 0
        ? Duration.ofDays(1)
        : Duration.ofMillis(machine.now() - found.peering.lastHeard());
  }

  @Override
  public boolean refusesConnections(String peer) {
    return transport.isRefused(peer);
  }

  @Override
  public boolean isBacklogged(String peer) {
    LinkLoad load = transport.load(peer);
    return load.sendsRows() || load.receivesRows();
  }

  @Override
  public long sessionOf(String peer) {
    Peer found = machine.peer(peer);
    return found == null ? 0 : found.peering.session();
  }

  @Override
  public @Nullable PeerClock timeOf(String peer) {
    Peer found = machine.peer(peer);
    return found == null ? null : clockOf(found, machine.now());
  }

  private @Nullable PeerClock clockOf(Peer peer, long monotonic) {
    return peer.clock.read(monotonic, transport.load(peer.name).roundTrip());
  }

  @Override
  public Map<String, PeerClock> clocks() {
    Map<String, PeerClock> now = new HashMap<>(clocks);
    long monotonic = monotonicMillis.getAsLong();
    now.replaceAll((_, clock) -> clock.after(monotonic));
    return now;
  }

  @Override
  public void send(String peer, byte[] message) {
    machine.sendAbout(peer, message);
  }

  @Override
  public void fetch(String peer, VersionVector upTo) {
    ticks.soon();
    machine.fetch(peer, upTo);
  }

  @Override
  public CompletionStage<Boolean> hasSameRow(String peer, ReplicaId origin, long lsn) {
    return ask(
            peer,
            HandshakeDriver.ROW_HASH,
            HandshakeDriver.question(origin, lsn),
            Duration.ofSeconds(5))
        .thenApplyAsync(
            hash -> HandshakeDriver.matches(log.row(origin, lsn).orElse(null), hash), blocking);
  }

  @Override
  public void hurry() {
    tellCommitted();
    machine.hurry();
  }

  @Override
  public void hurryMajority() {
    tellCommitted();
    machine.hurryMajority();
  }

  @Override
  public void report(String peer) {
    hurry();
    machine.report(peer);
  }

  @Override
  public void changed() {
    ticks.soon();
    machine.changed();
  }

  @Override
  public void addPeer(String peer, String address) {
    if (peer.equals(log.self().name())) {
      throw new IllegalArgumentException("a node cannot be its own peer: '" + peer + "'");
    }
    transport.setPeer(peer, address);
    names.add(peer);
    machine.addPeer(peer);
    ticks.soon();
  }

  @Override
  public void removePeer(String peer) {
    names.remove(peer);
    machine.removePeer(peer);
    transport.removePeer(peer);
    ticks.soon();
  }

  @Override
  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  public CompletionStage<byte[]> ask(String peer, String topic, byte[] body, Duration limit) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    asked.add(answer);
    answer.whenComplete((_, _) -> asked.remove(answer));
    if (closed) {
      failRequests();
    } else {
      input(() -> machine.ask(peer, topic, body, limit.toMillis(), answer));
    }
    return answer;
  }

  private void failRequests() {
    for (CompletableFuture<byte[]> answer : asked) {
      answer.completeExceptionally(
          new PeerException("the peer link of " + log.self() + " has stopped"));
    }
  }

  @Override
  public void onAsk(String topic, AskHandler handler) {
    loop.execute(() -> machine.onAsk(topic, handler));
  }

  /**
   * Returns how far that peer's wall clock is ahead of this node's, in milliseconds; empty if
   * unknown.
   */
  public OptionalLong clockSkew(String peer) {
    PeerStatus known = status.get(peer);
    return known == null || known.replica() == null
        ? OptionalLong.empty()
        : OptionalLong.of(known.clockSkewMillis());
  }

  /** Returns each peer's status by name, at most one tick old. Unmodifiable. */
  public Map<String, PeerStatus> status() {
    return Map.copyOf(status);
  }

  /** Returns whether a peer was reachable but repeating its handshake, as of {@link #status}. */
  public boolean isReconnecting(String peer) {
    return reconnecting.contains(peer);
  }

  /**
   * Returns the distinct faults found that will not resolve themselves, the first {@value
   * #REPORTS_EACH} of each kind.
   */
  public List<LinkReport> reports() {
    synchronized (reports) {
      return List.copyOf(reports);
    }
  }

  /** Ends; nothing is sent or taken in any more, and pending requests fail. */
  @Override
  public void close() {
    closed = true;
    ticks.stop();
    share.leave();
    failRequests();
  }
}
