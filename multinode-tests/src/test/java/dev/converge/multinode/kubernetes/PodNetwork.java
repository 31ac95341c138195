package dev.converge.multinode.kubernetes;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.converge.node.cli.local.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The pods' addresses, and a name server in the form of the JDK's hosts file. */
final class PodNetwork implements Closeable {
  static final String DOMAIN = ".converge-nodes.converge.svc.cluster.local";

  private final Path hosts;
  private final String subnet = "127.77." + new Random().nextInt(256) + ".";
  private final int firstPort = FreePorts.row(3, new Random());
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Map<String, String> records = new TreeMap<>();
  private final Map<String, List<Closeable>> silenced = new HashMap<>();
  private int used;

  PodNetwork(Path hosts) throws IOException {
    this.hosts = Files.createFile(hosts);
    try {
      new ServerSocket(0, 1, InetAddress.getByName(subnet + 1)).close();
    } catch (IOException e) {
      abort("this system has only one loopback address");
    }
  }

  Path hostsFile() {
    return hosts;
  }

  int httpPort() {
    return firstPort;
  }

  int linkPort() {
    return firstPort + 1;
  }

  int actorsPort() {
    return firstPort + 2;
  }

  List<String> addresses() {
    return IntStream.rangeClosed(1, 20).mapToObj(i -> subnet + i).toList();
  }

  synchronized String newAddress() {
    return addresses().get(used++);
  }

  /** Lets a pod's name lead to an address. Until then, it keeps the old one, or has none. */
  synchronized void publish(String pod, String address, Duration delay) throws IOException {
    if (delay.isZero()) {
      records.put(pod, address + " " + pod + DOMAIN);
      Files.move(Files.write(hosts.resolveSibling("next"), records.values()), hosts, ATOMIC_MOVE);
    } else {
      timer.schedule(
          () -> {
            publish(pod, address, Duration.ZERO);
            return null;
          },
          delay.toMillis(),
          TimeUnit.MILLISECONDS);
    }
  }

  /** Drops connection attempts, as at a deleted pod's address: the port's backlog is full. */
  synchronized void silence(String address) throws IOException {
    InetSocketAddress port = new InetSocketAddress(address, linkPort());
    List<Closeable> sockets = new ArrayList<>();
    sockets.add(new ServerSocket(port.getPort(), 1, port.getAddress()));
    silenced.put(address, sockets);
    for (int i = 0; i < 2; i++) {
      SocketChannel waiting = SocketChannel.open();
      sockets.add(waiting);
      waiting.configureBlocking(false);
      waiting.connect(port);
    }
  }

  /** Makes an address usable again. */
  synchronized void free(String address) throws IOException {
    for (Closeable socket : silenced.getOrDefault(address, List.of())) {
      socket.close();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    timer.shutdownNow();
    for (String address : silenced.keySet()) {
      free(address);
    }
  }
}
