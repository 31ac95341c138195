package dev.converge.node.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.Compression;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.FrameCodec;
import dev.converge.edge.protocol.FrameProblem;
import dev.converge.edge.protocol.Limits;
import dev.converge.edge.protocol.WriteName;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.config.LowestClients;
import dev.converge.node.entity.HostedType;
import dev.converge.node.load.ByteLimit;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.recording.Exchanged;
import dev.converge.node.security.access.Principal;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreLimitException;
import dev.converge.node.sync.GatewaySession.Work;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.threads.Failures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The server side of the sync protocol: a message comes, a message goes, over whatever transport.
 * Thread-safe; nothing blocks.
 */
public final class Gateway implements AutoCloseable {
  private static final long SOON = 1_000;
  private static final int LEAST_SESSIONS = 20_000;

  /** The last word to a device when the node stops. */
  public static final Frame.Problem STOPS =
      Frame.Problem.passing(
          Frame.Problem.NODE_STOPS, "this node is about to stop; go to another", SOON);

  private static final Set<String> CAN =
      Set.of(
          Capabilities.CRC,
          Capabilities.GZIP,
          Capabilities.PARTS,
          Capabilities.PATCH,
          Capabilities.PRESENCE,
          Capabilities.WEBSOCKET,
          Capabilities.WHERE);

  private final String name;
  private final NodeSide node;
  private final DeviceTypes types;
  private final Limits limits;
  private final LowestClients lowestClients;
  private final Upstream upstream;
  private final Downstream downstream;
  private final Rooms rooms = new Rooms();
  private final Sessions sessions;
  private final ByteLimit queuedBytes;
  private final SyncMetrics metrics;
  private volatile boolean isClosed;

  Gateway(
      String name,
      NodeSide node,
      RecentChanges recent,
      Collection<HostedType<?, ?, ?>> types,
      Limits limits,
      Conflicts conflicts,
      SyncMetrics metrics,
      Pace pace,
      EdgeConfig config,
      GatewayMemory memory) {
    this.name = name;
    this.node = node;
    this.types = new DeviceTypes(types);
    this.limits = limits;
    this.lowestClients = config.lowestClients();
    Admission admission =
        new Admission(node, this.types, limits, conflicts, pace.earlier(), memory.parts());
    LongSupplier millis = () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    this.queuedBytes = new ByteLimit(memory.writes());
    Throttle writes = new Throttle(millis);
    Throttle reads = new Throttle(millis);
    this.upstream =
        new Upstream(
            node,
            admission,
            new Quotas(config.writesPerMinute(), config.bytesPerDay()),
            writes,
            queuedBytes,
            metrics);
    this.downstream =
        new Downstream(
            node,
            this.types,
            recent,
            new EncodedStates(node, this.types, recent, reads, memory),
            metrics,
            pace,
            () -> reads.isBusy() || writes.isBusy());
    this.metrics = metrics;
    this.sessions =
        new Sessions(
            Math.max(LEAST_SESSIONS, 2 * config.maxConnections()),
            memory,
            rooms,
            metrics::sessions);
    metrics.backlogsFrom(this::backlogs);
    metrics.loadFrom(() -> writes.pending() + (long) reads.pending(), sessions::bytes);
  }

  /** A message on its way through. Used by one thread after the other. */
  static final class Exchange {
    private final Principal who;
    private final Consumer<OpenSession> onHello;
    private final List<Frame> answer = new ArrayList<>();
    private @Nullable OpenSession session;
    private @Nullable String onlyDevice;
    private Runnable onLongPoll = () -> {};

    /** The name in the session, or in a hello that was turned away; empty without either. */
    private String device = "";

    /** The bytes of the unpacked message. */
    private int size;

    private Exchange(Principal who, Consumer<OpenSession> onHello) {
      this.who = who;
      this.onHello = onHello;
    }

    /** Holds a hello to this name; null for any. */
    Exchange onlyFor(@Nullable String device) {
      onlyDevice = device;
      return this;
    }

    Exchange onLongPoll(Runnable action) {
      onLongPoll = action;
      return this;
    }

    /** A problem ends the exchange, unless it is about a frame that only newer gateways know. */
    private boolean isOver() {
      return !answer.isEmpty()
          && answer.get(answer.size() - 1) instanceof Frame.Problem problem
          && !problem.code().equals(Frame.Problem.UNKNOWN_FRAME);
    }
  }

  Exchange exchange(Optional<String> session, Principal who, Consumer<OpenSession> onHello) {
    Exchange exchange = new Exchange(who, onHello);
    exchange.session = session.map(id -> sessions.find(id, who)).orElse(null);
    if (exchange.session != null) {
      exchange.device = exchange.session.device();
      exchange.session.activity().spoke(node.now());
    }
    return exchange;
  }

  /**
   * Opens a link for a WebSocket or an event stream.
   *
   * @param session an earlier one to go on with
   * @param transport its name, for operators
   */
  public SyncLink link(Optional<String> session, Principal who, String transport) {
    SyncLink link = new SyncLink(this, who, transport, null);
    session.map(id -> sessions.find(id, who)).ifPresent(link::carry);
    return link;
  }

  /** Opens a link on which only one device may speak, as the transport vouches for its name. */
  public SyncLink linkOf(String device, Principal who, String transport) {
    return new SyncLink(this, who, transport, device);
  }

  /**
   * Answers a message.
   *
   * @param session what the device gives as {@code X-Session-Id}
   * @param who whose token it shows
   * @return the answer; does not fail
   */
  public CompletionStage<byte[]> answer(Optional<String> session, Principal who, byte[] message) {
    return answer(exchange(session, who, open -> {}), message);
  }

  CompletionStage<byte[]> answer(Exchange exchange, byte[] message) {
    List<Frame> frames = List.of();
    try {
      byte[] json = Compression.unpack(message, limits.message());
      metrics.bytes("up", "raw", json.length);
      exchange.size = json.length;
      frames = FrameCodec.read(json, limits);
    } catch (FrameProblem e) {
      exchange.answer.add(e.problem());
    }
    return answer(exchange, frames).thenApply(FrameCodec::write);
  }

  CompletionStage<List<Frame>> answer(Exchange exchange, List<Frame> frames) {
    if (isClosed) {
      exchange.answer.add(STOPS);
    }
    long began = node.now();
    CompletionStage<Void> all = CompletableFuture.allOf();
    for (Frame frame : frames) {
      all =
          all.thenCompose(before -> exchange.isOver() ? say() : take(exchange, frame))
              .exceptionally(error -> List.of(failed(exchange, frame, error)))
              .thenAccept(exchange.answer::addAll);
    }
    return all.thenApply(
        done -> {
          for (Frame frame : exchange.answer) {
            if (frame instanceof Frame.Problem problem) {
              metrics.problem(problem.code());
              if (exchange.session != null && !isClosed) {
                SyncLog.problem(exchange.session, problem);
                exchange.session.activity().failed(problem);
              }
            }
          }
          node.recording()
              .ifPresent(
                  recorder ->
                      recorder.offer(
                          new Exchanged(
                              exchange.device, began, node.now(), frames, exchange.answer)));
          return exchange.answer;
        });
  }

  private static CompletionStage<List<Frame>> say(Frame... frames) {
    return completedFuture(List.of(frames));
  }

  private CompletionStage<List<Frame>> take(Exchange exchange, Frame frame) {
    if (frame instanceof Frame.Hello hello) {
      if (exchange.onlyDevice != null && !exchange.onlyDevice.equals(hello.device())) {
        return say(
            Frame.Problem.of(
                Frame.Problem.NOT_ALLOWED,
                "this link is for the device '" + exchange.onlyDevice + "'"));
      }
      exchange.device = hello.device();
      return node.device(hello.device())
          .thenApply(record -> List.of(hello(exchange, hello, record)));
    }
    Frame.Problem foreign = Scoped.refusal(exchange.who.scopes(), frame);
    if (foreign != null) {
      return say(foreign);
    }
    OpenSession open = exchange.session;
    if (open == null || open.end() != null) {
      return say(Sessions.UNKNOWN);
    }
    Frame.Problem lost = GivenUp.refusal(node, frame);
    if (lost != null) {
      return say(lost);
    }
    if (frame instanceof Frame.Piece piece) {
      return say(upstream.piece(open, piece));
    }
    if (frame instanceof Frame.Presence presence) {
      return say(presence(open, presence));
    }
    Work work = open.with(session -> session.take(frame));
    if (work instanceof Work.Run run) {
      return upstream.write(open, run.write(), exchange.size);
    }
    if (work instanceof Work.Send send) {
      if (send.got().delay() > 0) {
        exchange.onLongPoll.run();
      }
      long decisions = open.with(GatewaySession::decisions);
      upstream.watch(open);
      return downstream
          .changes(open, send.got())
          .thenApply(changes -> withNews(open, changes, decisions));
    }
    if (work instanceof Work.Look look) {
      return downstream.read(open, look.read()).thenApply(List::of);
    }
    return say(((Work.Say) work).frame());
  }

  private Frame hello(Exchange exchange, Frame.Hello hello, DeviceRecord record) {
    long now = node.now();
    Optional<Frame.Problem> refusal =
        Stream.of(
                Scoped.refusal(exchange.who.scopes(), hello),
                GatewaySession.refusal(hello),
                record.refusal(hello.device(), exchange.who),
                GatewaySession.outdated(hello, lowestClients))
            .filter(Objects::nonNull)
            .findFirst();
    if (refusal.isPresent()) {
      SyncLog.turnedAway(hello, refusal.get());
      if (record.isOwner(hello.device(), exchange.who)) {
        sessions.remember(Activity.turnedAway(hello, refusal.get(), now));
      }
      return refusal.get();
    }
    OpenSession open = exchange.session;
    boolean isRepeat = open != null && open.device().equals(hello.device());
    if (!sessions.makeRoom(isRepeat ? open : null, hello, now)) {
      metrics.deferred("sessions", 1);
      return Sessions.FULL;
    }
    if (open != null && isRepeat) {
      open.hello(hello, now);
    } else {
      open = sessions.begin(exchange.who, record, hello, now);
      review(open); // a revocation may have come since the record was read
    }
    exchange.session = open;
    exchange.onHello.accept(open);
    SyncLog.greeted(open);
    types.newerOnDevice(hello).ifPresent(open.activity()::failed);
    return new Frame.Welcome(
        Frame.PROTOCOL,
        name,
        open.id(),
        now,
        types.versions(hello),
        hello.want(),
        limits,
        types.remember(),
        CAN);
  }

  private Frame presence(OpenSession open, Frame.Presence presence) {
    Key.check(presence.id());
    // As with filters, a type that this node does not have yet must not stop the sync.
    return types.find(presence.type()) == null
        ? new Frame.Peers(presence.type(), presence.id(), List.of())
        : rooms.take(open, presence);
  }

  private List<Frame> withNews(OpenSession open, Frame.Changes changes, long decisionsBefore) {
    Frame.Problem end = open.end();
    if (end != null && !end.equals(STOPS)) {
      return List.of(end);
    }
    List<Frame> answer = new ArrayList<>(open.hasLink() ? List.of() : rooms.news(open));
    List<WriteName> safe = open.with(session -> session.takeNews(decisionsBefore));
    if (!safe.isEmpty()) {
      answer.add(new Frame.Verdicts(0, List.of(), safe));
    }
    answer.add(changes);
    return answer;
  }

  private static Frame failed(Exchange exchange, Frame frame, Throwable error) {
    Throwable cause = Failures.cause(error);
    String why = String.valueOf(cause.getMessage());
    boolean isBad =
        cause instanceof IllegalArgumentException || cause instanceof StoreLimitException;
    if (!(isBad
        || cause instanceof EntityUnavailableException
        || cause instanceof TimeoutException)) {
      SyncLog.failed(exchange.session, cause);
    }
    Frame.Problem problem =
        isBad
            ? Frame.Problem.of(Frame.Problem.BAD_FRAME, why)
            : Frame.Problem.passing(Frame.Problem.OVERLOADED, why, SOON);
    return frame instanceof Frame.Read read ? new Frame.Answer(read.ask(), null, problem) : problem;
  }

  /** Ends the sessions of those among {@code devices} that were revoked or enrolled anew. */
  void review(Predicate<String> devices) {
    sessions.all().stream().filter(open -> devices.test(open.device())).forEach(this::review);
  }

  private void review(OpenSession open) {
    node.device(open.device())
        .thenAccept(
            record -> {
              if (!record.equals(open.record())) {
                sessions.end(
                    open,
                    Objects.requireNonNullElse(
                        record.refusal(open.device(), open.who()), Sessions.UNKNOWN));
              }
            });
  }

  private List<SyncMetrics.Backlog> backlogs() {
    long now = node.now();
    return sessions.devices(now).stream()
        .filter(device -> device.isOnline(now))
        .map(device -> device.backlog(now))
        .toList();
  }

  /** Returns the limits of messages. */
  public Limits limits() {
    return limits;
  }

  /** Returns a reservation for messages that a transport has to queue. */
  public ByteLimit.Reservation reservation() {
    return queuedBytes.reservation();
  }

  Sessions sessions() {
    return sessions;
  }

  Rooms rooms() {
    return rooms;
  }

  /** Answers those who wait, and sends away who comes later. */
  @Override
  public void close() {
    isClosed = true;
    sessions.all().forEach(open -> open.end(STOPS));
  }
}
