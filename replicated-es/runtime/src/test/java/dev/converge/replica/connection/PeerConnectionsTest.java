package dev.converge.replica.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.peer.PeerTransport;
import dev.converge.replica.replication.PeerRequests;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real sockets on loopback. */
@Tag("integration")
class PeerConnectionsTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private final ActorSystem system =
      ActorSystem.create(
          "sockets",
          ConfigFactory.parseString(
                  "pekko { loglevel = ERROR, log-dead-letters = off,"
                      + " coordinated-shutdown.run-by-jvm-shutdown-hook = off }")
              .withFallback(ConfigFactory.load()));
  private final List<Node> nodes = new ArrayList<>();

  private final class Node {
    final PeerConnections connections;
    final PeerTransport transport;
    final List<byte[]> received = new CopyOnWriteArrayList<>();
    final List<String> newWays = new CopyOnWriteArrayList<>();

    Node(String name, Secret secret, int port) {
      this(
          PeerConnections.start(
              system, name, ConnectionSettings.at("127.0.0.1", secret).withBindPort(port)));
    }

    Node(String name, PartitionLayout layout) {
      this(
          PeerConnections.create(
              system, name, ConnectionSettings.at("127.0.0.1", Secret.NONE), layout));
      connections.listen();
    }

    Node(PeerConnections started) {
      connections = started;
      transport = connections.channel(1);
      transport.onReceive(received::add);
      transport.onNewWay(newWays::add);
      nodes.add(this);
    }
  }

  @AfterEach
  void stop() throws Exception {
    nodes.forEach(node -> node.connections.close());
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  @Test
  void messages_arrive_while_a_peer_is_connected_and_are_dropped_before() {
    Node a = new Node("a", Secret.NONE, 0);
    Node b = new Node("b", Secret.NONE, 0);
    a.transport.send("b", new byte[1]);
    a.connections.call("b", b.connections.address());
    await().atMost(LIMIT).until(() -> a.newWays.contains("b"));
    byte[] large = new byte[1_000_000];
    new Random(1).nextBytes(large);
    a.transport.send("b", large);
    a.transport.send("b", new byte[] {7});
    await().atMost(LIMIT).until(() -> b.received.size() == 2);
    assertThat(b.received).containsExactlyInAnyOrder(large, new byte[] {7});
    assertThat(a.connections.waitingBytes()).isZero();

    a.transport.removePeer("b");
    await().atMost(LIMIT).until(() -> a.newWays.size() == 2);
    assertThat(a.transport.isUp("b")).isFalse();
  }

  @Test
  void a_peer_whose_name_leads_to_its_old_address_is_called_where_it_has_called_from() {
    Node a = new Node("a", Secret.NONE, 0);
    for (String host : List.of("127.0.0.2", "127.0.0.3")) {
      assumeTrue(canBind(host), "this system has only one loopback address");
      Node b = movedNode("b", host);
      a.connections.expect("b", b.connections.address());
      b.connections.expect("a", a.connections.address());

      await()
          .atMost(LIMIT)
          .until(() -> {
            a.transport.send("b", new byte[1]);
            return !b.received.isEmpty();
          });
      b.connections.close();
      b.transport.removePeer("a");
      a.connections.disconnect("b", "it restarts");
    }
  }

  @Test
  void peers_whose_names_are_both_stale_connect_at_the_hosts_that_a_third_node_knows() {
    assumeTrue(canBind("127.0.0.2"), "this system has only one loopback address");
    Node a = new Node("a", Secret.NONE, 0);
    Node b = movedNode("b", "127.0.0.2");
    Node c = movedNode("c", "127.0.0.3");
    for (Node one : nodes) {
      Map.of("a", a, "b", b, "c", c)
          .forEach((name, other) -> {
            if (!other.equals(one)) {
              one.connections.expect(name, other.connections.address());
            }
          });
    }
    await().atMost(LIMIT).until(() -> a.connections.isUp("b") && a.connections.isUp("c"));
    assertThat(b.connections.isUp("c")).isFalse();
    assertThat(b.connections.hosts()).as("a has no host name").isEmpty();
    assertThat(a.connections.hosts())
        .containsOnly(
            "b localhost:" + port(b) + " 127.0.0.2", "c localhost:" + port(c) + " 127.0.0.3");

    List.of("", "c", "c localhost:1 nowhere").forEach(b.connections::seenAt);
    DirectRequests requests = new DirectRequests();
    List<AddressExchange> exchanges =
        List.of(requests.exchangeOf(a, "b", "c"), requests.exchangeOf(b, "a", "c"));

    try {
      await().atMost(LIMIT).until(() -> b.connections.isUp("c") && c.connections.isUp("b"));
    } finally {
      exchanges.forEach(AddressExchange::close);
    }
    // A fixture of the wire format; do not change it.
    assertThat(
            requests
                .ask("a", "connection-addresses", new byte[0], LIMIT)
                .toCompletableFuture()
                .join())
        .asString(StandardCharsets.UTF_8)
        .contains("\nc localhost:" + port(c), "\n@ c localhost:" + port(c) + " 127.0.0.3");
  }

  /** Requests that all go to the node whose exchange has started first. */
  private static final class DirectRequests implements PeerRequests {
    private final List<Function<byte[], CompletionStage<byte[]>>> handlers =
        new CopyOnWriteArrayList<>();

    AddressExchange exchangeOf(Node node, String... peers) {
      return AddressExchange.start(
          this, () -> Set.of(peers), node.connections, new CompletableFuture<>());
    }

    @Override
    public Set<String> peers() {
      return Set.of("a");
    }

    @Override
    public CompletionStage<byte[]> ask(String peer, String topic, byte[] request, Duration limit) {
      return handlers.get(0).apply(request);
    }

    @Override
    public void handle(String topic, Function<byte[], CompletionStage<byte[]>> handler) {
      handlers.add(handler);
    }
  }

  /** Starts a node whose host name leads to another address. */
  private Node movedNode(String name, String host) {
    ConnectionSettings moved =
        new ConnectionSettings(
            Secret.NONE, "localhost", 0, host, 0, host, Duration.ofSeconds(2), Optional.empty());
    return new Node(PeerConnections.start(system, name, moved));
  }

  private static boolean canBind(String host) {
    try {
      new ServerSocket(0, 1, InetAddress.getByName(host)).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void more_than_the_socket_can_take_arrives_in_order() {
    Node a = new Node("a", Secret.NONE, 0);
    Node b = new Node("b", Secret.NONE, 0);
    a.connections.call("b", "localhost:" + port(b));
    await().atMost(LIMIT).until(() -> a.connections.isUp("b"));
    List<byte[]> sent = new ArrayList<>();
    for (int i = 0; i < 250; i++) {
      sent.add(new byte[60_000]);
      new Random(i).nextBytes(sent.get(i));
    }
    sent.forEach(message -> a.transport.send("b", message));
    await().atMost(LIMIT).until(() -> b.received.size() == sent.size());
    assertThat(Arrays.deepEquals(b.received.toArray(), sent.toArray())).isTrue();
  }

  @Test
  void a_closed_port_is_reported_as_such_and_can_be_opened_again_at_once() {
    Node a = new Node("a", Secret.NONE, 0);
    Node b = new Node("b", Secret.NONE, 0);
    int port = port(b);
    b.connections.close();
    for (int i = 0; i < 10; i++) {
      new Node("b", Secret.NONE, port).connections.close();
    }
    a.connections.call("b", "127.0.0.1:" + port);
    await().atMost(LIMIT).until(() -> a.connections.trouble("b").contains("Connection refused"));
    assertThat(port(new Node("b", Secret.NONE, port))).isEqualTo(port);
    await().atMost(LIMIT).until(() -> a.connections.isUp("b"));
  }

  @Test
  void the_standard_address_is_tried_with_both_secrets_if_the_announced_one_fails() {
    Node a = new Node("a", new Secret("new").withPrevious(new Secret("old")), 0);
    Node b = new Node("b", new Secret("old"), 0);
    Node other = new Node("other", new Secret("old"), 0);
    a.connections.call("b", other.connections.address());
    a.connections.expect("b", b.connections.address());
    await().atMost(LIMIT).until(() -> a.connections.isUp("b"));
    assertThat(a.connections.addresses()).containsEntry("b", b.connections.address());
  }

  /** A misconfigured actor system may try Pekko remoting on this port. */
  @Test
  void a_connection_of_pekko_remoting_is_closed_and_peers_are_still_accepted() throws IOException {
    Node b = new Node("b", Secret.NONE, 0);
    try (Socket artery = new Socket(InetAddress.getLoopbackAddress(), port(b))) {
      artery.setSoTimeout((int) LIMIT.toMillis());
      artery.getOutputStream().write(new byte[] {'A', 'K', 'K', 'A', 1});
      byte[] answer = artery.getInputStream().readAllBytes();
      assertThat(new String(answer, StandardCharsets.UTF_8)).contains("invalid frame");
    }
    Node a = new Node("a", Secret.NONE, 0);
    a.connections.call("b", b.connections.address());
    await().atMost(LIMIT).until(() -> a.connections.isUp("b"));
    assertThat(b.received).isEmpty();
  }

  /** As the parts of a node that start after it has begun to listen. */
  @Test
  void who_asks_late_for_new_ways_hears_of_those_that_stand() {
    Node a = new Node("a", Secret.NONE, 0);
    Node b = new Node("b", Secret.NONE, 0);
    a.connections.call("b", b.connections.address());
    await().atMost(LIMIT).until(() -> a.connections.isUp("b"));
    List<String> late = new CopyOnWriteArrayList<>();
    a.transport.onNewWay(late::add);
    assertThat(late).containsExactly("b");
  }

  @Test
  void a_peer_is_called_back_where_it_says_once_it_is_one() {
    Node a = new Node("a", Secret.NONE, 0);
    Node b = new Node("b", Secret.NONE, 0);
    a.connections.call("b", b.connections.address());
    await().atMost(LIMIT).until(() -> a.connections.isUp("b"));
    assertThat(b.connections.isUp("a")).as("nobody has said that it is a peer").isFalse();
    b.transport.setPeer("a", "no address");
    await().atMost(LIMIT).until(() -> b.connections.isUp("a"));
    assertThat(b.connections.addresses())
        .containsOnly(entry("a", a.connections.address()), entry("b", b.connections.address()));
  }

  @Test
  void who_has_another_secret_is_not_connected() {
    Node a = new Node("a", new Secret("one"), 0);
    Node b = new Node("b", new Secret("another"), 0);
    Node c = new Node("c", new Secret("one"), 0);
    a.connections.call("b", b.connections.address());
    a.connections.call("c", c.connections.address());
    await().atMost(LIMIT).until(() -> a.connections.isUp("c"));
    await().atMost(LIMIT).until(() -> a.connections.refusesSecret("b"));
    assertThat(a.connections.isUp("b")).isFalse();
  }

  @Test
  void a_node_in_rotation_connects_both_ways_with_the_old_and_the_new_secret() {
    Node rotating = new Node("r", new Secret("new").withPrevious(new Secret("old")), 0);
    for (String secret : List.of("old", "new")) {
      Node other = new Node(secret, new Secret(secret), 0);
      other.connections.expect("r", rotating.connections.address());
      rotating.connections.call(secret, other.connections.address());
      await()
          .atMost(LIMIT)
          .until(() -> rotating.connections.isUp(secret) && other.connections.isUp("r"));
      assertThat(rotating.connections.refusesSecret(secret)).isFalse();
    }
  }

  @Test
  void a_node_of_the_same_name_that_takes_over_a_peers_port_is_not_connected() throws IOException {
    Node b = new Node("b", Secret.NONE, 0);
    Node otherCluster = new Node("b", Secret.NONE, 0);
    try (ServerSocket between = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      Proxy proxy = new Proxy(between, port(b));
      Node a = new Node("a", Secret.NONE, 0);
      a.connections.call("b", "127.0.0.1:" + between.getLocalPort());
      await().atMost(LIMIT).until(() -> a.connections.isUp("b"));

      proxy.port = port(otherCluster);
      b.connections.cutWhere(peer -> true);
      await().atMost(LIMIT).until(() -> a.connections.trouble("b").contains("another process"));
      assertThat(a.connections.isUp("b")).isFalse();

      Node restarted = new Node("b", Secret.NONE, 0);
      a.connections.call("b", restarted.connections.address());
      await().atMost(LIMIT).until(() -> a.connections.isUp("b"));
    }
  }

  @Test
  void partitions_share_a_connection_and_one_that_closes_or_leaves_does_not_affect_another() {
    PartitionLayout layout = new PartitionLayout(2, 1);
    Node a = new Node("a", layout);
    Node b = new Node("b", layout);
    PartitionTransport a0 = a.connections.channel(layout.id(0), 0);
    PartitionTransport a1 = a.connections.channel(layout.id(1), 0);
    List<String> events = new CopyOnWriteArrayList<>();
    List<String> received = new CopyOnWriteArrayList<>();
    PartitionTransport b0 = b.connections.channel(layout.id(0), 0);
    b0.onReceive(frame -> received.add("0:" + frame[0]));
    b.connections.channel(layout.id(1), 0).onReceive(frame -> received.add("1:" + frame[0]));
    a1.onNewWay(events::add);
    a0.setPeer("b.0", b.connections.address());
    await().atMost(LIMIT).until(() -> a.newWays.contains("b") && events.contains("b.1"));
    a0.send("b.0", new byte[] {1});
    await().atMost(LIMIT).until(() -> received.contains("0:1"));

    b0.close();
    a0.send("b.0", new byte[] {2});
    a1.send("b.1", new byte[] {3});
    await().atMost(LIMIT).until(() -> received.contains("1:3"));
    b.connections.channel(layout.id(0), 0).onReceive(frame -> received.add("again:" + frame[0]));
    b0.close();
    a0.send("b.0", new byte[] {4});
    await().atMost(LIMIT).until(() -> received.contains("again:4"));

    a0.removePeer("b.0");
    a1.send("b.1", new byte[] {5});
    await().atMost(LIMIT).until(() -> received.contains("1:5"));
    assertThat(received).containsExactly("0:1", "1:3", "again:4", "1:5");
    assertThat(b.received).isEmpty();

    a1.removePeer("b.1");
    assertThat(a1.isUp("b.1")).isFalse();
  }

  @Test
  void the_only_partition_uses_the_given_channel_and_node_names() {
    Node a = new Node("a", Secret.NONE, 0);
    Node b = new Node("b", Secret.NONE, 0);
    PartitionTransport whole = a.connections.channel(PartitionLayout.SINGLE.id(0), 1);
    whole.setPeer("b", b.connections.address());
    await().atMost(LIMIT).until(() -> whole.isUp("b"));
    whole.send("b", new byte[] {7});
    await().atMost(LIMIT).until(() -> b.received.size() == 1);

    List<String> events = new CopyOnWriteArrayList<>();
    whole.onNewWay(events::add);
    whole.close();
    List<String> later = new CopyOnWriteArrayList<>();
    a.connections.onNewWay(later::add);
    events.clear();
    later.clear();
    a.connections.disconnect("b", "a test");
    await().atMost(LIMIT).until(() -> later.size() >= 2);
    assertThat(events).as("its listener was released").isEmpty();
  }

  @Test
  void both_ends_report_another_layout_until_they_connect() {
    PartitionLayout four = new PartitionLayout(4, 1);
    Node a = new Node("a", four);
    Node b = new Node("b", Secret.NONE, 0);
    a.connections.call("b", b.connections.address());
    await().atMost(LIMIT).until(() -> !a.connections.layoutMismatches().isEmpty());
    await().atMost(LIMIT).until(() -> !b.connections.layoutMismatches().isEmpty());
    assertThat(a.connections.layoutMismatches())
        .containsExactly(new LayoutMismatch("a", four, "b", PartitionLayout.SINGLE));
    assertThat(b.connections.layoutMismatches())
        .containsExactly(new LayoutMismatch("b", PartitionLayout.SINGLE, "a", four));
    assertThat(a.connections.isUp("b")).isFalse();

    a.connections.call("b", new Node("b", four).connections.address());
    await().atMost(LIMIT).until(() -> a.connections.isUp("b"));
    await().atMost(LIMIT).until(() -> a.connections.layoutMismatches().isEmpty());
  }

  private static int port(Node node) {
    return Integer.parseInt(node.connections.address().replaceFirst(".*:", ""));
  }

  /** Bytes that are taken and never answered, as behind a cable that is out. */
  @Test
  void a_peer_that_becomes_silent_is_given_up_and_called_again() throws IOException {
    Node b = new Node("b", Secret.NONE, 0);
    try (ServerSocket between = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      Proxy proxy = new Proxy(between, port(b));
      Node a = new Node("a", Secret.NONE, 0);
      a.connections.call("b", "127.0.0.1:" + between.getLocalPort());
      await().atMost(LIMIT).until(() -> a.connections.isUp("b"));
      proxy.isSilent = true;
      await().atMost(LIMIT).until(() -> !a.connections.isUp("b"));
      proxy.isSilent = false;
      await().atMost(LIMIT).until(() -> a.connections.isUp("b"));
      a.transport.send("b", new byte[] {1});
      await().atMost(LIMIT).until(() -> b.received.size() == 1);
    }
  }

  private static final class Proxy {
    volatile boolean isSilent;
    volatile int port;

    Proxy(ServerSocket server, int target) {
      port = target;
      daemon(() -> {
        while (true) {
          Socket here = server.accept();
          Socket there = new Socket(InetAddress.getLoopbackAddress(), port);
          daemon(() -> copy(here, there));
          daemon(() -> copy(there, here));
        }
      });
    }

    private void copy(Socket from, Socket to) throws IOException {
      try (from;
          to) {
        InputStream in = from.getInputStream();
        OutputStream out = to.getOutputStream();
        byte[] bytes = new byte[8192];
        for (int n = in.read(bytes); n >= 0; n = in.read(bytes)) {
          if (!isSilent) {
            out.write(bytes, 0, n);
          }
        }
      }
    }

    private interface Task {
      void run() throws IOException;
    }

    private static void daemon(Task task) {
      Thread thread =
          new Thread(() -> {
            try {
              task.run();
            } catch (IOException e) {
              // One end is closed, and so is the other.
            }
          });
      thread.setDaemon(true);
      thread.start();
    }
  }
}
