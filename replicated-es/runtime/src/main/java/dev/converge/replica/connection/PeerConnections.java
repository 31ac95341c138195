package dev.converge.replica.connection;

import dev.converge.replica.connection.Connection.Message;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.PeerTransport;
import dev.converge.replica.peer.Traffic;
import dev.converge.replica.remote.Region;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * This node's connections to its peers, for all its parts that talk to them: each has a {@linkplain
 * #channel channel}. Thread-safe.
 */
public final class PeerConnections implements AutoCloseable {
  private static final Logger LOG = Loggers.of(PeerConnections.class);
  private static final Duration TICK = Duration.ofMillis(50);

  /** The most unauthenticated connections allowed. */
  private static final int STRANGERS = 64;

  private final LocalEnd local;
  private final PartitionPeers partitionPeers = new PartitionPeers(this::expect, this::remove);
  private final Map<String, Remote> peers = new ConcurrentHashMap<>();
  private final Guests guests = new Guests();
  private final Map<Integer, Consumer<byte[]>> receivers = new ConcurrentHashMap<>();
  private final RouteListeners listeners = new RouteListeners();
  private final AtomicInteger strangers = new AtomicInteger();

  /** Null unless this node is a worker of a region. */
  private final @Nullable WorkerLink worker;

  private final Cancellable ticks;

  /** The handler of an incoming connection. */
  private final class Guest implements SocketHandler.Owner {
    private boolean isProved;
    private String name = "";
    private String address = "";

    @Override
    public void proved(Line line) {
      isProved = true;
      name = line.peer();
      address = line.address();
      strangers.decrementAndGet();
      local.mismatches().remove(name);
      guests.add(name, line);
      callBack(name);
    }

    @Override
    public void received(Message message) {
      if (worker == null) {
        deliver(message);
      } else {
        worker.received(name, address, message);
      }
    }

    @Override
    public void ended(Line line, String why) {
      if (line.holdsName()) {
        local.claims().release(line.peer(), Line.now());
      }
      if (isProved) {
        guests.remove(name, line);
        callBack(name); // another worker of that region may still be connected
      } else {
        strangers.decrementAndGet();
        local.recordMismatch(line);
        LOG.debug("rejected a connection from {}: {}", line.peer(), why);
      }
    }
  }

  private PeerConnections(
      ActorSystem system,
      LocalEnd local,
      @Nullable Region region,
      Map<String, List<String>> contacts) {
    this.local = local;
    this.worker =
        region == null
            ? null
            : new WorkerLink(region, contacts, local, guests, listeners, this::deliver);
    if (worker != null) {
      worker.start();
    }
    this.ticks =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                Duration.ZERO, TICK, this::tick, system.dispatchers().lookup(Sockets.THREADS));
  }

  private void tick() {
    if (worker != null) {
      worker.tick(Line.now());
    }
    peers.values().forEach(Remote::tick);
  }

  /** Passes a message to the receiver of its channel, and returns whether there is one. */
  private boolean deliver(Message message) {
    Consumer<byte[]> receiver = receivers.get(message.channel());
    if (receiver != null) {
      receiver.accept(message.bytes());
    }
    return receiver != null;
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
    return new PeerConnections(
        system, new LocalEnd(system, self, settings, layout, false), null, Map.of());
  }

  /**
   * Works like {@link #create} for a worker, which connects under its region's name to every worker
   * of each peer.
   *
   * @param contacts addresses of other regions as {@code host:port}, by name. They are called once
   *     the region is {@linkplain #expect expected}
   * @throws IllegalArgumentException if a contact is malformed
   */
  public static PeerConnections ofWorker(
      ActorSystem system,
      Region region,
      ConnectionSettings settings,
      PartitionLayout layout,
      Map<String, List<String>> contacts) {
    return new PeerConnections(
        system, new LocalEnd(system, region.name(), settings, layout, true), region, contacts);
  }

  /**
   * Opens the ports that are not open yet. Blocks until they are.
   *
   * @throws IllegalStateException if a port cannot be opened
   */
  public void listen() {
    local.listen(this::called);
  }

  private SocketHandler.@Nullable Owner called() {
    if (strangers.incrementAndGet() > STRANGERS) {
      strangers.decrementAndGet();
      return null;
    }
    return new Guest();
  }

  /** Returns the {@code host:port} at which peers reach this node. */
  public String address() {
    return local.address();
  }

  private Remote remote(String peer) {
    return peers.computeIfAbsent(
        peer,
        name ->
            worker != null
                ? worker.connect(name)
                : new Dialer(local, name, name, change -> listeners.change(name, change)));
  }

  /**
   * Adds a peer, or changes its standard address. It is called there, and where it announces.
   *
   * @param address {@code host:port}; ignored if it is malformed, as it may come from another node
   */
  public void expect(String name, String address) {
    Remote peer = remote(name);
    try {
      Sockets.check(address);
      peer.expectAt(address);
    } catch (IllegalArgumentException e) {
      LOG.warn("ignoring the address of {}: {}", name, e.getMessage());
    }
    callBack(name);
  }

  /** Returns the address that was given to {@link #expect}. */
  public Optional<String> standardAddress(String name) {
    return Optional.ofNullable(peers.get(name)).flatMap(Remote::standardAddress);
  }

  /** Calls a peer that is connected to this node, where it says. */
  private void callBack(String name) {
    Remote peer = peers.get(name);
    List<Line> lines = guests.linesOf(name);
    if (peer != null && !lines.isEmpty()) {
      Line newest = lines.getLast();
      peer.callBack(newest.address(), newest.remoteHost());
    }
  }

  /** Returns the listening addresses of this node and of those connected to it, by name. */
  Map<String, String> addresses() {
    Map<String, String> known = new TreeMap<>(Map.of(local.name(), address()));
    peers.forEach((name, peer) -> peer.connectedAddress().ifPresent(it -> known.put(name, it)));
    return known;
  }

  /**
   * Returns where the host names of the connected peers lead, for {@link #seenAt} at another node
   * or after a restart. Each line has a name, an address and an IP address.
   */
  public List<String> hosts() {
    List<String> lines = new ArrayList<>();
    peers.forEach((name, peer) ->
        peer.connectedAddress()
            .flatMap(at -> peer.connectedHost().map(ip -> at + " " + ip.getHostAddress()))
            .ifPresent(where -> lines.add(name + " " + where)));
    return lines;
  }

  /** Takes a line of {@link #hosts}. Ignores it unless it names a peer that is not connected. */
  public void seenAt(String line) {
    String[] words = line.split(" ", -1);
    Remote peer = words.length == 3 ? peers.get(words[0]) : null;
    if (peer != null && !peer.isUp()) {
      try {
        peer.seenAt(
            words[1],
            InetAddress.getByAddress(NetUtil.createByteArrayFromIpAddressString(words[2])));
      } catch (UnknownHostException e) {
        LOG.warn("ignoring the invalid IP address '{}' of {}", words[2], words[0]);
      }
    }
  }

  /**
   * Calls a peer at the address that it has announced.
   *
   * @param address {@code host:port}
   * @throws IllegalArgumentException if it is not that
   */
  public void call(String peer, String address) {
    Sockets.check(address);
    remote(peer).moved(address);
  }

  /** Carries nothing to and from the peers for which this is so: for tests and demonstrations. */
  public void cutWhere(Predicate<String> isCut) {
    local.cutWhere(isCut);
  }

  /** Delays the messages from each peer by so many nanoseconds: for tests and demonstrations. */
  public void delayBy(ToLongFunction<String> nanos) {
    local.delayBy(nanos);
  }

  /** Returns whether the peer is connected; of a region, any worker. */
  public boolean isUp(String peer) {
    Remote known = peers.get(peer);
    return known != null && known.isUp();
  }

  /** See {@link PeerTransport#isRefused}. A region never counts, since its partitions move. */
  boolean isRefused(String peer) {
    return peers.get(peer) instanceof Dialer dialer && dialer.isRefused();
  }

  /** Returns whether the peer has refused each of this node's secrets since it last connected. */
  public boolean refusesSecret(String peer) {
    Remote known = peers.get(peer);
    return known != null && known.refusesSecret();
  }

  /** Returns the nodes that were refused for their layout in the last five minutes, by name. */
  public List<LayoutMismatch> layoutMismatches() {
    return local.mismatches().list(Line.now());
  }

  /** Describes each process that is refused here because another one has its node name. */
  public List<String> duplicatePeers() {
    return local.claims().duplicates(Line.now());
  }

  /** Returns the cause and the remedy if peers refuse this process as a duplicate of another. */
  public Optional<String> duplicate() {
    return local.ownName().duplicate();
  }

  /** Returns whether a peer is connected to another process of this name, which may be dead. */
  public boolean isNameInUse() {
    return local.ownName().isInUse(Line.now());
  }

  /** Returns the reason why the last connection attempt to the peer failed. */
  public String trouble(String peer) {
    Remote known = peers.get(peer);
    return known == null ? "it is not a peer" : known.trouble();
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
   * Returns a transport for one opening of a partition, which must be closed with it. It takes and
   * reports replica names.
   *
   * @param channel 0 or 1; if this is the only partition, these are the node's channels 0 and 1
   */
  public PartitionTransport channel(PartitionId partition, int channel) {
    return new PartitionTransport(
        this, partitionPeers, partition, ChannelNumbers.of(partition, channel));
  }

  void dropRows(String peer, int channel) {
    Remote known = peers.get(peer);
    if (known != null) {
      known.dropRows(channel);
    }
  }

  LinkLoad load(String peer) {
    Remote known = peers.get(peer);
    return known == null ? LinkLoad.IDLE : known.load().and(guests.load(peer));
  }

  void send(String peer, int channel, byte[] message, Traffic traffic) {
    Remote known = peers.get(peer);
    if (known != null) {
      known.send(channel, message, traffic);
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
    onNewWay(ChannelNumbers.NODE, listener);
  }

  /** Adds a listener for the names of peers to which a partition's route has changed. */
  void onNewWay(int partition, Consumer<String> listener) {
    listeners.add(partition, listener, () -> peers.keySet().stream().filter(this::isUp).toList());
  }

  /** Closes the connection to a peer, which is then called again. */
  public void disconnect(String peer, String why) {
    Remote known = peers.get(peer);
    if (known != null) {
      known.disconnect(why);
    }
  }

  void remove(String peer) {
    Remote known = peers.remove(peer);
    if (known != null) {
      known.close(peer + " is no longer a peer");
    }
  }

  /** Returns the number of bytes waiting to be sent. */
  public long waitingBytes() {
    return peers.values().stream().mapToLong(Remote::waitingBytes).sum();
  }

  /** Listens and calls no more. What stands ends with the actor system. */
  @Override
  public void close() {
    ticks.cancel();
    local.close();
  }
}
