package dev.converge.replica.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The routing between regions, over real sockets on loopback. */
@Tag("integration")
class WorkerConnectionsTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final PartitionLayout LAYOUT = new PartitionLayout(4, 1);
  private static final PartitionId PARTITION = LAYOUT.id(2);
  private static final ConnectionSettings SETTINGS =
      ConnectionSettings.at("127.0.0.1", new Secret("shared"));

  private final MemoryRegion eu = new MemoryRegion("eu");
  private final MemoryRegion us = new MemoryRegion("us");
  private final List<Node> nodes = new ArrayList<>();
  private final AtomicInteger sent = new AtomicInteger();

  /** A process, with its own actor system so that stopping it closes its sockets. */
  private final class Node {
    final ActorSystem system =
        ActorSystem.create(
            "sockets",
            ConfigFactory.parseString(
                    "pekko { loglevel = ERROR, log-dead-letters = off,"
                        + " coordinated-shutdown.run-by-jvm-shutdown-hook = off }")
                .withFallback(ConfigFactory.load()));
    final PeerConnections connections;
    final Optional<MemoryRegion.Worker> worker;

    Node(String name) {
      worker = Optional.empty();
      connections = PeerConnections.create(system, name, SETTINGS, LAYOUT);
      start();
    }

    Node(MemoryRegion region, ConnectionSettings settings, Map<String, List<String>> contacts) {
      worker = Optional.of(region.join());
      connections = PeerConnections.ofWorker(system, worker.get(), settings, LAYOUT, contacts);
      start();
      contacts.forEach((peer, addresses) -> connections.expect(peer, addresses.get(0)));
    }

    Node(MemoryRegion region) {
      this(region, SETTINGS, Map.of());
    }

    private void start() {
      connections.listen();
      nodes.add(this);
    }

    void expect(String peer, Node at) {
      connections.expect(peer, at.connections.address());
    }

    void stop() {
      connections.close();
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  /** One opening of the partition. */
  private final class Replica {
    final String name;
    final PartitionTransport transport;
    final List<String> received = new CopyOnWriteArrayList<>();
    final List<String> newRoutes = new CopyOnWriteArrayList<>();

    Replica(String node, Node host, int channel) {
      name = PARTITION.replicaName(node);
      transport = host.connections.channel(PARTITION, channel);
      transport.onReceive(frame -> received.add(new String(frame, UTF_8)));
      transport.onNewWay(newRoutes::add);
    }

    /** Sends until a frame arrives, and none that was sent earlier counts. */
    void reach(Replica other) {
      String text = "frame " + sent.incrementAndGet();
      await()
          .atMost(LIMIT)
          .pollInterval(Duration.ofMillis(20))
          .until(() -> {
            transport.send(other.name, text.getBytes(UTF_8));
            return other.received.contains(text);
          });
    }
  }

  private Replica open(MemoryRegion region, Node host, int channel) {
    region.hosts.put(PARTITION.number(), host.worker.orElseThrow());
    return new Replica(region.name, host, channel);
  }

  private void awaitDirect(Replica a, Replica b) {
    await()
        .atMost(LIMIT)
        .until(() -> {
          int before = eu.calls.get() + us.calls.get();
          for (int i = 0; i < 5; i++) {
            a.reach(b);
            b.reach(a);
          }
          return eu.calls.get() + us.calls.get() == before;
        });
  }

  @AfterEach
  void stop() {
    nodes.forEach(Node::stop);
  }

  @Test
  void hosts_that_are_not_contacts_find_each_other_and_follow_a_move() {
    Node eu1 = new Node(eu);
    Node eu2 = new Node(eu);
    Node us1 = new Node(us);
    Node us2 = new Node(us);
    List.of(eu1, eu2).forEach(it -> it.expect("us", us1));
    List.of(us1, us2).forEach(it -> it.expect("eu", eu1));
    Replica here = open(eu, eu2, 0);
    Replica there = open(us, us2, 0);
    awaitDirect(here, there);

    there.transport.close();
    Replica moved = open(us, us1, 0);
    int forwarded = us.calls.get();
    here.reach(moved);
    assertThat(us.calls).as("the old host forwards").hasValueGreaterThan(forwarded);
    here.newRoutes.clear();
    moved.reach(here);
    await().atMost(LIMIT).until(() -> here.newRoutes.contains("us.2"));
    awaitDirect(here, moved);
  }

  @Test
  void workers_that_only_their_contacts_can_reach_are_served_by_forwarding() {
    // Both hosts announce an address at which a node of another name refuses them.
    int elsewhere = Sockets.check(new Node("other").connections.address()).getPort();
    ConnectionSettings hidden =
        new ConnectionSettings(
            SETTINGS.secret(),
            SETTINGS.host(),
            elsewhere,
            SETTINGS.bindHost(),
            SETTINGS.bindPort(),
            "",
            SETTINGS.silence(),
            Optional.empty());
    Node eu1 = new Node(eu);
    Node us1 = new Node(us);
    Node eu2 = new Node(eu, hidden, Map.of("us", List.of(us1.connections.address())));
    Node us2 = new Node(us, hidden, Map.of("eu", List.of(eu1.connections.address())));
    Replica here = open(eu, eu2, 1);
    Replica there = open(us, us2, 1);
    Replica otherChannel = open(us, us2, 0);
    for (int i = 0; i < 3; i++) {
      here.reach(there);
      there.reach(here);
    }
    assertThat(us.calls).hasValueGreaterThanOrEqualTo(3);
    assertThat(otherChannel.received).isEmpty();
  }

  @Test
  void any_of_several_contacts_is_enough() {
    Node wrong = new Node("other");
    Node us1 = new Node(us);
    List<String> contacts = List.of(wrong.connections.address(), us1.connections.address());
    open(eu, new Node(eu, SETTINGS, Map.of("us", contacts)), 0).reach(open(us, us1, 0));
  }

  @Test
  void a_plain_node_follows_a_region_whose_contact_has_died() {
    Node plain = new Node("plain");
    Node us2 = new Node(us);
    Replica here = new Replica("plain", plain, 0);
    Replica there = open(us, us2, 0);
    us2.expect("plain", plain);
    there.reach(here);

    // The node calls back the worker that has connected last.
    Node us1 = new Node(us);
    us1.expect("plain", plain);
    await().atMost(LIMIT).until(() -> us1.connections.isUp("plain"));
    plain.expect("us", us1);
    here.reach(there);
    assertThat(us.calls).hasPositiveValue();

    us1.stop();
    here.reach(there);
    there.reach(here);
  }
}
