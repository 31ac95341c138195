package dev.converge.replica.connection;

import dev.converge.replica.logging.Loggers;
import dev.converge.replica.replication.PeerRequests;
import dev.converge.replica.threads.ThreadScheduler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Finds the addresses of peers that have moved: asks the connected peers for them, and answers such
 * requests.
 */
public final class AddressExchange implements AutoCloseable {
  private static final Logger LOG = Loggers.of(AddressExchange.class);
  private static final String TOPIC = "connection-addresses";

  /** Begins a line of {@link PeerConnections#hosts}. */
  private static final String HOST = "@ ";

  private static final Duration PAUSE = Duration.ofMillis(500);

  /**
   * The number of pauses before others are asked for an unconnected peer's address; usually it has
   * connected by then.
   */
  private static final int SOON = 2;

  /** The number of pauses after which the request is repeated. */
  private static final int PATIENCE = 10;

  private final PeerRequests requests;
  private final Supplier<Set<String>> known;
  private final PeerConnections connections;
  private final ThreadScheduler timer;

  /** The number of pauses for which each peer has been unconnected. */
  private final Map<String, Integer> missing = new ConcurrentHashMap<>();

  private AddressExchange(
      PeerRequests requests,
      Supplier<Set<String>> known,
      PeerConnections connections,
      CompletableFuture<Throwable> ended) {
    this.requests = requests;
    this.known = known;
    this.connections = connections;
    this.timer = new ThreadScheduler("converge-addresses", 1, ended);
  }

  /**
   * Begins.
   *
   * @param requests addressed by node name
   * @param known the names of all peer nodes, connected or not
   * @param ended gets the error that ends the thread
   */
  public static AddressExchange start(
      PeerRequests requests,
      Supplier<Set<String>> known,
      PeerConnections connections,
      CompletableFuture<Throwable> ended) {
    AddressExchange exchange = new AddressExchange(requests, known, connections, ended);
    requests.handle(TOPIC, _ -> CompletableFuture.completedFuture(exchange.answer()));
    exchange.timer.repeat(Duration.ZERO, PAUSE, exchange::look);
    return exchange;
  }

  private void look() {
    Set<String> peers = known.get();
    missing.keySet().retainAll(peers);
    boolean isDue = false;
    for (String name : peers) {
      if (connections.isUp(name)) {
        missing.remove(name);
      } else if (missing.merge(name, 1, Integer::sum) % PATIENCE == SOON) {
        isDue = true;
      }
    }
    if (isDue) {
      peers.stream().filter(connections::isUp).forEach(this::ask);
    }
  }

  private byte[] answer() {
    return Stream.concat(
            connections.addresses().entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue()),
            connections.hosts().stream().map(HOST::concat))
        .collect(Collectors.joining("\n"))
        .getBytes(StandardCharsets.UTF_8);
  }

  private void ask(String peer) {
    requests
        .ask(peer, TOPIC, new byte[0], PAUSE.multipliedBy(PATIENCE))
        .thenAccept(
            answer -> new String(answer, StandardCharsets.UTF_8).lines().forEach(this::take))
        .whenComplete((_, error) -> {
          if (error != null) {
            LOG.debug("cannot get peer connection addresses from {}: {}", peer, error.toString());
          }
        });
  }

  /** Takes a name and an address, of which only peers matter that are missing. */
  private void take(String line) {
    String[] words = line.split(" ", 2);
    if (line.startsWith(HOST)) {
      connections.seenAt(words[1]);
    } else if (missing.containsKey(words[0]) && words.length == 2) {
      connections.call(words[0], words[1]);
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
