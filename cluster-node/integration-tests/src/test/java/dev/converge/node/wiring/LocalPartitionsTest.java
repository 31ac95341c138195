package dev.converge.node.wiring;

import static dev.converge.node.CountingNode.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.CountingNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.Reboot;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.replica.Partition;
import dev.converge.replica.membership.loss.BootId;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose partitions fail and restart one by one. */
@Tag("integration")
class LocalPartitionsTest {
  private final NodeGroup group = new NodeGroup(4);
  private final List<CountingNode> nodes = new ArrayList<>();

  @TempDir Path folder;

  @AfterEach
  void stop() {
    nodes.forEach(CountingNode::close);
  }

  private NodeConfig config(int number, int clusterSize) {
    return group
        .config(number - 1)
        .dataDir(folder.resolve("node-" + number))
        .peers(
            group.peers().stream()
                .limit(clusterSize)
                .map(peer -> new Peer(peer.name(), peer.remote()))
                .toList())
        .build();
  }

  private CountingNode start(NodeConfig config, int partitions) throws StartupException {
    CountingNode node = CountingNode.start(config, partitions);
    synchronized (nodes) {
      nodes.add(node);
    }
    return node;
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  @Test
  void aSinglePartitionKeepsItsFilesAndReplicaName() throws Exception {
    NodeConfig config = config(1, 1);
    CountingNode node = start(config, 1);
    node.increment(0);

    assertThat(node.node().entities().self().name()).isEqualTo("node-1");
    assertThat(node.get("/health/ready").body()).doesNotContainIgnoringCase("partition");
    node.close();
    assertThat(names(config.dataDir()))
        .contains("journal.db", "store.db")
        .noneMatch(name -> name.startsWith("partitions"));
    assertThatThrownBy(() -> start(config, 4))
        .isInstanceOf(StartupException.class)
        .hasMessageContainingAll("count is 4", "written with 1");
  }

  @Test
  void aPartitionThatCannotOpenGives503WhileTheOthersServe() throws Exception {
    NodeConfig config = config(1, 1);
    CountingNode first = start(config, 4);
    IntStream.range(0, 4).forEach(first::increment);
    assertThat(first.partitions().get(3).database().self().name()).isEqualTo("node-1.3");
    first.close();
    Path missing = config.dataDir().resolve("partitions/0");
    Path damaged = config.dataDir().resolve("partitions/2/journal.db");
    Files.move(missing, folder.resolve("0"));
    Files.move(damaged, folder.resolve("2"));
    Files.writeString(damaged, "not a database".repeat(100));

    CountingNode node = start(config, 4);

    for (int closed : List.of(0, 2)) {
      HttpResponse<String> refused = node.get("/v1/entities/counter/" + node.idIn(closed));
      assertThat(refused.statusCode()).isEqualTo(503);
      assertThat(refused.body()).contains("partition " + closed).doesNotContain(folder.toString());
    }
    assertThat(node.get("/v1/entities/counter").statusCode()).isEqualTo(503);
    node.increment(1);
    assertThat(node.value(1)).isEqualTo(2);
    assertThat(node.get("/v1/entities/counter/" + node.idIn(3)).statusCode()).isEqualTo(200);
    await().atMost(LIMIT).until(node.node()::isReady);
    assertThat(node.get("/health/ready").body()).contains("\"unavailablePartitions\":[0,2]");
    assertThat(node.partitions().detail(0)).contains(missing + " is missing");

    Files.move(folder.resolve("0"), missing);
    Files.move(folder.resolve("2"), damaged, StandardCopyOption.ATOMIC_MOVE);
    await().atMost(LIMIT).until(() -> node.get("/v1/entities/counter").statusCode() == 200);
    assertThat(List.of(node.value(0), node.value(2))).containsOnly(1);
    assertThat(node.get("/v1/entities/counter").body()).contains(node.idIn(0), node.idIn(2));

    node.close();
    Files.move(config.dataDir().resolve("partitions"), folder.resolve("all"));
    assertThatThrownBy(() -> start(config, 4))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining(missing + " is missing");
  }

  @Test
  void aFailingListenerClosesOnlyItsPartitionAndIsReleasedBeforeTheNextOpening() throws Exception {
    CountingNode node = start(config(1, 1), 2);
    Partition other = node.partitions().get(1);
    AtomicInteger attempts = new AtomicInteger();
    List<String> calls = new CopyOnWriteArrayList<>();

    node.partitions()
        .onOpen(partition -> {
          if (partition.id().number() == 0) {
            calls.add("open");
            partition.onClose(() -> calls.add("close"));
            if (attempts.incrementAndGet() < 3) {
              throw new IllegalStateException("planted");
            }
          }
        });

    node.increment(0);
    assertThat(calls).containsExactly("open", "close", "open", "close", "open");
    assertThat(node.partitions().get(1)).isSameAs(other);
    node.close();
    other.onClose(() -> calls.add("late"));
    assertThat(calls).endsWith("open", "close", "late");
  }

  /** Stores the strings that it receives, and reports each one that is stored or recovered. */
  static final class Notes extends AbstractPersistentActor {
    private final List<String> seen;

    Notes(List<String> seen) {
      this.seen = seen;
    }

    @Override
    public String persistenceId() {
      return "notes";
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder().match(String.class, seen::add).matchAny(other -> {}).build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().match(String.class, note -> persist(note, seen::add)).build();
    }
  }

  private static ActorRef notes(CountingNode node, List<String> seen) {
    return ((ExtendedActorSystem) node.node().system().classicSystem())
        .systemActorOf(Props.create(Notes.class, () -> new Notes(seen)), "notes");
  }

  @Test
  void persistentActorsDependOnNoPartition() throws Exception {
    List<String> stored = new CopyOnWriteArrayList<>();
    CountingNode node = start(config(1, 1), 2);
    ActorRef notes = notes(node, stored);
    notes.tell("a", ActorRef.noSender());
    await().atMost(LIMIT).until(() -> stored.size() == 1);
    node.partitions().restart(0).toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    notes.tell("b", ActorRef.noSender());
    await().atMost(LIMIT).until(() -> stored.size() == 2);
    node.close();

    List<String> recovered = new CopyOnWriteArrayList<>();
    notes(start(config(1, 1), 2), recovered);
    await().atMost(LIMIT).until(() -> recovered.equals(List.of("a", "b")));
  }

  private CompletableFuture<CountingNode> startMember(int number) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return start(config(number, 3), 4);
          } catch (StartupException e) {
            throw new IllegalStateException(e);
          }
        },
        task -> new Thread(task).start());
  }

  private static void awaitValue(List<CountingNode> cluster, int partition, int expected) {
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> cluster.stream().allMatch(node -> node.value(partition) == expected));
  }

  @Test
  void threeNodesConvergeRestartOnePartitionAndRefuseAnotherLayout() throws Exception {
    List<CompletableFuture<CountingNode>> starting =
        IntStream.rangeClosed(1, 3).mapToObj(this::startMember).toList();
    List<CountingNode> cluster = starting.stream().map(CompletableFuture::join).toList();
    CountingNode one = cluster.get(0);
    cluster.forEach(node -> IntStream.range(0, 4).forEach(node::increment));

    one.node().faults().cut(Set.of("node-2", "node-3"));
    IntStream.range(0, 4).forEach(partition -> one.increment(partition));
    IntStream.range(0, 4).forEach(partition -> cluster.get(1).increment(partition));
    assertThat(one.value(0)).isLessThan(5);
    one.node().faults().heal();
    IntStream.range(0, 4).forEach(partition -> awaitValue(cluster, partition, 5));

    Partition untouched = one.partitions().get(0);
    ReplicaId former = one.partitions().get(2).database().self();
    one.partitions().get(2).replicas().restored().toCompletableFuture().join();
    await()
        .atMost(LIMIT)
        .until(() ->
            one.partitions()
                .find(2)
                .filter(partition -> !partition.database().self().equals(former))
                .isPresent());
    one.increment(2);
    awaitValue(cluster, 2, 6);
    assertThat(one.partitions().get(0)).isSameAs(untouched);
    assertThat(one.node().over().toCompletableFuture()).isNotDone();
    assertThat(new StoreMembers(one.partitions()::open).names())
        .containsExactlyInAnyOrder("node-1", "node-2", "node-3");

    assertThatThrownBy(() -> start(config(4, 4), 2))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("converge.partitions");
    assertThat(cluster).allMatch(node -> node.node().isReady());
  }

  private static List<ReplicaId> replicas(CountingNode node) {
    return node.partitions().open().stream().map(open -> open.database().self()).toList();
  }

  @Test
  void afterAMachineCrashEveryPartitionContinuesAsASuccessorWhileAMemberIsDown() throws Exception {
    assumeTrue(BootId.read() != null, "this system has no boot id");
    List<CompletableFuture<CountingNode>> starting =
        IntStream.rangeClosed(1, 3).mapToObj(this::startMember).toList();
    List<CountingNode> cluster = starting.stream().map(CompletableFuture::join).toList();
    cluster.forEach(node -> IntStream.range(0, 4).forEach(node::increment));
    IntStream.range(0, 4).forEach(partition -> awaitValue(cluster, partition, 3));
    List<ReplicaId> former = replicas(cluster.get(1));
    cluster.get(2).close();
    cluster.get(1).close();
    for (int partition = 0; partition < 4; partition++) {
      Reboot.imitate(config(2, 3).dataDir().resolve("partitions/" + partition));
    }

    CountingNode rebooted = start(config(2, 3), 4);

    await()
        .atMost(LIMIT)
        .untilAsserted(
            () -> assertThat(replicas(rebooted)).hasSize(4).doesNotContainAnyElementsOf(former));
    IntStream.range(0, 4).forEach(rebooted::increment);
    assertThat(rebooted.node().over().toCompletableFuture()).isNotDone();
    assertThat(rebooted.node().unavailablePartitions()).isEmpty();
    List<CountingNode> healed = List.of(cluster.get(0), rebooted, start(config(3, 3), 4));
    IntStream.range(0, 4).forEach(partition -> awaitValue(healed, partition, 4));
  }
}
