package dev.converge.replica;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.Notes;
import dev.converge.replica.lifecycle.Housekeeping;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.lifecycle.Replication;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.peer.PeerStatus;
import dev.converge.replica.peer.PeerTransport;
import dev.converge.replica.requests.LinkRequests;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole replica stacks on one set of threads and limits, in one actor system. */
@Tag("integration")
class SharedResourcesTest {
  private static final PartitionLayout LAYOUT = new PartitionLayout(4, 1);
  private static final int MAX_LIVE = 20;
  private static final Entities.Settings SETTINGS =
      new Entities.Settings(
          Duration.ofMinutes(5), Duration.ofSeconds(20), MAX_LIVE, 10, Duration.ZERO);
  private static final AtomicLong INCARNATIONS = new AtomicLong(1_000);
  private static final ActorSystem<Void> SYSTEM =
      ActorSystem.create(
          Behaviors.empty(),
          "shared",
          ConfigFactory.parseString(
                  "pekko { loglevel = WARNING,"
                      + " coordinated-shutdown.run-by-jvm-shutdown-hook = off }")
              .withFallback(ConfigFactory.load()));

  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();
  private SharedResources shared = new SharedResources(LAYOUT, MemoryBudget.ofHeap(), ended);
  private final Map<String, Consumer<byte[]>> receivers = new ConcurrentHashMap<>();
  private final List<Replica> open = new ArrayList<>();

  private final class Replica {
    final ReplicaHome home;
    final Replication replication;
    final Entities entities;
    final Housekeeping housekeeping;

    Replica(Path folder, String node, int number, String... peers) {
      PartitionId id = LAYOUT.id(number);
      String name = id.replicaName(node);
      home =
          ReplicaHome.open(
              folder.resolve(name), name, false, INCARNATIONS::incrementAndGet, shared.journals());
      NodeClock clock = new NodeClock(System::currentTimeMillis);
      replication =
          new Replication(
              home, transport(name), Set.of(peers), clock, Replication.Settings.DEFAULT, shared);
      NodeParts parts =
          NodeParts.on(
              home.database(), replication.replicas(), new LinkRequests(replication.link()), clock);
      entities =
          Entities.ofPartition(
              SYSTEM, home.database(), parts, List.of(Notes.TYPE), SETTINGS, id, shared);
      replication.start(entities.side());
      housekeeping =
          Housekeeping.start(
              replication,
              entities,
              Duration.ofDays(1),
              Optional.empty(),
              Set.of(),
              (key, position) -> true,
              shared);
      open.add(this);
    }

    List<String> append(String id, String text) {
      eventually(() -> assertThat(replication.replicas().refusesWrites()).isNull());
      return join(entities.get(Notes.TYPE, id).run(new Notes.Append(text))).state();
    }

    /** Uses each entity often enough that only a limit evicts it. */
    void load(int count) {
      append("first", "text");
      for (int i = 0; i < count; i++) {
        for (int use = 0; use < 3; use++) {
          join(entities.get(Notes.TYPE, "note-" + i).run(new Notes.Append("text " + use)));
        }
      }
    }

    HybridTimestamp finalTime() {
      return replication.replicas().frontier().finalTime();
    }

    void close() {
      open.remove(this);
      housekeeping.close();
      join(entities.stop());
      replication.close();
      home.close();
    }
  }

  private PeerTransport transport(String self) {
    return new PeerTransport() {
      @Override
      public void send(String peer, byte[] frame) {
        receivers.getOrDefault(peer, dropped -> {}).accept(frame);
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

  @AfterEach
  void closeAll() {
    List.copyOf(open).forEach(Replica::close);
    shared.close();
    assertThat(ended).isNotDone();
    // The next test has resources of its own, which use the same actor names.
    eventually(() -> assertThat(SYSTEM.printTree()).doesNotContain("entities-"));
  }

  @AfterAll
  static void terminate() {
    SYSTEM.terminate();
    join(SYSTEM.getWhenTerminated());
  }

  @Test
  void a_partition_closes_and_reopens_alone_and_leaves_no_timer_or_actor(@TempDir Path folder) {
    Replica staying = new Replica(folder, "n", 0);
    Replica closing = new Replica(folder, "n", 1);
    closing.append("x", "one");
    assertThat(SYSTEM.printTree()).contains("entities-1-");

    closing.close();
    assertThatThrownBy(() -> join(closing.entities.get(Notes.TYPE, "x").get()))
        .hasCauseInstanceOf(EntityUnavailableException.class);
    assertThatThrownBy(() -> join(closing.replication.replicas().status()))
        .hasCauseInstanceOf(MembershipException.class);
    assertThat(staying.append("y", "other")).containsExactly("other");

    Replica reopened = new Replica(folder, "n", 1);
    assertThat(reopened.append("x", "two")).containsExactly("one", "two");

    reopened.close();
    staying.close();
    assertThat(shared.entities().timers()).isZero();
    eventually(() -> assertThat(shared.scheduled()).isZero());
    eventually(() -> assertThat(SYSTEM.printTree()).doesNotContain("entities-"));
  }

  @Test
  void a_busy_partition_uses_the_whole_limit_until_another_needs_its_half(@TempDir Path folder) {
    Replica first = new Replica(folder, "n", 0);
    Replica second = new Replica(folder, "n", 1);

    first.load(MAX_LIVE + 5);
    eventually(() -> assertThat(first.entities.status().live()).isEqualTo(MAX_LIVE));

    second.load(MAX_LIVE);
    eventually(() -> assertThat(first.entities.status().live()).isEqualTo(MAX_LIVE / 2));
    eventually(() -> assertThat(second.entities.status().live()).isEqualTo(MAX_LIVE / 2));

    first.close();
    second.load(MAX_LIVE + 5);
    eventually(() -> assertThat(second.entities.status().live()).isEqualTo(MAX_LIVE));
  }

  @Test
  void idle_entities_make_room_for_other_data_and_return_when_it_is_gone(@TempDir Path folder) {
    shared.close();
    shared = new SharedResources(LAYOUT, new MemoryBudget(1 << 20), ended);
    Replica replica = new Replica(folder, "n", 0);
    replica.load(MAX_LIVE);
    eventually(() -> assertThat(replica.entities.status().live()).isEqualTo(MAX_LIVE));

    shared.entities().displace(1 << 20);
    eventually(() -> assertThat(replica.entities.status().live()).isPositive().isLessThan(12));

    shared.entities().displace(0);
    replica.load(MAX_LIVE);
    eventually(() -> assertThat(replica.entities.status().live()).isEqualTo(MAX_LIVE));
  }

  @Test
  void one_request_makes_the_present_final_on_all_replicas_of_an_idle_partition(
      @TempDir Path folder) {
    List<Replica> all =
        List.of(
            new Replica(folder, "a", 2, "b.2", "c.2"),
            new Replica(folder, "b", 2, "a.2", "c.2"),
            new Replica(folder, "c", 2, "a.2", "b.2"));
    eventually(
        () -> assertThat(all).allMatch(one -> one.finalTime().compareTo(HybridTimestamp.ZERO) > 0));
    Replication asking = all.get(0).replication;
    eventually(() -> assertThat(asking.link().status().values()).allMatch(PeerStatus::isUp));
    HybridTimestamp now = asking.clock().now();

    asking.replicas().requestFinality();
    eventually(() -> assertThat(all).allMatch(one -> one.finalTime().compareTo(now) >= 0));
  }
}
