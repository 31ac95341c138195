package dev.converge.node.index;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.SessionToken;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The copies of states in an index equal the states that a read returns. */
@Tag("integration")
@Tag("any-partitions")
class IndexedStatesTest {
  private static final String INDEXES =
      "converge.indexes { note.by-n = [fields.n], till.by-cents = [cents] }";
  private static final EntityType<Paid, Paid, Balance> TILL =
      EntityType.<Paid, Paid, Balance>of("till", () -> new Till()).withStates();

  /** Stands for a handler that changes without a new revision. */
  private static volatile int factor = 2;

  @TempDir static Path folder;
  private static ClockedCluster cluster;

  record Paid(long cents) {}

  record Balance(long cents) {}

  static final class Till extends ReplicatedEntity<Paid, Paid, Balance> {
    @Override
    public Balance emptyState() {
      return new Balance(0);
    }

    @Override
    public Effect<Paid> onCommand(Balance state, Paid command) {
      return Effect.persist(command);
    }

    @Override
    public Balance onEvent(Balance state, Paid event, EventContext context) {
      return new Balance(state.cents() + factor * event.cents());
    }
  }

  @BeforeAll
  static void start() {
    cluster = new ClockedCluster(folder, 1, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT);
    cluster.start(
        new Deployment(
            Resolver.FIELD_MERGE,
            node -> node.host(TILL).settings(ConfigFactory.parseString(INDEXES))),
        0);
    await("the builds")
        .until(() -> cluster.node(0).indexes().status().stream().allMatch(IndexStatus::ready));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static JsonNode get(String path) {
    return cluster.get(0, "/v1/entities/" + path).expect(200).body();
  }

  private static List<String> tills(long cents) {
    IndexQuery query =
        IndexQuery.by("by-cents").equal(cents).withStates().session(SessionToken.EMPTY, null);
    IndexPage page = join(cluster.node(0).indexes().find(TILL, query));
    return page.hits().stream().map(hit -> hit.id() + " " + hit.state()).toList();
  }

  @Test
  void aQueryRendersNumbersAndCharactersAsAReadDoes() {
    ObjectNode command = json("{'command':'replace','fields':{'n':1,'big':1.2e3,'small':1e-7}}");
    command.withObjectProperty("fields").put("text", "\"ü\"\n" + Character.toString(0x1F600));
    cluster.write(0, "note/a", command).expect(200);
    // A count waits for the index, so that the queries return the stored copy.
    assertThat(get("note?index=by-n&equal=1&count=true").path("count").asLong()).isEqualTo(1);

    String query = "note?index=by-n&equal=1&states=true";
    assertThat(get(query).at("/entities/0/state")).isEqualTo(get("note/a").path("state"));
    assertThat(get(query + "&numbers=text").at("/entities/0/state"))
        .isEqualTo(get("note/a?numbers=text").path("state"));
  }

  @Test
  void aRepairThatChangesAStateChangesItsEntryAndCopy() {
    join(cluster.node(0).entities().get(TILL, "a").run(new Paid(5)));
    assertThat(tills(10)).containsExactly("a {\"cents\":10}");

    factor = 1;
    join(cluster.node(0).entities().repair(TILL, "a"));

    assertThat(tills(5)).containsExactly("a {\"cents\":5}");
    assertThat(tills(10)).isEmpty();
  }
}
