package dev.converge.replica.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.replica.connection.Connection.Message;
import dev.converge.replica.peer.Traffic;
import dev.converge.replica.remote.Region;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * What the connections of a worker do beyond those of a node: they tell peers the addresses of the
 * region's other workers, learn where the peers' partitions are, and forward messages for
 * partitions that are hosted elsewhere. Thread-safe.
 */
final class WorkerLink {
  /** The fact under which a worker publishes its link address. */
  static final String FACT = "link";

  private static final int MAX_WORKERS = 256;

  /** The milliseconds between two looks at the region's workers. */
  private static final long LOOK = 250;

  private final Region region;
  private final Map<String, List<String>> contacts;
  private final LocalEnd local;
  private final Guests guests;
  private final RouteListeners listeners;
  private final Predicate<Message> deliver;
  private final Forwarder forwarder;
  private final Map<String, RemoteRegion> remotes = new ConcurrentHashMap<>();

  /** What each region last told; one that is not configured does so before it becomes a peer. */
  private final Map<String, List<String>> workersOf = new ConcurrentHashMap<>();

  private volatile List<String> ownWorkers = List.of();

  /** Confined to the timer. */
  private long nextLook = Long.MIN_VALUE;

  /**
   * Creates a link that does nothing until it is started.
   *
   * @param deliver passes a message to its receiver on this worker; false if there is none
   */
  WorkerLink(
      Region region,
      Map<String, List<String>> contacts,
      LocalEnd local,
      Guests guests,
      RouteListeners listeners,
      Predicate<Message> deliver) {
    contacts.values().forEach(addresses -> addresses.forEach(Sockets::check));
    this.region = region;
    this.contacts = Map.copyOf(contacts);
    this.local = local;
    this.guests = guests;
    this.listeners = listeners;
    this.deliver = deliver;
    this.forwarder = new Forwarder(region, local.layout().count());
  }

  void start() {
    region.publish(FACT, () -> local.isListening() ? local.address() : "");
    forwarder.serve((peer, address, message) -> {
      // Never forwarded again, so that no message can circle while its partition moves.
      if (!local.isCut(peer) && deliver.test(message)) {
        heard(peer, address, message);
      }
    });
  }

  LocalEnd local() {
    return local;
  }

  Guests guests() {
    return guests;
  }

  RouteListeners listeners() {
    return listeners;
  }

  /** Creates the connections to a new peer. */
  Remote connect(String peer) {
    RemoteRegion remote = new RemoteRegion(this, peer, contacts.getOrDefault(peer, List.of()));
    remotes.put(peer, remote);
    return remote;
  }

  /** Returns the link addresses of a peer's workers, as last told; none for a plain node. */
  List<String> workersOf(String peer) {
    return workersOf.getOrDefault(peer, List.of());
  }

  /** Handles a message from the worker of {@code peer} that listens at {@code address}. */
  void received(String peer, String address, Message message) {
    if (message.channel() == ChannelNumbers.WORKERS) {
      List<String> addresses =
          new String(message.bytes(), UTF_8).lines().limit(MAX_WORKERS).toList();
      workersOf.put(peer, addresses.stream().filter(WorkerLink::isAddress).toList());
      return;
    }
    int partition = ChannelNumbers.partitionOf(message.channel(), local.layout());
    if (deliver.test(message)) {
      heard(peer, address, message);
    } else if (partition != ChannelNumbers.NODE) {
      forwarder.forward(partition, peer, address, message);
    }
  }

  private void heard(String peer, String address, Message message) {
    int partition = ChannelNumbers.partitionOf(message.channel(), local.layout());
    RemoteRegion remote = remotes.get(peer);
    if (remote != null && partition != ChannelNumbers.NODE) {
      remote.heard(partition, address);
    }
  }

  private static boolean isAddress(String address) {
    try {
      Sockets.check(address);
      return true;
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }

  /** Notices workers that have joined or left this region. Call it often, from one thread. */
  void tick(long now) {
    if (now < nextLook) {
      return;
    }
    nextLook = now + LOOK;
    List<String> before = ownWorkers;
    List<String> present =
        region.workers().stream()
            .filter(Region.WorkerState::isReachable)
            .map(worker -> worker.facts().getOrDefault(FACT, ""))
            .filter(address -> !address.isEmpty())
            .distinct()
            .sorted()
            .toList();
    if (!present.equals(before)) {
      ownWorkers = present;
      remotes.values().forEach(remote -> remote.ownWorkersChanged(!present.containsAll(before)));
    }
  }

  /** Sends the addresses of this region's workers, once this worker knows them. */
  void tellWorkers(Dialer connection) {
    List<String> addresses = ownWorkers;
    if (!addresses.isEmpty()) {
      connection.send(
          ChannelNumbers.WORKERS, String.join("\n", addresses).getBytes(UTF_8), Traffic.CONTROL);
    }
  }
}
