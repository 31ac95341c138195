package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.pekko.Notes.Append;
import dev.converge.pekko.Notes.Appended;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.hosting.RoutedEntities;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.membership.Replicas;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.peer.PeerLink;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entities across two partitions that the test opens and closes. Key b is in 0, and a in 1. */
@Tag("integration")
class ClosedPartitionTest {
  private static final EntityType<Append, Appended, List<String>> NOTES =
      Notes.TYPE.withStates(new TypeReference<List<String>>() {});
  private static final PartitionLayout LAYOUT = new PartitionLayout(2, 1);

  @TempDir Path folder;
  private final FakePartitions partitions = new FakePartitions();
  private Entities entities;

  /** A partition that is a cluster of one node. */
  private record FakePartition(
      PartitionId id, TestCluster cluster, TestCluster.Node node, List<Runnable> closing)
      implements Partition {
    @Override
    public Entities entities() {
      return node.entities;
    }

    @Override
    public Replicas replicas() {
      throw new UnsupportedOperationException("a test node has no membership");
    }

    @Override
    public PeerLink link() {
      throw new UnsupportedOperationException("a test node has no link");
    }

    @Override
    public JournalDatabase database() {
      return node.database;
    }

    @Override
    public void onClose(Runnable action) {
      closing.add(action);
    }
  }

  private static final class FakePartitions implements Partitions {
    private final Map<Integer, FakePartition> serving = new ConcurrentHashMap<>();
    private final List<Consumer<Partition>> listeners = new CopyOnWriteArrayList<>();
    private final List<TestCluster> clusters = new CopyOnWriteArrayList<>();

    void start(int number, Path folder) {
      TestCluster cluster = new TestCluster(folder);
      clusters.add(cluster);
      TestCluster.Node node = cluster.start("p" + number, NOTES);
      FakePartition partition =
          new FakePartition(LAYOUT.id(number), cluster, node, new CopyOnWriteArrayList<>());
      listeners.forEach(listener -> listener.accept(partition));
      serving.put(number, partition);
    }

    /** Closes a partition but keeps its actor system, as a node does: subscribers run on it. */
    void close(int number) {
      FakePartition partition = Objects.requireNonNull(serving.remove(number));
      partition.closing().forEach(Runnable::run);
      join(partition.entities().stop());
      partition.database().close();
    }

    void settle(int number) {
      Objects.requireNonNull(serving.get(number)).cluster().settle();
    }

    @Override
    public PartitionLayout layout() {
      return LAYOUT;
    }

    @Override
    public Optional<Partition> find(int number) {
      return Optional.ofNullable(serving.get(number));
    }

    @Override
    public String closedBecause(int number) {
      return "the test closed it";
    }

    @Override
    public void onOpen(Consumer<Partition> listener) {
      listeners.add(listener);
      serving.values().forEach(listener);
    }
  }

  private static final class Subscriber implements Flow.Subscriber<EntityAnswer<List<String>>> {
    final List<List<String>> states = new CopyOnWriteArrayList<>();
    final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(EntityAnswer<List<String>> answer) {
      states.add(answer.state());
    }

    @Override
    public void onError(Throwable error) {
      ended.completeExceptionally(error);
    }

    @Override
    public void onComplete() {
      ended.complete(true);
    }
  }

  @BeforeEach
  void start() {
    partitions.start(0, folder);
    entities = across(RoutedEntities.REOPENING_LIMIT);
    partitions.start(1, folder);
    join(entities.get(NOTES, "a/1").run(new Append("one")));
    join(entities.get(NOTES, "b/1").run(new Append("one")));
  }

  @AfterEach
  void stop() {
    partitions.clusters.forEach(TestCluster::close);
  }

  /** Works like {@link Entities#across} without the merged feed, which needs membership. */
  private Entities across(Duration reopeningLimit) {
    FinalFeed feed = partitions.get(0).entities().feed();
    return new Entities(
        List.of(NOTES), types -> RoutedEntities.over(partitions, feed, reopeningLimit));
  }

  private static void assertThrows(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(PartitionUnavailableException.class)
        .hasMessageStartingWith("partition 1 is unavailable: the test closed it");
  }

  private static void assertFails(CompletionStage<?> stage) {
    assertThatThrownBy(() -> join(stage)).hasCauseInstanceOf(PartitionUnavailableException.class);
  }

  private static Subscriber subscribe(EntityRef<Append, Appended, List<String>> ref) {
    Subscriber subscriber = new Subscriber();
    ref.changes().subscribe(subscriber);
    return subscriber;
  }

  @Test
  void only_the_calls_that_need_a_closed_partition_fail_and_a_reference_outlasts_it() {
    EntityRef<Append, Appended, List<String>> ref = entities.get(NOTES, "a/1");
    assertThat(entities.ids(NOTES, "", "", 10)).containsExactly("a/1", "b/1");
    assertThat(entities.status().live()).isEqualTo(2);
    assertThat(entities.backlog().finished()).isEqualTo(2);
    partitions.get(1).entities().backlog().add(5);
    assertThat(entities.backlog().pending()).isEqualTo(5);
    partitions.close(1);
    assertThat(entities.backlog().pending()).isZero();
    assertThat(entities.backlog().finished()).isEqualTo(2);

    assertFails(ref.run(new Append("two")));
    assertFails(ref.get());
    assertFails(ref.history(0, 1));
    assertFails(ref.conflicts());
    assertFails(subscribe(ref).ended);
    assertFails(entities.erase(NOTES, "a/1", "test", RunOptions.DEFAULT));
    assertFails(entities.repair(NOTES, "a/1"));
    assertFails(entities.stateHash(NOTES, "a/1"));
    assertFails(entities.awaitSession(SessionToken.EMPTY, "", null));
    assertFails(entities.hooks().skip(new EntityKey("notes", "a/1")));
    assertThrows(() -> entities.ids(NOTES, "", "", 10));
    assertThrows(() -> entities.ids(NOTES, "b", "", 10));
    assertThrows(() -> entities.isErased(NOTES, "a/1"));
    assertThrows(() -> entities.conflicted());
    assertThrows(() -> entities.hooks().failures());
    assertThrows(() -> entities.finalTime());

    assertThat(join(entities.get(NOTES, "b/1").run(new Append("two"))).state()).hasSize(2);
    assertThat(entities.ids(NOTES, "b/", "", 10)).containsExactly("b/1");
    assertThat(entities.status().live()).isEqualTo(1);

    partitions.start(1, folder);
    assertThat(join(ref.run(new Append("two"))).state()).containsExactly("one", "two");
  }

  @Test
  void final_time_is_the_minimum_and_a_comparison_pass_covers_every_partition() {
    partitions.settle(0);
    HybridTimestamp behind = partitions.get(1).entities().finalTime();
    eventually(() -> assertThat(partitions.get(0).entities().finalTime()).isGreaterThan(behind));
    assertThat(entities.finalTime()).isEqualTo(behind);

    assertThat(join(entities.compareNext())).contains(NOTES.key("b/1"));
    assertThat(join(entities.compareNext())).contains(NOTES.key("a/1"));
    assertThat(join(entities.compareNext())).as("the end of a pass").isEmpty();

    partitions.close(1);
    assertThat(join(entities.compareNext())).contains(NOTES.key("b/1"));
    assertFails(entities.compareNext());
    assertThat(join(entities.compareNext())).contains(NOTES.key("b/1"));
  }

  @Test
  void a_subscription_fails_if_its_partition_stays_closed() {
    Entities impatient = across(Duration.ofMillis(1));
    Subscriber subscriber = subscribe(impatient.get(NOTES, "a/1"));
    eventually(() -> assertThat(subscriber.states).isNotEmpty());
    partitions.close(1);
    assertFails(subscriber.ended);
  }

  @Test
  void a_subscription_resumes_in_the_next_opening_and_completes_when_the_node_stops() {
    EntityRef<Append, Appended, List<String>> ref = entities.get(NOTES, "a/1");
    Subscriber subscriber = subscribe(ref);
    eventually(() -> assertThat(subscriber.states).isNotEmpty());
    partitions.close(1);
    partitions.start(1, folder);
    join(ref.run(new Append("two")));
    eventually(
        () -> assertThat(subscriber.states).containsExactly(List.of("one"), List.of("one", "two")));

    join(entities.stop());
    assertThat(join(subscriber.ended)).isTrue();
  }
}
