package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.fold.EventContext;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entities that each have a small share of memory take events while a node is cut off. */
class ManyEntitiesOutageTest {
  private static final int BATCH = 50;
  private static final int EVENTS = 1_800;

  record Added() {}

  private final AtomicInteger applied = new AtomicInteger();

  private final class Tally extends ReplicatedEntity<String, Added, Integer> {
    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public Effect<Added> onCommand(Integer state, String command) {
      return Effect.persist(new Added());
    }

    @Override
    public Integer onEvent(Integer state, Added event, EventContext context) {
      applied.incrementAndGet();
      return state + 1;
    }
  }

  @Test
  void aKilledSurvivorFoldsFewEventsOfASmallState(@TempDir Path folder) {
    EntityType<String, Added, Integer> type =
        EntityType.<String, Added, Integer>of("tally", Added.class, id -> new Tally())
            .withStates(Integer.class);
    try (TestCluster cluster = new TestCluster(folder, "converge.memory.budget = 256 KiB")) {
      TestCluster.Node survivor = cluster.start("n1", type);
      cluster.start("n2", type);
      for (int written = 0; written < EVENTS; written += BATCH) {
        IntStream.range(0, BATCH)
            .mapToObj(i -> survivor.get(type, "t").run("add"))
            .toList()
            .forEach(TestCluster::join);
      }
      survivor.close();
      TestCluster.Node restarted = cluster.start("n1", type);
      applied.set(0);
      assertThat(join(restarted.get(type, "t").get()).state()).isEqualTo(EVENTS);
      assertThat(applied.get()).isLessThan(EVENTS / 4);
    }
  }

  @Test
  void aSurvivorThatHadNoRequestsForAnEntityFoldsFewOfItsEvents(@TempDir Path folder) {
    EntityType<String, Added, Integer> type =
        EntityType.<String, Added, Integer>of("tally", Added.class, id -> new Tally())
            .withStates(Integer.class);
    try (TestCluster cluster = new TestCluster(folder, "converge.memory.budget = 256 KiB")) {
      TestCluster.Node writer = cluster.start("n1", type);
      TestCluster.Node standby = cluster.start("n2", type);
      cluster.start("n3", type);
      for (int written = 0; written < EVENTS; written += BATCH) {
        IntStream.range(0, BATCH)
            .mapToObj(i -> writer.get(type, "t").run("add"))
            .toList()
            .forEach(TestCluster::join);
        cluster.ship(writer, standby);
      }
      TestCluster.eventually(() -> assertThat(applied.get()).isGreaterThanOrEqualTo(2 * EVENTS));
      standby.close();
      TestCluster.Node restarted = cluster.start("n2", type);
      applied.set(0);
      assertThat(join(restarted.get(type, "t").get()).state()).isEqualTo(EVENTS);
      assertThat(applied.get()).isLessThan(EVENTS / 4);
    }
  }
}
