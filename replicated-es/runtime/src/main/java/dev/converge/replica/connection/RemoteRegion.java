package dev.converge.replica.connection;

import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.Traffic;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A worker's connections to one peer: one to each address at which that peer may listen. A plain
 * node counts as a region of one worker. Thread-safe.
 */
final class RemoteRegion implements Remote {
  private final WorkerLink link;
  private final String name;
  private final List<String> contacts;
  private final Map<String, Dialer> dialers = new ConcurrentHashMap<>();

  /** Guarded by itself. */
  private final Routes routes = new Routes();

  private volatile @Nullable String standard;
  private volatile @Nullable String announced;

  /** Guarded by this, which also guards additions to and removals from the dialers. */
  private boolean isClosed;

  RemoteRegion(WorkerLink link, String name, List<String> contacts) {
    this.link = link;
    this.name = name;
    this.contacts = contacts;
  }

  @Override
  public synchronized void tick() {
    Set<String> wanted = wantedAddresses();
    wanted.forEach(this::dialer);
    dialers.forEach((address, dialer) -> {
      if (wanted.contains(address)) {
        dialer.tick();
      } else if (!dialer.isUp()) {
        dialers.remove(address);
        dialer.close(name + " no longer listens at " + address);
      }
    });
  }

  private Set<String> wantedAddresses() {
    Set<String> wanted = new HashSet<>(contacts);
    wanted.addAll(link.workersOf(name));
    wanted.addAll(link.guests().addressesOf(name));
    if (!isUp()) { // either may be outdated for good
      Optional.ofNullable(standard).ifPresent(wanted::add);
      Optional.ofNullable(announced).ifPresent(wanted::add);
    }
    return wanted;
  }

  private synchronized Optional<Dialer> dialer(String address) {
    return isClosed ? Optional.empty() : Optional.of(dialers.computeIfAbsent(address, this::dial));
  }

  private Dialer dial(String address) {
    return new DirectLine(address).dialer;
  }

  /** Reports the state of one dialer to the routes. */
  private final class DirectLine {
    final String address;
    final Dialer dialer;

    DirectLine(String address) {
      this.address = address;
      this.dialer = new Dialer(link.local(), name, name + " at " + address, this::changed);
      // Not as an announced address, whose process would be pinned: a contact may be a balancer.
      dialer.expectAt(address);
    }

    private void changed(Runnable change) {
      change.run();
      IntPredicate affected;
      synchronized (routes) {
        affected = dialer.isUp() ? routes.connected(address) : routes.disconnected(address);
      }
      link.tellWorkers(dialer);
      link.listeners().signal(name, affected);
    }
  }

  /** Records that a partition has spoken from the worker that listens at {@code address}. */
  void heard(int partition, String address) {
    boolean hasMoved;
    synchronized (routes) {
      hasMoved = routes.heard(partition, address);
    }
    if (hasMoved) {
      link.listeners().signal(name, it -> it == partition || it == ChannelNumbers.NODE);
    }
  }

  /**
   * Reacts to a change among the workers of this region.
   *
   * @param hasLost whether one of them is gone
   */
  void ownWorkersChanged(boolean hasLost) {
    dialers.values().forEach(link::tellWorkers);
    if (hasLost && link.workersOf(name).isEmpty() && !link.guests().isConnected(name)) {
      // Released nodes call back only the worker that connected last, which may be the lost one.
      disconnect("a worker of " + link.local().name() + " has left");
    }
  }

  @Override
  public void dropRows(int channel) {
    dialers.values().forEach(dialer -> dialer.dropRows(channel));
  }

  @Override
  public LinkLoad load() {
    return dialers.values().stream().map(Dialer::load).reduce(LinkLoad.IDLE, LinkLoad::and);
  }

  @Override
  public void send(int channel, byte[] message, Traffic traffic) {
    int partition = ChannelNumbers.partitionOf(channel, link.local().layout());
    String address;
    synchronized (routes) {
      address = routes.select(partition, Line.now());
    }
    Dialer dialer = address == null ? null : dialers.get(address);
    if (dialer != null) {
      dialer.send(channel, message, traffic);
    }
  }

  @Override
  public void expectAt(String address) {
    standard = address;
  }

  @Override
  public Optional<String> standardAddress() {
    return Optional.ofNullable(standard);
  }

  @Override
  public void moved(String address) {
    announced = address;
  }

  @Override
  public void callBack(String address, @Nullable InetAddress source) {
    announced = address;
    dialer(address).ifPresent(it -> it.seenAt(address, source));
  }

  @Override
  public void seenAt(String address, InetAddress host) {
    Optional.ofNullable(dialers.get(address)).ifPresent(it -> it.seenAt(address, host));
  }

  @Override
  public Optional<InetAddress> connectedHost() {
    return connectedAddress().map(dialers::get).flatMap(Dialer::connectedHost);
  }

  @Override
  public boolean isUp() {
    return connectedAddress().isPresent();
  }

  @Override
  public Optional<String> connectedAddress() {
    synchronized (routes) {
      return Optional.ofNullable(routes.any());
    }
  }

  @Override
  public boolean refusesSecret() {
    return !isUp() && dialers.values().stream().anyMatch(Dialer::refusesSecret);
  }

  @Override
  public String trouble() {
    return dialers.values().stream()
        .filter(dialer -> !dialer.isUp())
        .map(Dialer::trouble)
        .findFirst()
        .orElse("no connection attempt has failed");
  }

  @Override
  public void disconnect(String why) {
    dialers.values().forEach(dialer -> dialer.disconnect(why));
  }

  @Override
  public synchronized void close(String why) {
    isClosed = true;
    dialers.values().forEach(dialer -> dialer.close(why));
  }

  @Override
  public long waitingBytes() {
    return dialers.values().stream().mapToLong(Dialer::waitingBytes).sum();
  }
}
