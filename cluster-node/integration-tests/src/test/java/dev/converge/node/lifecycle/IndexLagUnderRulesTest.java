package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.testing.Requests;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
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
        memo { readers = "['team:' + doc.team]", history = "true" }
      }
      converge.indexes.memo.by-size = [team, size]
      """;

  private static final Frame POLL = new Frame.Got(1, null, List.of(), 0, 0, null, List.of());

  private static final JsonNode MEMBER =
      json("{'command':'patch','fields':{'user':'ada','team':'red'}}");
  private static final String SECRET = "secret";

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

        cluster.write(0, "member/ada", MEMBER).expect(200);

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

      cluster.write(0, "member/ada", MEMBER).expect(200);
      Frame join = new Frame.Presence("member", "ada", Json.object());
      send(cluster, "", hello("ada-phone"), join);
      List<Frame> joined = send(cluster, "", hello("ada"), join);
      Frame.Peers peers = (Frame.Peers) joined.get(joined.size() - 1);
      assertThat(peers.peers()).hasSize(1);
      String session = ((Frame.Welcome) joined.get(0)).sync();
      try {
        holdIndex(cluster);
        cluster.write(0, "member/again", MEMBER).expect(200);
        for (int request = 0; request < 3; request++) {
          assertThat(send(cluster, session, join)).contains(peers);
        }
      } finally {
        released.complete(null);
      }
    }
  }

  /** The operator is not subject to the rules, so it moves while the index lags. */
  @Test
  void aRemovedUserLeavesARoomWhileTheIndexLags(@TempDir Path folder) throws Exception {
    try (Accounts accounts = new Accounts(folder);
        ClockedCluster cluster =
            new ClockedCluster(folder, 1, TestClock.inThePast(), Lifecycle.SQLITE, accounts)) {
      startWithMember(cluster);
      assertThat(moveOperator(cluster, "before").peers()).isEmpty();
      Frame join = new Frame.Presence("memo", "shared", Json.object());
      List<Frame> joined = send(cluster, "", hello("ada"), join);
      assertThat(joined.toString()).contains("before");
      String session = ((Frame.Welcome) joined.get(0)).sync();
      Pushes socket = new Pushes();
      String frames = new String(FrameCodec.write(List.of(hello("ada-phone"), join)), UTF_8);
      cluster.socketAs("ada", 0, "/v1/sync", socket).sendText(frames, true);
      await("the socket's list").until(() -> socket.text().contains("before"));
      try {
        holdIndex(cluster);
        cluster.run(0, "member", "ada", new Document.Command.Delete());

        moveOperator(cluster, SECRET);

        assertThat(send(cluster, session, POLL, join).toString()).doesNotContain(SECRET);
        await("the user has left").until(() -> moveOperator(cluster, SECRET).peers().isEmpty());
      } finally {
        released.complete(null);
      }
      await("the notice").until(() -> socket.text().contains("\"denied\":true"));
      assertThat(socket.text()).doesNotContain(SECRET);
    }
  }

  @Test
  void aRemainingMemberReturnsToItsRoomOnceTheIndexHasCaughtUp(@TempDir Path folder)
      throws Exception {
    try (Accounts accounts = new Accounts(folder);
        ClockedCluster cluster =
            new ClockedCluster(folder, 1, TestClock.inThePast(), Lifecycle.SQLITE, accounts)) {
      startWithMember(cluster);
      Frame join = new Frame.Presence("memo", "shared", Json.object());
      String session = ((Frame.Welcome) send(cluster, "", hello("ada"), join).get(0)).sync();
      try {
        holdIndex(cluster);
        cluster.write(0, "member/again", MEMBER).expect(200);
        moveOperator(cluster, "meanwhile");
        assertThat(send(cluster, session, POLL).toString()).doesNotContain("meanwhile");
      } finally {
        released.complete(null);
      }
      await("the missed list")
          .until(() -> send(cluster, session, POLL).toString().contains("meanwhile"));
      assertThat(moveOperator(cluster, "after").peers()).hasSize(1);
    }
  }

  @Test
  void noReadShowsARemovedUserLaterWritesWhileTheIndexLags(@TempDir Path folder) throws Exception {
    try (Accounts accounts = new Accounts(folder);
        ClockedCluster cluster =
            new ClockedCluster(folder, 1, TestClock.inThePast(), Lifecycle.SQLITE, accounts)) {
      startWithMember(cluster);
      List<String> paths =
          List.of(
              "/v1/entities/memo/shared",
              "/v1/entities/memo/shared/history",
              "/v1/entities/memo?states=true",
              "/v1/entities/memo?states=true&index=by-size",
              "/v1/aggregates/memo?index=by-size&group=1");
      for (String path : paths) {
        await(path).until(() -> cluster.getAs("ada", 0, path).statusCode() == 200);
      }
      HttpRequest changes =
          HttpRequest.newBuilder(cluster.uri(0, "/v1/entities/memo/shared/changes"))
              .header("Authorization", "Bearer " + accounts.token("ada"))
              .build();
      Iterator<String> stream =
          Requests.HTTP.send(changes, BodyHandlers.ofLines()).body().iterator();
      while (!stream.next().contains("plain")) {}
      try {
        holdIndex(cluster);
        cluster.run(0, "member", "ada", new Document.Command.Delete());
        cluster.run(0, "memo", "shared", new Memos.Memo("red", "", SECRET, 0));

        assertThat(paths.parallelStream().map(it -> cluster.getAs("ada", 0, it).statusCode()))
            .containsOnly(503);
        Frame read = new Frame.Read(2, "memo", "shared", false, null);
        assertThat(send(cluster, "", hello("ada"), POLL, read).toString()).doesNotContain(SECRET);
      } finally {
        released.complete(null);
      }
      assertThat(stream).toIterable().noneMatch(line -> line.contains(SECRET));
    }
  }

  /** Collects the messages of a WebSocket. */
  private static final class Pushes implements WebSocket.Listener {
    private final Queue<String> parts = new ConcurrentLinkedQueue<>();

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean isLast) {
      parts.add(part.toString());
      return WebSocket.Listener.super.onText(socket, part, isLast);
    }

    String text() {
      return String.join("", parts);
    }
  }

  private static Frame.Peers moveOperator(ClockedCluster cluster, String cursor) {
    Frame move = new Frame.Presence("memo", "shared", Json.text(cursor));
    JsonNode message = Json.read(FrameCodec.write(List.of(hello("desk"), move)));
    JsonNode response = cluster.post(0, "/v1/sync", message, "").expect(200).body();
    List<Frame> frames = FrameCodec.read(Json.write(response), Limits.DEFAULT);
    return (Frame.Peers) frames.get(frames.size() - 1);
  }

  private void startWithMember(ClockedCluster cluster) {
    start(cluster);
    cluster.write(0, "member/ada", MEMBER).expect(200);
    cluster.run(0, "memo", "shared", new Memos.Memo("red", "", "plain", 0));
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
