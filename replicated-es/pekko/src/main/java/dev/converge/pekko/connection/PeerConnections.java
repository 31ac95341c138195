package dev.converge.pekko.connection;

import dev.converge.pekko.connection.Connection.Message;
import dev.converge.pekko.partition.PartitionId;
import dev.converge.pekko.partition.PartitionLayout;
import dev.converge.pekko.peer.PeerTransport;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.stream.javadsl.Tcp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's connections to its peers, for all its parts that talk to them: each has a {@linkplain
 * #channel channel}. Thread-safe.
 */
public final class PeerConnections implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerConnections.class);
  private static final Duration TICK = Duration.ofMillis(50);
  private static final Duration UNBIND_LIMIT = Duration.ofSeconds(2);
  private static final int NUMBER_BYTES = 32;
  private static final byte[] ANY_PROCESS = new byte[0];

  /** The most unauthenticated connections allowed. */
  private static final int STRANGERS = 64;

  private final Sockets sockets;
  private final String self;
  private final ConnectionSettings settings;
  private final PartitionLayout layout;
  private final RecentMismatches mismatches = new RecentMismatches();
  private final PartitionPeers partitionPeers = new PartitionPeers(this::expect, this::remove);
  private final SecureRandom random = new SecureRandom();

  /** The id of this process in handshakes; empty on a configured port, which no other takes. */
  private final byte[] process;

  private final Map<String, Peer> peers = new ConcurrentHashMap<>();

  /** The listening addresses of the nodes connected to this one, whether peers or not. */
  private final Map<String, String> guests = new ConcurrentHashMap<>();

  private final Map<Integer, Consumer<byte[]>> receivers = new ConcurrentHashMap<>();

  /** Locked to add one and to bring a line up, so that each hears of a connection exactly once. */
  private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();

  private final AtomicInteger strangers = new AtomicInteger();
  private final List<Tcp.ServerBinding> bindings = new CopyOnWriteArrayList<>();
  private volatile Predicate<String> cut = peer -> false;
  private final Cancellable ticks;
  private boolean isClosed;

  /** A peer that is called. Its caller is guarded by it. */
  private final class Peer implements SocketStage.Owner {
    final String name;
    final Caller caller = new Caller(random);
    volatile @Nullable Line line;
    volatile String trouble = "no connection attempt has been made yet";

    /** The process that has answered at the peer's address. */
    byte[] knownProcess = ANY_PROCESS;

    /** The latest attempt, and its address. */
    @Nullable Handshake handshake;

    String dialed = "";

    /** The number of failed attempts, which selects the secret to try. */
    int failures;

    /** The number of refusals of the secret since the last connection. */
    int refusals;

    Peer(String name) {
      this.name = name;
    }

    synchronized void moved(String address) {
      if (caller.moved(address, Line.now())) {
        knownProcess = ANY_PROCESS;
      }
    }

    synchronized void tick() {
      String address = caller.call(Line.now());
      if (address != null) {
        List<Secret> secrets = settings.secret().accepted();
        Secret secret = secrets.get(Math.floorMod(failures, secrets.size()));
        Handshake mine =
            Handshake.caller(self, address(), name, secret, number())
                .withLayout(layout)
                .withProcess(address.equals(caller.address()) ? knownProcess : ANY_PROCESS);
        handshake = mine;
        dialed = address;
        sockets.open(address, new SocketStage(lineOf(Connection.caller(mine, Line.now())), this));
      }
    }

    @Override
    public void proved(Line proved) {
      if (!equals(peers.get(name))) {
        proved.close(name + " is no longer a peer");
        return;
      }
      synchronized (this) {
        caller.proved();
        refusals = 0;
        if (handshake != null && dialed.equals(caller.address())) {
          knownProcess = handshake.process();
        }
      }
      List<Consumer<String>> earlier;
      synchronized (listeners) {
        line = proved;
        earlier = List.copyOf(listeners);
      }
      mismatches.remove(name);
      LOG.info("{} is connected to {}", self, name);
      earlier.forEach(listener -> listener.accept(name));
    }

    @Override
    public void received(Message message) {
      LOG.debug("dropping an unexpected message from {} on an outbound connection", name);
    }

    @Override
    public void ended(Line ended, String why) {
      synchronized (this) {
        caller.ended(Line.now());
        if (!ended.equals(line)) {
          failures++;
          refusals += why.contains(Handshake.DIFFERENT_SECRETS) ? 1 : 0;
        }
      }
      trouble = why;
      recordMismatch(ended);
      if (ended.equals(line)) {
        line = null;
        LOG.info("{} lost its connection to {}: {}", self, name, why);
        listeners.forEach(listener -> listener.accept(name));
      }
    }
  }

  /** The handler of an incoming connection. */
  private final class Guest implements SocketStage.Owner {
    private boolean isProved;

    @Override
    public void proved(Line line) {
      isProved = true;
      strangers.decrementAndGet();
      mismatches.remove(line.peer());
      guests.put(line.peer(), line.address());
      callBack(line.peer());
    }

    @Override
    public void received(Message message) {
      Consumer<byte[]> receiver = receivers.get(message.channel());
      if (receiver != null) {
        receiver.accept(message.bytes());
      }
    }

    @Override
    public void ended(Line line, String why) {
      if (isProved) {
        guests.remove(line.peer(), line.address());
      } else {
        strangers.decrementAndGet();
        recordMismatch(line);
        LOG.debug("rejected a connection from {}: {}", line.peer(), why);
      }
    }
  }

  private void recordMismatch(Line ended) {
    LayoutMismatch mismatch = ended.mismatch();
    if (mismatch != null && mismatches.add(mismatch, Line.now())) {
      LOG.error("{} cannot replicate with {}: {}", self, mismatch.peer(), mismatch.message());
    }
  }

  private PeerConnections(
      ActorSystem system, String self, ConnectionSettings settings, PartitionLayout layout) {
    this.sockets = new Sockets(system, settings.clientHost(), settings.tls());
    this.self = self;
    this.settings = settings;
    this.layout = layout;
    this.process = settings.bindPorts().contains(0) ? Arrays.copyOf(number(), 16) : ANY_PROCESS;
    this.ticks =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                Duration.ZERO,
                TICK,
                () -> peers.values().forEach(Peer::tick),
                system.dispatchers().lookup(Sockets.THREADS));
  }

  /**
   * Listens for the peers, and calls those that it is told of.
   *
   * @param system must live as long as this
   * @param self this node's configured name
   * @throws IllegalStateException if it cannot listen there
   */
  public static PeerConnections start(
      ActorSystem system, String self, ConnectionSettings settings) {
    PeerConnections connections = create(system, self, settings, PartitionLayout.SINGLE);
    try {
      connections.listen();
    } catch (IllegalStateException e) {
      connections.close();
      throw e;
    }
    return connections;
  }

  /**
   * Works like {@link #start}, but opens no port before {@link #listen} is called.
   *
   * @param layout this node's partitions; a node with another layout is refused
   */
  public static PeerConnections create(
      ActorSystem system, String self, ConnectionSettings settings, PartitionLayout layout) {
    return new PeerConnections(system, self, settings, layout);
  }

  /**
   * Opens the ports that are not open yet. Blocks until they are.
   *
   * @throws IllegalStateException if a port cannot be opened
   */
  public synchronized void listen() {
    while (!isClosed && bindings.size() < settings.bindPorts().size()) {
      int port = settings.bindPorts().get(bindings.size());
      bindings.add(sockets.listen(settings.bindHost(), port, this::called));
    }
  }

  private Line lineOf(Connection connection) {
    return new Line(connection.endingAfter(settings.silence().toMillis()), peer -> cut.test(peer));
  }

  private @Nullable SocketStage called() {
    if (strangers.incrementAndGet() > STRANGERS) {
      strangers.decrementAndGet();
      return null;
    }
    Handshake handshake =
        Handshake.listener(self, settings.secret(), number())
            .withLayout(layout)
            .withProcess(process);
    return new SocketStage(lineOf(Connection.listener(handshake, Line.now())), new Guest());
  }

  private byte[] number() {
    byte[] number = new byte[NUMBER_BYTES];
    random.nextBytes(number);
    return number;
  }

  /** Returns the {@code host:port} at which peers reach this node. */
  public String address() {
    boolean isChosen = settings.port() == 0 && !bindings.isEmpty();
    int port = isChosen ? bindings.get(0).localAddress().getPort() : settings.port();
    return settings.host() + ":" + port;
  }

  /**
   * Adds a peer, or changes its standard address. It is called there, and where it announces.
   *
   * @param address {@code host:port}; ignored if it is malformed, as it may come from another node
   */
  public void expect(String name, String address) {
    Peer peer = peers.computeIfAbsent(name, Peer::new);
    try {
      Sockets.check(address);
      synchronized (peer) {
        peer.caller.expectAt(address);
      }
    } catch (IllegalArgumentException e) {
      LOG.warn("ignoring the address of {}: {}", name, e.getMessage());
    }
    callBack(name);
  }

  /** Returns the address that was given to {@link #expect}. */
  public Optional<String> standardAddress(String name) {
    Peer peer = peers.get(name);
    if (peer == null) {
      return Optional.empty();
    }
    synchronized (peer) {
      return Optional.ofNullable(peer.caller.standard());
    }
  }

  /** Calls a peer that is connected to this node, where it says. */
  private void callBack(String name) {
    Peer peer = peers.get(name);
    String address = guests.get(name);
    if (peer != null && address != null) {
      synchronized (peer) {
        peer.moved(address);
        if (peer.line == null) {
          peer.knownProcess = ANY_PROCESS; // it may have restarted on the same port
        }
        peer.caller.isThere(Line.now());
      }
    }
  }

  /** Returns the listening addresses of this node and of those connected to it, by name. */
  Map<String, String> addresses() {
    Map<String, String> known = new TreeMap<>(Map.of(self, address()));
    peers.forEach(
        (name, peer) -> {
          synchronized (peer) {
            if (peer.line != null) {
              known.put(name, peer.dialed);
            }
          }
        });
    return known;
  }

  /**
   * Calls a peer at the address that it has announced.
   *
   * @param address {@code host:port}
   * @throws IllegalArgumentException if it is not that
   */
  public void call(String peer, String address) {
    Sockets.check(address);
    peers.computeIfAbsent(peer, Peer::new).moved(address);
  }

  /** Carries nothing to and from the peers for which this is so: for tests and demonstrations. */
  public void cutWhere(Predicate<String> isCut) {
    cut = isCut;
  }

  /** Returns whether the peer is connected. */
  public boolean isUp(String peer) {
    Peer known = peers.get(peer);
    return known != null && known.line != null;
  }

  /** Returns whether the peer has refused each of this node's secrets since it last connected. */
  public boolean refusesSecret(String peer) {
    Peer known = peers.get(peer);
    if (known == null) {
      return false;
    }
    synchronized (known) {
      return known.refusals >= settings.secret().accepted().size();
    }
  }

  /** Returns the nodes that were refused for their layout in the last five minutes, by name. */
  public List<LayoutMismatch> layoutMismatches() {
    return mismatches.list(Line.now());
  }

  /** Returns the reason why the last connection attempt to the peer failed. */
  public String trouble(String peer) {
    Peer known = peers.get(peer);
    return known == null ? "it is not a peer" : known.trouble;
  }

  /**
   * Returns the transport between one component of this node and its counterparts. Messages to a
   * peer that is not connected are dropped.
   *
   * @param channel the same number at all nodes, from 0 to 7
   */
  public PeerTransport channel(int channel) {
    return new Channel(this, channel);
  }

  /**
   * Returns the transport for one opening of a partition, which must be closed with it.
   *
   * @param channelIfWhole the channel to use if this is the only partition
   */
  public PartitionTransport channel(PartitionId partition, int channelIfWhole) {
    int channel =
        partition.isWhole() ? channelIfWhole : Frame.FIRST_PARTITION_CHANNEL + partition.number();
    return new PartitionTransport(this, partitionPeers, partition, channel);
  }

  void send(String peer, int channel, byte[] message) {
    Peer known = peers.get(peer);
    Line line = known == null ? null : known.line;
    if (line != null) {
      line.send(channel, message);
    }
  }

  void onReceive(int channel, Consumer<byte[]> receiver) {
    receivers.put(channel, receiver);
  }

  /** Removes a receiver, unless another has replaced it. */
  void removeReceiver(int channel, Consumer<byte[]> receiver) {
    receivers.remove(channel, receiver);
  }

  void removeListener(Consumer<String> listener) {
    listeners.remove(listener);
  }

  /** Adds a listener for the names of peers that have connected or disconnected. */
  public void onNewWay(Consumer<String> listener) {
    List<String> up;
    synchronized (listeners) {
      listeners.add(listener);
      up = peers.keySet().stream().filter(this::isUp).toList();
    }
    // Peers call a node as soon as it listens, and its parts may begin later.
    up.forEach(listener);
  }

  /** Closes the connection to a peer, which is then called again. */
  public void disconnect(String peer, String why) {
    Peer known = peers.get(peer);
    Line line = known == null ? null : known.line;
    if (line != null) {
      line.close(why);
    }
  }

  void remove(String peer) {
    Peer known = peers.remove(peer);
    Line line = known == null ? null : known.line;
    if (line != null) {
      line.close(peer + " is no longer a peer");
    }
  }

  /** Returns the number of bytes waiting to be sent. */
  public long waitingBytes() {
    return peers.values().stream()
        .map(peer -> peer.line)
        .mapToLong(line -> line == null ? 0 : line.waitingBytes())
        .sum();
  }

  /** Listens and calls no more. What stands ends with the actor system. */
  @Override
  public synchronized void close() {
    isClosed = true;
    ticks.cancel();
    for (Tcp.ServerBinding binding : bindings) {
      // A restart in this process binds the same port at once.
      binding
          .unbind()
          .handle((unbound, error) -> true)
          .toCompletableFuture()
          .completeOnTimeout(false, UNBIND_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
    bindings.clear();
  }
}
