package dev.converge.node.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.Folded;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.TestRegion;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys without a migration that compacted entities need, where there are several partitions. */
@Tag("integration")
class MissingMigrationTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int EVENTS = 150;
  private static final EntityType<Paid, Paid, Balance> OLD =
      EntityType.of("ledger", Ledger::new).withStates().withDeleteEventsOnSnapshot();
  private static final EntityType<Paid, Paid, Balance> UNMIGRATED = OLD.revision(2);

  @TempDir private Path directory;
  private final AtomicLong ahead = new AtomicLong();

  record Paid(long cents) {}

  record Balance(long cents) {}

  private static final class Ledger extends ReplicatedEntity<Paid, Paid, Balance> {
    @Override
    public Balance emptyState() {
      return new Balance(0);
    }

    @Override
    public Effect<Paid> onCommand(Balance state, Paid paid) {
      return Effect.persist(Collections.nCopies(EVENTS, paid));
    }

    @Override
    public Balance onEvent(Balance state, Paid paid, EventContext context) {
      return new Balance(state.cents() + paid.cents());
    }
  }

  private NodeBuilder with(NodeBuilder builder, EntityType<?, ?, ?> type) {
    return builder.serve(type).clock(() -> System.currentTimeMillis() + ahead.get());
  }

  /** Advances the clock at each attempt, which makes housekeeping run. */
  private void after(Duration step, ThrowingRunnable assertion) {
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptions()
        .untilAsserted(() -> {
          ahead.addAndGet(step.toMillis());
          assertion.run();
        });
  }

  /** Writes events and waits until they are final, so that a stopping node writes a snapshot. */
  private void pay(ConvergeNode node, String id) {
    node.entities().get(OLD, id).run(new Paid(1)).toCompletableFuture().join();
    after(
        Duration.ZERO,
        () -> {
          var last = node.entities().get(OLD, id).history(EVENTS - 1, 1);
          assertThat(last.toCompletableFuture().join().events()).allMatch(Folded::isFinal);
          node.entities().stateHash(OLD, id).toCompletableFuture().join();
          assertThat(node.entities().status().notSettled()).isZero();
        });
  }

  private void awaitCompacted(URI http, String id) {
    URI export = http.resolve("/v1/entities/ledger/" + id + "/export");
    after(
        Duration.ofDays(10),
        () -> {
          try (InputStream body = export.toURL().openStream()) {
            assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8).lines().count())
                .isLessThan(EVENTS);
          }
        });
  }

  private static void assertIntact(ConvergeNode node, String id) {
    assertThat(node.entities().get(OLD, id).get().toCompletableFuture().join().state())
        .isEqualTo(new Balance(EVENTS));
  }

  private ConvergeNode startNode(NodeGroup group, EntityType<?, ?, ?> type)
      throws StartupException {
    NodeConfig config = group.config(0).dataDir(directory).drainTime(Duration.ZERO).build();
    return with(ConvergeNode.builder(config), type)
        .settings(ConfigFactory.parseString("converge.partitions.count = 2"))
        .start();
  }

  @Test
  void aNodeRefusesToStartIfOneOfItsPartitionsNeedsTheMigration() throws Exception {
    NodeGroup group = new NodeGroup(1);
    try (ConvergeNode node = startNode(group, OLD)) {
      pay(node, "a");
    }
    try (ConvergeNode node = startNode(group, OLD)) {
      awaitCompacted(URI.create("http://" + group.peers().get(0).http()), "a");
      assertIntact(node, "a");
    }

    assertThatThrownBy(() -> startNode(group, UNMIGRATED).stop())
        .isInstanceOf(StartupException.class)
        .hasMessageContainingAll("ledger/a", "migrateState(1,");

    try (ConvergeNode node = startNode(group, OLD)) {
      assertIntact(node, "a");
    }
  }

  @Test
  void aWorkerEndsAndLeavesItsPartitionsToTheWorkersWithTheOldCode() throws Exception {
    try (TestRegion region = new TestRegion(directory, "eu", 2)) {
      List<String> ids = List.of(region.idIn(0, "a"), region.idIn(1, "a"));
      region.building(it -> with(it, OLD)).start(1);
      ids.forEach(id -> pay(region.node(1), id));
      region.stop(1);
      region.start(1);
      ids.forEach(id -> awaitCompacted(region.http(1), id));

      region.building(it -> with(it, UNMIGRATED));
      // It gets its first partition either while it starts or soon afterwards.
      assertThatThrownBy(() ->
              region
                  .launch(2)
                  .terminated()
                  .toCompletableFuture()
                  .get(LIMIT.toSeconds(), TimeUnit.SECONDS))
          .hasMessageContaining("migrateState(1,");

      await().atMost(LIMIT).until(() -> region.node(1).hostedPartitions().size() == 2);
      ids.forEach(id -> assertIntact(region.node(1), id));

      region.stop(1);
      assertThatThrownBy(() -> region.launch(3))
          .as("a worker that founds the region")
          .isInstanceOf(StartupException.class)
          .hasMessageContaining("migrateState(1,");
    }
  }
}
