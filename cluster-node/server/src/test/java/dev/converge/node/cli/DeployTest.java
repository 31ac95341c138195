package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.Folded;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A rolling deploy of a fixed handler on two real nodes, as an operator sees it. */
@Tag("integration")
class DeployTest {
  record Paid(long cents) {}

  record Balance(long cents) {}

  private static final class Ledger extends ReplicatedEntity<Paid, Paid, Balance> {
    private final int factor;

    Ledger(int factor) {
      this.factor = factor;
    }

    @Override
    public Balance emptyState() {
      return new Balance(0);
    }

    @Override
    public Effect<Paid> onCommand(Balance state, Paid paid) {
      return Effect.persist(Collections.nCopies(150, paid));
    }

    @Override
    public Balance onEvent(Balance state, Paid paid, EventContext context) {
      return new Balance(state.cents() + factor * paid.cents());
    }
  }

  @TempDir Path folder;
  private final List<Peer> peers = new NodeGroup(2).peers();
  private final AtomicLong ahead = new AtomicLong();
  private final List<ConvergeNode> started = new ArrayList<>();

  private static EntityType<Paid, Paid, Balance> ledger(String name, int factor) {
    return EntityType.of(name, () -> new Ledger(factor)).withStates().withDeleteEventsOnSnapshot();
  }

  private Peer peer(int n) {
    return peers.get(n - 1);
  }

  private ConvergeNode start(int n, EntityType<?, ?, ?> type, EntityType<?, ?, ?> other)
      throws StartupException {
    Peer self = peer(n);
    NodeConfig config =
        Loopback.config(self, folder.resolve(self.name()))
            .peers(peers)
            .drainTime(Duration.ZERO)
            .build();
    ConvergeNode node =
        ConvergeNode.builder(config)
            .serve(type)
            .serve(other)
            .clock(() -> System.currentTimeMillis() + ahead.get())
            .start();
    started.add(node);
    return node;
  }

  @AfterEach
  void stop() {
    started.parallelStream().forEach(ConvergeNode::stop);
  }

  private String run(String... args) {
    StringWriter out = new StringWriter();
    CommandLine line =
        Main.commandLine(
            Main.class,
            _ -> {
              throw new AssertionError("no node is started");
            });
    line.setOut(new PrintWriter(out, true));
    Stream<String> urls = Stream.of(1, 2).map(n -> "--url=http://" + peer(n).http());
    int code = line.execute(Stream.concat(Stream.of(args), urls).toArray(String[]::new));
    return out + "exit " + code;
  }

  /** Moves both clocks on at each attempt, which makes housekeeping run. */
  private void after(Duration step, ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptions()
        .untilAsserted(() -> {
          ahead.addAndGet(step.toMillis());
          assertion.run();
        });
  }

  private static long cents(ConvergeNode node, EntityType<Paid, Paid, Balance> type) {
    return join(node.entities().get(type, "a").get()).state().cents();
  }

  /** Counts the lines of an entity's export at node 1, which has one for each stored event. */
  private long exportedLines(String type) throws Exception {
    URI export = URI.create("http://" + peer(1).http() + "/v1/entities/" + type + "/a/export");
    try (InputStream body = export.toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8).lines().count();
    }
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @Test
  void aTypeIsNotCompactedDuringADeployAndItsStatesAgreeAfterIt() throws Exception {
    var faulty = ledger("ledger", 2);
    var fixed = ledger("ledger", 1).revision(2).migrateState(1, json -> json);
    var unchanged = ledger("unchanged", 1);
    ConvergeNode first = start(1, faulty, unchanged);
    ConvergeNode second = start(2, faulty, unchanged);
    for (var type : List.of(faulty, unchanged)) {
      RunOptions once = RunOptions.DEFAULT.withRequest(new OriginId("once"));
      after(Duration.ZERO, () -> join(first.entities().get(type, "a").run(new Paid(1), once)));
      after(Duration.ZERO, () -> assertThat(cents(second, type)).isPositive());
    }
    // A stopping node writes checkpoints of the events that have left memory.
    for (ConvergeNode node : List.of(first, second)) {
      after(
          Duration.ZERO,
          () -> {
            for (var type : List.of(faulty, unchanged)) {
              assertThat(join(node.entities().get(type, "a").history(149, 1)).events())
                  .allMatch(Folded::isFinal);
              join(node.entities().stateHash(type, "a"));
            }
            assertThat(node.entities().status().notSettled()).isZero();
          });
    }

    first.stop();
    ConvergeNode one = start(1, fixed, unchanged);
    after(Duration.ofDays(10), () -> assertThat(exportedLines("unchanged")).isLessThan(150));
    assertThat(exportedLines("ledger")).isGreaterThan(150);
    assertThat(cents(one, fixed)).as("folded again, so not compacted").isEqualTo(150);
    assertThat(run("status"))
        .contains("ledger at node-1: revision 2", "ledger at node-2: revision 1")
        .doesNotContain("unchanged");
    assertThat(run("repair", "ledger", "a", "--from", "node-9"))
        .contains("ledger/a is unchanged", "exit 1");

    second.stop();
    ConvergeNode two = start(2, fixed, unchanged);
    assertThat(cents(two, fixed)).isEqualTo(150);
    after(
        Duration.ofSeconds(5),
        () ->
            assertThat(run("repair", "unchanged", "--from", "node-1"))
                .contains("1 entities checked, 0 repaired, 0 failed", "exit 0"));
    after(Duration.ofSeconds(5), () -> assertThat(run("status")).doesNotContain("Compaction"));

    one.stop();
    assertThatThrownBy(() -> start(1, fixed, unchanged.revision(2)))
        .isInstanceOf(StartupException.class)
        .hasMessageContainingAll("unchanged/a", "migrateState(1,");
  }
}
