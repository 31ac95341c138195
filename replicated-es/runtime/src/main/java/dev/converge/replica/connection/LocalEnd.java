package dev.converge.replica.connection;

import dev.converge.replica.logging.Loggers;
import dev.converge.replica.partition.PartitionLayout;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * This node's end of all its connections: its port, and what it says in handshakes. Thread-safe.
 */
final class LocalEnd {
  static final byte[] ANY_PROCESS = new byte[0];

  private static final Logger LOG = Loggers.of(PeerConnections.class);
  private static final int NUMBER_BYTES = 32;

  private final Sockets sockets;
  private final String name;
  private final ConnectionSettings settings;
  private final PartitionLayout layout;
  private final RecentMismatches mismatches = new RecentMismatches();
  private final Map<String, AtomicLong> lastHeard = new ConcurrentHashMap<>();
  private final NameClaims claims;
  private final OwnName ownName;

  /** Identifies this process to those that it calls; null for a worker, whose name is shared. */
  private final @Nullable UUID identity;

  private final SecureRandom random = new SecureRandom();

  /** The id of this process in handshakes; empty on a configured port, which no other takes. */
  private final byte[] process;

  /** The port that is open; 0 if none is. */
  private volatile int openPort;

  private volatile Predicate<String> cut = _ -> false;
  private volatile ToLongFunction<String> delayNanos = _ -> 0;
  private boolean isClosed;

  LocalEnd(
      ActorSystem system,
      String name,
      ConnectionSettings settings,
      PartitionLayout layout,
      boolean isWorker) {
    this.claims = new NameClaims(settings.silence().toMillis());
    this.ownName = new OwnName(name);
    this.identity = isWorker ? null : new UUID(random.nextLong(), random.nextLong());
    this.sockets = new Sockets(system, settings);
    this.name = name;
    this.settings = settings;
    this.layout = layout;
    this.process = settings.bindPort() == 0 ? Arrays.copyOf(number(), 16) : ANY_PROCESS;
  }

  String name() {
    return name;
  }

  PartitionLayout layout() {
    return layout;
  }

  RandomGenerator random() {
    return random;
  }

  List<Secret> secrets() {
    return settings.secret().accepted();
  }

  RecentMismatches mismatches() {
    return mismatches;
  }

  NameClaims claims() {
    return claims;
  }

  OwnName ownName() {
    return ownName;
  }

  void cutWhere(Predicate<String> isCut) {
    cut = isCut;
  }

  void delayBy(ToLongFunction<String> nanos) {
    delayNanos = nanos;
  }

  boolean isCut(String peer) {
    return cut.test(peer);
  }

  /** Returns the {@code host:port} at which peers reach this node. */
  String address() {
    return settings.host() + ":" + (settings.port() == 0 ? openPort : settings.port());
  }

  boolean isListening() {
    return openPort != 0;
  }

  /**
   * Opens the port unless it is open, and blocks until it is.
   *
   * @param owners returns the owner of each new connection; null to refuse it
   */
  synchronized void listen(Supplier<SocketHandler.@Nullable Owner> owners) {
    if (!isClosed && !isListening()) {
      openPort =
          sockets.listen(settings.bindHost(), settings.bindPort(), () -> accept(owners.get()));
    }
  }

  private @Nullable SocketHandler accept(SocketHandler.@Nullable Owner owner) {
    if (owner == null) {
      return null;
    }
    Handshake handshake =
        Handshake.listener(name, settings.secret(), number())
            .withLayout(layout)
            .withProcess(process);
    Line line = lineOf(Connection.listener(handshake, Line.now()));
    handshake.admitBy(claim -> claims.claim(line.peer(), claim, originOf(line), Line.now()));
    return new SocketHandler(line, owner);
  }

  /** Adds the caller's IP address, since a clone may announce the address of the original. */
  private static String originOf(Line line) {
    InetAddress host = line.remoteHost();
    return host == null || line.address().startsWith(host.getHostAddress() + ":")
        ? line.address()
        : line.address() + " (" + host.getHostAddress() + ")";
  }

  /** Returns the handshake for a new outgoing connection. */
  Handshake greet(String peer, Secret secret) {
    Handshake handshake =
        Handshake.caller(name, address(), peer, secret, number()).withLayout(layout);
    return identity == null
        ? handshake
        : handshake.withClaim(new NameClaims.Claim(identity, ownName.duplicate().isPresent()));
  }

  void open(
      String address, @Nullable InetAddress at, Handshake handshake, SocketHandler.Owner owner) {
    sockets.open(
        address, at, new SocketHandler(lineOf(Connection.caller(handshake, Line.now())), owner));
  }

  private Line lineOf(Connection connection) {
    return new Line(
        connection.endingAfter(settings.silence().toMillis()),
        this::isCut,
        peer -> delayNanos.applyAsLong(peer),
        // A region's workers share their name, so another connection proves nothing about one.
        peer ->
            identity == null
                ? new AtomicLong()
                : lastHeard.computeIfAbsent(peer, _ -> new AtomicLong()));
  }

  private byte[] number() {
    byte[] number = new byte[NUMBER_BYTES];
    random.nextBytes(number);
    return number;
  }

  void recordMismatch(Line ended) {
    LayoutMismatch mismatch = ended.mismatch();
    if (mismatch != null && mismatches.add(mismatch, Line.now())) {
      LOG.error("{} cannot replicate with {}: {}", name, mismatch.peer(), mismatch.message());
    }
  }

  /** Closes the port. */
  synchronized void close() {
    isClosed = true;
    sockets.unbind();
    openPort = 0;
  }
}
