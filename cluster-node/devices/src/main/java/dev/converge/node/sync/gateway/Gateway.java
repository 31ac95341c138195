package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Compression;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.FrameProblem;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.node.access.GroupChanges;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.history.ConflictFormat;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.load.CallerScheduler;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.recording.RecordedExchange;
import dev.converge.node.security.access.Principal;
import dev.converge.node.store.StoreLimitException;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.EntityCommands;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.PartitionEvents;
import dev.converge.node.sync.rooms.Rooms;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.memory.DecodedSize;
import dev.converge.replica.threads.Failures;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The server side of the sync protocol. It returns one response for each message, independently of
 * the transport. Thread-safe; nothing blocks.
 */
public final class Gateway implements AutoCloseable {
  private static final long SOON = 1_000;
  private static final int LEAST_SESSIONS = 20_000;

  /** The last frame that a device receives when the node stops. */
  public static final Frame.Problem STOPS =
      Frame.Problem.passing(
          Frame.Problem.NODE_STOPS, "this node is shutting down; connect to another node", SOON);

  /** Bounds the work that one message can cause. */
  static final int MOST_FRAMES = 32;

  /** Each prefix costs a look at the database in a first load. */
  static final int MOST_PREFIXES = 2_000;

  private final GatewayNode node;
  private final Limits limits;
  private final Handshakes handshakes;
  private final SessionFrames frames;
  private final EncodedStates states;
  private final Rooms rooms;
  private final RoomAccess roomAccess;
  private final Sessions sessions;
  private final CallerQuota queuedBytes;
  private final CallerQuota readingBytes;
  private final SyncMetrics metrics;
  private final SessionRelay relay;
  private volatile boolean isClosed;

  public Gateway(
      String name,
      GatewayNode node,
      Collection<HostedType<?, ?, ?>> hosted,
      Limits limits,
      ConflictFormat conflicts,
      SyncMetrics metrics,
      ResponseLimits responseLimits,
      EdgeConfig config,
      GatewayMemory memory,
      PeerQuestions peers,
      Executor executor) {
    this.node = node;
    this.limits = limits;
    this.metrics = metrics;
    this.queuedBytes = new CallerQuota(memory.writes());
    this.readingBytes = new CallerQuota(memory.writes());
    this.rooms = new Rooms(memory.presence());
    this.sessions =
        new Sessions(
            name,
            Math.max(LEAST_SESSIONS, 2 * config.maxConnections()),
            memory,
            rooms,
            metrics::sessions);
    DeviceTypes types = new DeviceTypes(hosted);
    HistoryVerifier historyVerifier =
        new HistoryVerifier(node, responseLimits.earlier().dividedBy(2));
    this.handshakes =
        new Handshakes(
            node, sessions, historyVerifier, types, limits, config.lowestClients(), metrics);
    LongSupplier millis = () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    Throttle writes = new Throttle(millis);
    Throttle reads = new Throttle(millis);
    WriteValidator validator =
        new WriteValidator(
            node,
            types,
            limits,
            new EntityCommands(node, conflicts),
            historyVerifier,
            responseLimits.earlier(),
            new PartStore(limits.item(), Math.max(memory.parts(), limits.item()), node::now));
    Quotas quotas = new Quotas(config.writesPerMinute(), config.bytesPerDay());
    this.states = new EncodedStates(node, types, reads, memory);
    this.roomAccess = new RoomAccess(node, states, rooms, sessions);
    this.frames =
        new SessionFrames(
            new Upstream(node, validator, quotas, writes, queuedBytes, metrics),
            new Downstream(
                node,
                types,
                states,
                metrics,
                responseLimits,
                () -> reads.isBusy() || writes.isBusy()),
            new SingleReads(node, types, states, responseLimits.timeout()),
            historyVerifier,
            rooms,
            roomAccess,
            types,
            node);
    metrics.backlogsFrom(this::backlogs);
    metrics.loadFrom(() -> writes.pending() + (long) reads.pending(), sessions::bytes);
    // Last, because other gateways may forward messages at once.
    this.relay =
        new SessionRelay(
            sessions.node(),
            peers,
            (session, who, message) ->
                respond(exchange(Optional.of(session), who, _ -> {}), message),
            queuedBytes,
            executor);
  }

  Exchange exchange(Optional<String> session, Principal who, Consumer<OpenSession> onHello) {
    Exchange exchange = new Exchange(who, onHello, readingBytes);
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
   * @param session an earlier session to resume
   * @param transport its name, for operators
   */
  public SyncLink link(Optional<String> session, Principal who, String transport) {
    SyncLink link = new SyncLink(this, who, transport, null);
    session.filter(this::isRelayed).ifPresent(link::forwardTo);
    session.map(id -> sessions.find(id, who)).ifPresent(link::carry);
    return link;
  }

  private boolean isRelayed(String session) {
    String home = Sessions.nodeOf(session);
    return !home.equals(sessions.node()) && relay.reaches(home);
  }

  /** Opens a link on which only one device may speak, as the transport vouches for its name. */
  public SyncLink linkOf(String device, Principal who, String transport) {
    return new SyncLink(this, who, transport, device);
  }

  /**
   * Handles a message.
   *
   * @param session the device's {@code X-Session-Id}
   * @param who the authenticated caller
   * @return the response; does not fail
   */
  public CompletionStage<byte[]> respond(Optional<String> session, Principal who, byte[] message) {
    String home = session.map(Sessions::nodeOf).orElse(sessions.node());
    boolean isElsewhere = !home.equals(sessions.node());
    if (isElsewhere && !isClosed && relay.reaches(home)) {
      return relay.forward(home, session.orElseThrow(), who, message);
    }
    Exchange exchange = exchange(session, who, _ -> {});
    exchange.noSession = isElsewhere ? Sessions.ELSEWHERE : Sessions.UNKNOWN;
    return respond(exchange, message);
  }

  CompletionStage<byte[]> respond(Exchange exchange, byte[] message) {
    List<Frame> taken = List.of();
    try {
      byte[] json = Compression.unpack(message, limits.message());
      metrics.bytes("up", "raw", json.length);
      exchange.size = DecodedSize.ofJson(json);
      taken = bounded(FrameCodec.read(json, limits));
    } catch (FrameProblem e) {
      exchange.response.add(e.problem());
    }
    exchange.onMessage.accept(taken);
    return encoded(exchange, taken);
  }

  /** Handles a poll on behalf of a device, which does not show that it is still online. */
  CompletionStage<byte[]> push(
      OpenSession open, Frame.Got poll, UnaryOperator<List<Frame>> onResponse) {
    Exchange exchange = new Exchange(open.who(), _ -> {}, readingBytes);
    exchange.session = open;
    exchange.device = open.device();
    exchange.onResponse = onResponse;
    return encoded(exchange, List.of(poll));
  }

  private CompletionStage<byte[]> encoded(Exchange exchange, List<Frame> message) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    run(exchange, message)
        .thenApply(frames -> FrameCodec.write(exchange.onResponse.apply(frames)))
        .whenComplete((bytes, error) -> {
          response.complete(
              error == null ? bytes : FrameCodec.write(List.of(failed(exchange, error))));
          exchange.responded.complete(null);
        });
    return response;
  }

  CompletionStage<List<Frame>> respond(Exchange exchange, List<Frame> message) {
    return run(exchange, message).whenComplete((_, _) -> exchange.responded.complete(null));
  }

  private static List<Frame> bounded(List<Frame> message) {
    if (message.size() > MOST_FRAMES) {
      throw new FrameProblem(
          Frame.Problem.TOO_LARGE,
          "a message may contain at most "
              + MOST_FRAMES
              + " frames, but this one has "
              + message.size(),
          null);
    }
    long prefixes = 0;
    for (Frame frame : message) {
      List<Filter> filters =
          frame instanceof Frame.Hello hello
              ? hello.want()
              : frame instanceof Frame.Got got ? got.behind() : List.of();
      for (Filter filter : filters) {
        prefixes += filter.prefix() == null ? 0 : 1;
      }
    }
    if (prefixes > MOST_PREFIXES) {
      throw new FrameProblem(
          Frame.Problem.TOO_LARGE,
          "a message may contain at most "
              + MOST_PREFIXES
              + " prefixes, but this one has "
              + prefixes,
          null);
    }
    return message;
  }

  private CompletionStage<List<Frame>> run(Exchange exchange, List<Frame> message) {
    if (isClosed) {
      exchange.response.add(STOPS);
    }
    for (Frame frame : message) {
      exchange.stateRequests += frame instanceof Frame.Read || frame instanceof Frame.Got ? 1 : 0;
    }
    CompletableFuture<List<Frame>> response = new CompletableFuture<>();
    runFrom(0, exchange, message, node.now(), response);
    return response;
  }

  /**
   * Takes the frames one after the other, with a single stage for each: waiting polls keep them.
   */
  private void runFrom(
      int index,
      Exchange exchange,
      List<Frame> message,
      long began,
      CompletableFuture<List<Frame>> response) {
    if (index == message.size() || exchange.isOver()) {
      report(exchange, message, began);
      response.complete(exchange.response);
      return;
    }
    Frame frame = message.get(index);
    CompletionStage<List<Frame>> taken;
    try {
      taken = take(exchange, frame);
    } catch (RuntimeException | Error e) {
      taken = CompletableFuture.failedFuture(e);
    }
    taken.whenComplete((frames, error) -> {
      try {
        exchange.response.addAll(
            error == null
                ? frames
                : List.of(
                    frame instanceof Frame.Read read
                        ? new Frame.Answer(read.ask(), null, failed(exchange, error))
                        : failed(exchange, error)));
        runFrom(index + 1, exchange, message, began, response);
      } catch (RuntimeException | Error e) {
        response.completeExceptionally(e);
      }
    });
  }

  private void report(Exchange exchange, List<Frame> message, long began) {
    for (Frame frame : exchange.response) {
      if (frame instanceof Frame.Problem problem) {
        metrics.problem(problem.code());
        if (exchange.session != null && !isClosed) {
          SyncLog.problem(exchange.session, problem);
          exchange.session.activity().failed(problem);
        }
      }
    }
    node.recording()
        .ifPresent(recorder ->
            recorder.offer(
                new RecordedExchange(
                    exchange.device, began, node.now(), message, exchange.response)));
  }

  private static CompletionStage<List<Frame>> reply(Frame... frames) {
    return completedFuture(List.of(frames));
  }

  private CompletionStage<List<Frame>> take(Exchange exchange, Frame frame) {
    if (exchange.responseBytes() > limits.message()) {
      return reply(
          Frame.Problem.of(
              Frame.Problem.TOO_LARGE,
              "the response has reached the limit of "
                  + limits.message()
                  + " bytes; send fewer frames per message"));
    }
    if (frame instanceof Frame.Hello hello) {
      return handshakes.respond(exchange, hello).thenApply(List::of);
    }
    OpenSession open = exchange.session;

    return open == null || open.state().end() != null
        ? reply(exchange.noSession)
        : frames.respond(exchange, open, frame);
  }

  private Frame.Problem failed(Exchange exchange, Throwable error) {
    Throwable cause = Failures.cause(error);
    if (isClosed && cause instanceof RejectedExecutionException) {
      return STOPS;
    }
    String why = String.valueOf(cause.getMessage());
    boolean isBad =
        cause instanceof IllegalArgumentException || cause instanceof StoreLimitException;
    if (!(isBad
        || cause instanceof EntityUnavailableException
        || cause instanceof CallerScheduler.NoTurnException
        || cause instanceof TimeoutException)) {
      SyncLog.failed(exchange.session, cause);
    }
    return isBad
        ? Frame.Problem.of(Frame.Problem.BAD_FRAME, why)
        : Frame.Problem.passing(Frame.Problem.OVERLOADED, why, SOON);
  }

  /** Returns the listener through which the partitions notify this gateway. */
  public PartitionEvents events() {
    return new PartitionEvents() {
      @Override
      public void opening(int partition) {
        Gateway.this.opening(partition);
      }

      @Override
      public void review(Predicate<String> devices) {
        Gateway.this.review(devices);
      }

      @Override
      public void reviewPartition(int partition) {
        review(device -> node.layout().partitionOf(device) == partition);
      }
    };
  }

  /** Ends the sessions of those among {@code devices} that were revoked or re-enrolled. */
  void review(Predicate<String> devices) {
    sessions.all().stream().filter(open -> devices.test(open.device())).forEach(handshakes::review);
  }

  RoomAccess roomAccess() {
    return roomAccess;
  }

  /** Takes users out of the rooms that an update of the groups has closed to them. */
  public void reviewRooms(GroupChanges changes) {
    roomAccess.review((user, id) -> changes.users().contains(user) || changes.mayHaveDeparted(id));
  }

  /**
   * Ends the sessions that use a partition, just before it opens. Like a restarted node, it may
   * have lost history; a new hello checks that, and the device confirms its unsafe writes again.
   */
  void opening(int partition) {
    states.forget(partition);
    sessions.all().stream()
        .filter(open -> open.uses(node.layout(), partition))
        .forEach(open -> sessions.end(open, Sessions.UNKNOWN));
  }

  /** Ends the sessions, room memberships and forwarded requests that have timed out. */
  public void expire(long now) {
    sessions.expire(now);
    rooms.expire(now);
    states.expire();
    if (node.rules().isEnabled()) {
      roomAccess.review((_, _) -> true); // for max-lag, and for joins that raced with a loss
      roomAccess.retryDenied();
    }
    relay.expire();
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
  public CallerQuota.Holding reservation() {
    return queuedBytes.holding("");
  }

  public Sessions sessions() {
    return sessions;
  }

  public Rooms rooms() {
    return rooms;
  }

  /** Responds to the waiting requests, and rejects later ones. */
  @Override
  public void close() {
    isClosed = true;
    sessions.all().forEach(open -> open.state().end(STOPS));
    relay.close(FrameCodec.write(List.of(STOPS)));
  }
}
