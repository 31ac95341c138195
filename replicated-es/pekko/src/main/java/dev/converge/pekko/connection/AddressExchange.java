package dev.converge.pekko.connection;

import dev.converge.pekko.peer.PeerLink;
import dev.converge.pekko.peer.PeerStatus;
import dev.converge.pekko.threads.Worker;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out where peers take connections that no configuration names here: asks those that are
 * connected, and answers them the same. A peer that is met by remoting alone is asked there, too. A
 * node of the first release knows no answer, and stays on that way.
 */
public final class AddressExchange implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AddressExchange.class);
  private static final String TOPIC = "connection-addresses";
  private static final Duration PAUSE = Duration.ofMillis(500);

  /**
   * The number of pauses before others are asked for an unconnected peer's address; usually it has
   * connected by then.
   */
  private static final int SOON = 2;

  /**
   * The number of pauses before the peer itself is asked over remoting, after which the cycle
   * restarts.
   */
  private static final int PATIENCE = 10;

  /** The number of pauses before a warning is logged. */
  private static final int WARN_AFTER = 25;

  private final PeerLink link;
  private final PeerConnections connections;
  private final Worker timer;

  /** The number of pauses for which each peer has been unconnected. */
  private final Map<String, Integer> missing = new ConcurrentHashMap<>();

  private AddressExchange(
      PeerLink link, PeerConnections connections, CompletableFuture<Throwable> ended) {
    this.link = link;
    this.connections = connections;
    this.timer = new Worker("converge-addresses", 1, ended);
  }

  /**
   * Begins.
   *
   * @param ended gets the error that ends the thread
   */
  public static AddressExchange start(
      PeerLink link, PeerConnections connections, CompletableFuture<Throwable> ended) {
    AddressExchange exchange = new AddressExchange(link, connections, ended);
    link.onAsk(TOPIC, (from, question) -> CompletableFuture.completedFuture(exchange.answer()));
    exchange.timer.repeat(Duration.ZERO, PAUSE, exchange::look);
    return exchange;
  }

  private void look() {
    Set<String> toAsk = new HashSet<>();
    Map<String, PeerStatus> peers = link.status();
    missing.keySet().retainAll(peers.keySet());
    peers.forEach(
        (name, status) -> {
          if (connections.isUp(name)) {
            missing.remove(name);
            return;
          }
          int pauses = missing.merge(name, 1, Integer::sum);
          if (pauses % PATIENCE == SOON) {
            peers.keySet().stream().filter(connections::isUp).forEach(toAsk::add);
          } else if (pauses % PATIENCE == 0 && status.isUp()) {
            toAsk.add(name);
          }
          warn(status, pauses);
        });
    toAsk.forEach(this::ask);
  }

  private void warn(PeerStatus status, int pauses) {
    if (pauses == WARN_AFTER && status.isUp()) {
      LOG.warn(
          "{} is reachable but does not accept peer connections: {}. Messages to it"
              + " use Pekko remoting",
          status.name(),
          connections.trouble(status.name()));
    }
  }

  private byte[] answer() {
    return connections.addresses().entrySet().stream()
        .map(known -> known.getKey() + " " + known.getValue())
        .collect(Collectors.joining("\n"))
        .getBytes(StandardCharsets.UTF_8);
  }

  private void ask(String peer) {
    link.ask(peer, TOPIC, new byte[0], PAUSE.multipliedBy(PATIENCE))
        .thenAccept(
            answer -> new String(answer, StandardCharsets.UTF_8).lines().forEach(this::take))
        .whenComplete(
            (called, error) -> {
              if (error != null) {
                LOG.debug(
                    "cannot get peer connection addresses from {}: {}", peer, error.toString());
              }
            });
  }

  /** Takes a name and an address, of which only peers matter that are missing. */
  private void take(String line) {
    String[] words = line.split(" ", 2);
    if (missing.containsKey(words[0]) && words.length == 2) {
      connections.call(words[0], words[1]);
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
