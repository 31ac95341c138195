package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.Filter;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.FrameCodec;
import dev.converge.edge.protocol.Limits;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A device's session outlasts an index of groups that lags. {@link Memos} holds the index. */
@Tag("integration")
class IndexLagUnderRulesTest {
  private static final String SETTINGS =
      """
      converge.access {
        member { readers = "['team:' + doc.team]", grants = "{doc.user: ['team:' + doc.team]}" }
        memo { readers = "['team:' + doc.team]" }
      }
      """;

  private static final Frame POLL = new Frame.Got(1, null, List.of(), 0, 0, null, List.of());

  private final Memos memos = new Memos();
  private final CompletableFuture<Void> held = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  @Test
  void aPollAndARoomWaitForTheIndex(@TempDir Path folder) throws Exception {
    try (Accounts accounts = new Accounts(folder);
        ClockedCluster cluster =
            new ClockedCluster(folder, 1, TestClock.inThePast(), Lifecycle.SQLITE, accounts)) {
      start(cluster);
      try {
        holdIndex(cluster);
        JsonNode member = json("{'command':'patch','fields':{'user':'ada','team':'red'}}");
        cluster.write(0, "member/ada", member).expect(200);

        assertThat(sync(cluster, POLL))
            .isInstanceOfSatisfying(
                Frame.Changes.class,
                page -> {
                  assertThat(page.items()).isEmpty();
                  assertThat(page.more()).isTrue();
                });
        assertThat(sync(cluster, new Frame.Presence("memo", "m", Json.object())))
            .isEqualTo(new Frame.Peers("memo", "m", List.of()));
      } finally {
        released.complete(null);
      }
      await("the memo")
          .untilAsserted(
              () -> assertThat(((Frame.Changes) sync(cluster, POLL)).items()).hasSize(1));
    }
  }

  /** The three requests outlast a periodic review of the rooms, which must not end the session. */
  @Test
  void aMemberOfARoomKeepsItsSessionAndItsPeers(@TempDir Path folder) throws Exception {
    try (Accounts accounts = new Accounts(folder);
        ClockedCluster cluster =
            new ClockedCluster(folder, 1, TestClock.inThePast(), Lifecycle.SQLITE, accounts)) {
      start(cluster);
      JsonNode member = json("{'command':'patch','fields':{'user':'ada','team':'red'}}");
      cluster.write(0, "member/ada", member).expect(200);
      Frame join = new Frame.Presence("member", "ada", Json.object());
      send(cluster, "", hello("ada-phone"), join);
      List<Frame> joined = send(cluster, "", hello("ada"), join);
      Frame.Peers peers = (Frame.Peers) joined.get(joined.size() - 1);
      assertThat(peers.peers()).hasSize(1);
      String session = ((Frame.Welcome) joined.get(0)).sync();
      try {
        holdIndex(cluster);
        cluster.write(0, "member/again", member).expect(200);
        for (int request = 0; request < 3; request++) {
          assertThat(send(cluster, session, join)).contains(peers);
        }
      } finally {
        released.complete(null);
      }
    }
  }

  private void start(ClockedCluster cluster) {
    cluster.start(
        new Deployment(
            Deployment.BUILT_IN.offers(),
            node -> node.serve(memos).settings(ConfigFactory.parseString(SETTINGS))),
        0);
    await("the index").until(() -> sync(cluster, POLL) instanceof Frame.Changes);
  }

  /** Writes without HTTP, so that only the index renders the state. */
  private void holdIndex(ClockedCluster cluster) {
    memos.onState(
        "slow",
        () -> {
          held.complete(null);
          released.join();
        });
    Memos.Memo memo = new Memos.Memo("red", "", "slow", 0);
    cluster.node(0).entities().get(memos.type(), "m").run(memo).toCompletableFuture().join();
    await("the index is held").until(held::isDone);
  }

  /** Returns the response to a frame in a new session. */
  private static Frame sync(ClockedCluster cluster, Frame frame) {
    List<Frame> frames = send(cluster, "", hello("ada"), frame);
    return frames.get(frames.size() - 1);
  }

  private static Frame hello(String device) {
    List<Filter> want = List.of(Filter.all("memo", ""));
    Set<String> can = Set.of(Capabilities.GROUPS);
    return new Frame.Hello(1, 1, device, "r", "", Map.of(), want, new TreeSet<>(), 0, 0, 0, 0, can);
  }

  private static List<Frame> send(ClockedCluster cluster, String session, Frame... frames) {
    JsonNode message = Json.read(FrameCodec.write(List.of(frames)));
    var sent =
        session.isEmpty()
            ? cluster.postAs("ada", 0, "/v1/sync", message)
            : cluster.syncAs("ada", 0, session, message);
    JsonNode response = sent.expect(200).body();
    return FrameCodec.read(Json.write(response), Limits.DEFAULT);
  }
}
