package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.RestartingNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Current nodes open a release's cluster in which node 2 is suspended, and let that return. */
@TestInstance(Lifecycle.PER_CLASS)
@TestMethodOrder(OrderAnnotation.class)
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class ReleasedSuspension {
  final Release release;
  final List<RestartingNode> running = new ArrayList<>();
  Members members;

  ReleasedSuspension(Release release) {
    this.release = release;
  }

  /** Gives {@link #members} the configuration with which the fixture was written. */
  abstract void configure();

  /** Runs before node 2 starts. */
  void assertBeforeTheReturn() throws Exception {
    assertThat(members.suspended(1)).containsExactly("node-2");
  }

  @BeforeAll
  void startAndAwaitTheReturnOfNodeTwo(@TempDir Path folder) throws Exception {
    members = Members.onSqliteFixture(release, folder);
    // Long, so that a slow start suspends no further node.
    members.configure("converge.replicas.suspend-after = 1h");
    configure();
    running.add(members.builder(1).startRestarting());
    running.add(members.builder(3).startRestarting());
    assertBeforeTheReturn();
    RestartingNode returning = members.builder(2).startRestarting();
    running.add(returning);
    Members.await(
        "node 2 has returned",
        () ->
            members.suspended(1).isEmpty()
                && returning.node().isReady()
                && !returning.node().over().toCompletableFuture().isDone());
  }

  @AfterAll
  void stop() {
    running.forEach(RestartingNode::stop);
  }

  @Test
  @Order(1) // the other tests change the entities
  void allNodesGiveTheRecordedAnswers() throws Exception {
    new RecordedAnswers(release).awaitAll(members);
  }

  JsonNode state(int node, String entity) {
    return members.http(node).get(entity).expectSuccess().body().path("state");
  }

  JsonNode run(int node, String entity, Map<String, ?> command) {
    return members.http(node).post(entity, command).expectSuccess().body().path("state");
  }
}
