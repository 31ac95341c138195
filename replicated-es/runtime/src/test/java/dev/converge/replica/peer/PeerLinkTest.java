package dev.converge.replica.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.replication.PeerException;
import dev.converge.replica.threads.SerialExecutor;
import dev.converge.replica.wire.Forms;
import dev.converge.replica.wire.PeerEnvelope;
import dev.converge.replica.wire.PeerMessage;
import dev.converge.replica.wire.PeerMessageCodec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The shell with its threads, over a transport in memory. */
@Tag("integration")
class PeerLinkTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final ReplicaId A = new ReplicaId("a", 1);
  private static final LinkSettings.Timing QUICK =
      new LinkSettings.Timing(5, 100, 2_000, 20, 200, 100, 1_000, 50, 200, 1_000, 20, 50, 2_000);

  final Map<String, Consumer<byte[]>> receivers = new ConcurrentHashMap<>();
  private final Set<String> away = ConcurrentHashMap.newKeySet();
  private final ExecutorService wire = Executors.newSingleThreadExecutor();
  private final ExecutorService blocking = Executors.newFixedThreadPool(2);
  private final List<Node> nodes = new ArrayList<>();

  /** What {@code self} talks over. */
  PeerTransport transport(String self) {
    return new PeerTransport() {
      @Override
      public void send(String peer, byte[] frame) {
        wire.execute(() -> {
          Consumer<byte[]> receiver = receivers.get(peer);
          if (receiver != null && !isAway(peer) && !isAway(self)) {
            receiver.accept(frame);
          }
        });
      }

      @Override
      public void onReceive(Consumer<byte[]> receiver) {
        receivers.put(self, receiver);
      }

      @Override
      public void setPeer(String peer, String address) {}

      @Override
      public void removePeer(String peer) {}
    };
  }

  final boolean isAway(String node) {
    return away.contains(node);
  }

  private final class Node implements AutoCloseable {
    final FakeLog log;
    final FakeMembership membership;
    final SerialExecutor loop =
        SerialExecutor.withOwnThread("test-loop", new CompletableFuture<>());
    final PeerLink link;

    Node(FakeLog log, long clockOffset, String... peers) {
      this.log = log;
      this.membership = new FakeMembership(log);
      String self = log.self().name();
      link =
          new PeerLink(
              log,
              transport(self),
              Set.of(peers),
              membership,
              loop,
              blocking,
              LinkSettings.DEFAULT.with(QUICK),
              new SplittableRandom(log.self().hashCode()),
              () -> System.nanoTime() / 1_000_000,
              () -> System.currentTimeMillis() + clockOffset);
      nodes.add(this);
      link.start();
    }

    boolean isUp(String peer) {
      PeerStatus status = link.status().get(peer);
      return status != null && status.isUp();
    }

    PeerStatus status(String peer) {
      return Objects.requireNonNull(link.status().get(peer));
    }

    @Override
    public void close() {
      link.close();
      loop.close();
      assertThat(loop.awaitIdle(Duration.ofSeconds(20))).isTrue();
    }
  }

  private static FakeLog log(String name) {
    return new FakeLog(new ReplicaId(name, 1));
  }

  @AfterEach
  void stop() {
    nodes.forEach(Node::close);
    wire.shutdownNow();
    blocking.shutdownNow();
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }

  private void awaitEqual() {
    await()
        .atMost(LIMIT)
        .until(() -> nodes.stream().map(node -> node.log.held()).distinct().count() == 1);
  }

  @Test
  void writes_of_three_nodes_at_once_are_on_all_of_them() throws Exception {
    Node a = new Node(log("a"), 0, "b", "c");
    Node b = new Node(log("b"), 0, "a", "c");
    Node c = new Node(log("c"), 0, "a", "b");
    List<Thread> writers = new ArrayList<>();
    for (Node node : List.of(a, b, c)) {
      Thread writer =
          new Thread(() -> {
            for (int i = 0; i < 2_000; i++) {
              synchronized (node.log) {
                node.log.write("row " + i);
              }
            }
          });
      writer.start();
      writers.add(writer);
    }
    for (Thread writer : writers) {
      writer.join(20_000);
    }
    awaitEqual();
    assertThat(a.log.held().get(new ReplicaId("c", 1))).isEqualTo(2_000);
    for (Node node : nodes) {
      assertThat(node.link.reports()).isEmpty();
    }
    await().atMost(LIMIT).until(() -> a.status("b").acknowledged() == 2_000);
    await()
        .atMost(LIMIT)
        .until(() -> {
          a.log.write("one more");
          return a.status("b").roundTripMillis() >= 0;
        });
  }

  @Test
  void an_event_larger_than_many_frames_comes_through() {
    Node a = new Node(log("a"), 0, "b");
    new Node(log("b"), 0, "a");
    byte[] large = new byte[5_000_000];
    new Random(1).nextBytes(large);
    synchronized (a.log) {
      a.log.commit(List.of(a.log.nextOwn(large)));
    }
    a.log.write("small");
    awaitEqual();
  }

  @Test
  void aRowThatIsRecoveredDuringTheHandshakeIsNoFork() {
    Node a = meetWhileTheLastRowIsAdded((restored, peer) -> restored.copyFrom(peer, A, 3));

    assertThat(a.membership.met().get(0).sameUpTo()).isEqualTo(3);
    assertThat(a.link.reports()).isEmpty();
  }

  @Test
  void aDifferentRowThatIsWrittenDuringTheHandshakeIsAFork() {
    Node a = meetWhileTheLastRowIsAdded((restored, peer) -> restored.write("different"));

    assertThat(a.membership.met().get(0).sameUpTo()).isEqualTo(2);
    await().atMost(LIMIT).until(() -> !a.link.reports().isEmpty());
    assertThat(a.link.reports().get(0).kind()).isEqualTo(LinkReport.Kind.CONTRADICTION);
  }

  @Test
  void aForkedLogIsNotServedToAPeerThatHasTheOtherVersion() {
    FakeLog original = log("a");
    List.of("one", "two", "three").forEach(original::write);
    FakeLog peer = log("b");
    peer.copyFrom(original, A, 3);
    FakeLog restored = log("a");
    restored.copyFrom(original, A, 2);
    List.of("other three", "four").forEach(restored::write);
    FakeLog third = log("c");
    third.write("served after the rows of a");
    restored.copyFrom(third, third.self(), 1);
    Node a = new Node(restored, 0, "b");
    Node b = new Node(peer, 0, "a");
    await().atMost(LIMIT).until(() -> a.isUp("b") && b.isUp("a"));

    b.loop.execute(() -> b.link.fetch("a", restored.held()));

    await().atMost(LIMIT).until(() -> peer.held().get(third.self()) == 1);
    assertThat(peer.held().get(A)).isEqualTo(3);
  }

  /** Starts a node with two of its three rows, whose log grows while it reads the second. */
  private Node meetWhileTheLastRowIsAdded(BiConsumer<FakeLog, FakeLog> addRow) {
    FakeLog original = log("a");
    List.of("one", "two", "three").forEach(original::write);
    FakeLog peer = log("b");
    peer.copyFrom(original, A, 3);
    FakeLog restored = log("a");
    restored.copyFrom(original, A, 2);
    restored.duringNextRead(() -> addRow.accept(restored, peer));
    Node a = new Node(restored, 0, "b");
    new Node(peer, 0, "a");
    await().atMost(LIMIT).until(() -> !a.membership.met().isEmpty());
    return a;
  }

  @Test
  void a_peer_that_is_away_is_lost_and_met_again() {
    Node a = new Node(log("a"), 0, "b");
    Node b = new Node(log("b"), 0, "a");
    await().atMost(LIMIT).until(() -> a.isUp("b") && b.isUp("a"));
    away.add("b");
    await().atMost(LIMIT).until(() -> a.membership.lost.contains("b") && !a.isUp("b"));
    a.log.write("meanwhile");
    away.clear();
    awaitEqual();
    await().atMost(LIMIT).until(() -> a.membership.met().size() >= 2);
    assertThat(a.membership.met().get(0).greeting()).isEqualTo("from b~1");
  }

  @Test
  void lines_about_a_peer_name_the_session_that_its_own_first_line_names() {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.list = new CopyOnWriteArrayList<>();
    lines.start();
    Logger logger = (Logger) LoggerFactory.getLogger("dev.converge.replica.peer");
    logger.addAppender(lines);
    try {
      Node a = new Node(log("a"), 0, "b");
      new Node(log("b"), 0, "a");
      await().atMost(LIMIT).until(() -> a.isUp("b") && a.status("b").convergedMillis() > 0);
    } finally {
      logger.detachAppender(lines);
    }
    assertThat(sessions(lines, "b~1 is connecting to its peers"))
        .singleElement()
        .isEqualTo(sessions(lines, "completed the handshake with b as").get(0));
  }

  private static List<Object> sessions(ListAppender<ILoggingEvent> lines, String beginning) {
    return lines.list.stream()
        .filter(line -> line.getFormattedMessage().startsWith(beginning))
        .map(line -> line.getKeyValuePairs().get(0).value)
        .toList();
  }

  @Test
  void questions_are_answered_refused_or_time_out() {
    Node a = new Node(log("a"), 0, "b");
    Node b = new Node(log("b"), 0, "a");
    await().atMost(LIMIT).until(() -> a.isUp("b") && b.isUp("a"));
    b.link.onAsk(
        "echo",
        (from, body) ->
            CompletableFuture.completedFuture(
                (from + " " + new String(body, StandardCharsets.UTF_8))
                    .getBytes(StandardCharsets.UTF_8)));
    b.link.onAsk(
        "fails", (from, body) -> CompletableFuture.failedFuture(new PeerException("not today")));
    b.link.onAsk("silent", (from, body) -> new CompletableFuture<>());
    byte[] body = "hello".getBytes(StandardCharsets.UTF_8);
    assertThat(get(a.link.ask("b", "echo", body, LIMIT)))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo("a~1 hello");
    byte[] large = new byte[3_000_000];
    assertThat(get(a.link.ask("b", "echo", large, LIMIT))).hasSize(3_000_000 + 4);
    assertThatThrownBy(() -> get(a.link.ask("b", "fails", body, LIMIT)))
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(PeerException.class)
        .hasMessageContaining("b: not today");
    assertThatThrownBy(() -> get(a.link.ask("b", "what", body, LIMIT)))
        .hasMessageContaining("no handler for requests on topic 'what'");
    assertThatThrownBy(() -> get(a.link.ask("x", "echo", body, LIMIT)))
        .hasMessageContaining("peer 'x' not found");
    assertThatThrownBy(() -> get(a.link.ask("b", "silent", body, Duration.ofMillis(50))))
        .hasCauseInstanceOf(TimeoutException.class)
        .hasMessageContaining("no response from b to a request for silent");
    CompletionStage<byte[]> waiting = a.link.ask("b", "silent", body, LIMIT);
    away.add("b");
    assertThatThrownBy(() -> get(waiting)).hasMessageContaining("b is unreachable");
    assertThatThrownBy(() -> get(a.link.ask("b", "echo", body, LIMIT)))
        .hasMessageContaining("b is unreachable")
        .cause()
        .matches(it -> ((PeerException) it).isInterrupted());
  }

  @Test
  void a_clock_that_is_off_is_seen_on_both_sides() {
    Node a = new Node(log("a"), 0, "b");
    Node b = new Node(log("b"), 600_000, "a");
    await().atMost(LIMIT).until(() -> a.isUp("b") && b.isUp("a"));
    await().atMost(LIMIT).until(() -> a.link.clockSkew("b").orElse(0) > 590_000);
    await().atMost(LIMIT).until(() -> b.link.clockSkew("a").orElse(0) < -590_000);
    assertThat(a.status("b").clockIsOff()).isTrue();
    assertThat(a.link.clockSkew("nobody")).isEmpty();
  }

  @Test
  void peers_can_be_added_and_removed_and_strangers_are_not_listened_to() {
    Node a = new Node(log("a"), 0);
    Node b = new Node(log("b"), 0, "a");
    b.log.write("one");
    await().atMost(LIMIT).until(() -> receivers.containsKey("b"));
    assertThat(a.link.peers()).isEmpty();
    a.loop.execute(() -> a.link.addPeer("b", "somewhere:1"));
    awaitEqual();
    assertThatThrownBy(() -> a.link.addPeer("a", "somewhere:1"))
        .isInstanceOf(IllegalArgumentException.class);
    a.loop.execute(() -> a.link.removePeer("b"));
    await().atMost(LIMIT).until(() -> a.membership.lost.contains("b"));
    b.log.write("two");
    await().atMost(LIMIT).until(() -> !b.isUp("a"));
    assertThat(a.log.held().get(new ReplicaId("b", 1))).isEqualTo(1);
  }

  @Test
  void messages_about_the_set_of_replicas_come_with_who_sent_them() {
    Node a = new Node(log("a"), 0, "b");
    Node b = new Node(log("b"), 0, "a");
    await().atMost(LIMIT).until(() -> a.isUp("b") && b.isUp("a"));
    a.loop.execute(() -> a.link.send("b", "news".getBytes(StandardCharsets.UTF_8)));
    await().atMost(LIMIT).until(() -> b.membership.came.contains("a~1: news"));
    CompletableFuture<Object> who = new CompletableFuture<>();
    a.loop.execute(
        () -> who.complete(List.of(a.link.replicaOf("b").orElseThrow(), a.link.isReachable("b"))));
    assertThat(get(who)).isEqualTo(List.of(new ReplicaId("b", 1), true));
  }

  @Test
  void a_peer_of_another_version_and_nonsense_are_reported_once_and_nothing_else_happens() {
    Node a = new Node(log("a"), 0, "b");
    Node b = new Node(log("b"), 0, "a");
    await().atMost(LIMIT).until(() -> a.isUp("b") && b.isUp("a"));
    Consumer<byte[]> receiver = Objects.requireNonNull(receivers.get("a"));
    // Versions 7 to 9, sender b~1, a session, and then what nobody knows.
    byte[] foreign = {0, 7, 9, 1, 'b', 1, 0, 0, 0, 0, 0, 0, 0, 1, 55, 55};
    for (int i = 0; i < 5; i++) {
      receiver.accept(foreign);
      receiver.accept(new byte[] {0, 1, 1, 1, 'b', 1, 99});
      receiver.accept(new byte[] {7});
    }
    await().atMost(LIMIT).until(() -> !a.link.reports().isEmpty());
    b.log.write("still here");
    awaitEqual();
    assertThat(a.link.reports())
        .singleElement()
        .satisfies(report -> {
          assertThat(report.kind()).isEqualTo(LinkReport.Kind.INCOMPATIBLE);
          assertThat(report.detail())
              .contains(
                  "b supports peer protocol versions 7 to 9", "this node 6 to 6", "Stop this node");
        });
  }

  /** Delivers a message of b~1 to node a. */
  private void receiveFromB(Forms forms) {
    byte[] message =
        PeerMessageCodec.encode(
            new PeerEnvelope(
                new ReplicaId("b", 1), 1, forms, new PeerMessage.MembershipData(new byte[0])));
    byte[] frame = new byte[1 + message.length];
    System.arraycopy(message, 0, frame, 1, message.length);
    Objects.requireNonNull(receivers.get("a")).accept(frame);
  }

  @Test
  void a_node_that_does_not_read_what_is_written_is_refused_until_it_does() {
    Node a = new Node(log("a"), 0, "b");
    await()
        .atMost(LIMIT)
        .until(() -> {
          receiveFromB(new Forms(2, 5));
          return !a.link.reports().isEmpty();
        });
    assertThat(a.link.reports().get(0).detail())
        .contains(
            "b supports peer protocol versions 2 to 5",
            "this node 6 to 6",
            "until the older node is upgraded",
            "Stop b");
    assertThat(a.isUp("b")).isFalse();

    Node b = new Node(log("b"), 0, "a");
    b.log.write("after the upgrade");
    awaitEqual();
    assertThat(a.membership.heard).containsEntry(b.log.self(), Forms.OWN);
  }

  @Test
  void a_node_that_states_an_old_format_only_until_it_has_heard_this_one_is_not_reported() {
    Node a = new Node(log("a"), 0, "b");
    receiveFromB(new Forms(2, 2));
    await().atMost(LIMIT).until(() -> a.membership.heard.containsValue(new Forms(2, 2)));

    new Node(log("b"), 0, "a").log.write("accepted");
    awaitEqual();
    assertThat(a.link.reports()).isEmpty();
  }

  @Test
  void a_log_that_was_there_before_the_link_is_sent_from_the_database() {
    FakeLog full = log("a");
    for (int i = 0; i < 20_000; i++) {
      full.write("old " + i);
    }
    new Node(full, 0, "b");
    Node b = new Node(log("b"), 0, "a");
    awaitEqual();
    ReplicaLog there = b.log;
    assertThat(there.held()).isEqualTo(VersionVector.of(Map.of(new ReplicaId("a", 1), 20_000L)));
    assertThat(full.reads()).isLessThan(20_000 / 1_000);
  }
}
