package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.core.Status;
import dev.converge.node.NodeBuilder;
import dev.converge.node.testing.Requests.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Small documents with a lifetime. Of those that are created on the first day,
 *
 * <ul>
 *   <li>{@code used} gets a write after every step, and must stay;
 *   <li>{@code idle} expires and is purged, while a device with a write to it is offline;
 *   <li>{@code deleted} is purged;
 *   <li>{@code revived} expires, and then gets a write of a device that had not seen that;
 *   <li>{@code pinned} names a distant time of expiry, and is only compacted.
 * </ul>
 */
final class Tickets {
  static final String TYPE = "ticket";
  private static final Duration IDLE = Duration.ofDays(20);
  private static final JsonNode GONE = json("{'fields':{},'deleted':true}");
  private static final JsonNode PINNED =
      json("{'fields':{'title':'pinned','n':1,'until':'2999-01-01T00:00:00Z'},'deleted':false}");

  private final ClockedCluster cluster;
  private final TestClock clock;
  private final Set<String> purged = new HashSet<>();
  private final List<String> read = new ArrayList<>();
  private String cursor = "start";
  private long began;
  private long lastUse;
  private int uses;
  private boolean wasEverIdle;

  Tickets(ClockedCluster cluster, TestClock clock) {
    this.cluster = cluster;
    this.clock = clock;
    cluster.addDocuments(TYPE);
  }

  static NodeBuilder addTo(NodeBuilder node) {
    return node.settings(
        ConfigFactory.parseString(
            """
            converge.lifetimes.ticket { expire-after = 20d, expire-at = until, purge-after = 30d }
            converge.indexes.ticket.by-title = [fields.title]
            """));
  }

  void begin() {
    began = clock.wallMillis();
    lastUse = began;
    for (String id : List.of("used", "idle", "deleted", "revived", "pinned")) {
      write(0, id, "{'command':'patch','fields':{'title':'" + id + "'}}").expect(200);
      write(0, id, "{'command':'patch','fields':{'n':1}}").expect(200);
    }
    write(0, "pinned", "{'command':'patch','fields':{'until':'2999-01-01T00:00:00Z'}}").expect(200);
    write(0, "deleted", "{'command':'delete'}").expect(200);
    cluster.replicate();
    for (String id : List.of("idle", "revived")) {
      try (EdgeClient device = device(id, 1)) {
        device.entity(TYPE, id);
        awaitState(device, id, json("{'fields':{'title':'%s','n':1},'deleted':false}", id));
        device.pause();
        device.entity(TYPE, id).write(json("{'command':'patch','fields':{'n':2}}"));
      }
    }
  }

  /** Checks what must hold at any time, and lets a reader of the feed catch up. */
  void verify() {
    int writer = cluster.running().get(0);
    // The wait for an offline author can be so long that this ticket rightly expires too.
    boolean mayHaveExpired = clock.wallMillis() - lastUse > IDLE.minusHours(1).toMillis();
    wasEverIdle |= mayHaveExpired;
    String fields = (mayHaveExpired ? "'title':'used'," : "") + "'n':" + ++uses;
    lastUse = clock.wallMillis();
    String command = mayHaveExpired ? "replace" : "patch";
    write(writer, "used", "{'command':'" + command + "','fields':{" + fields + "}}").expect(200);
    cluster.replicate();
    for (int node : cluster.running()) {
      assertThat(state(node, "used"))
          .isEqualTo(json("{'fields':{'title':'used','n':%s},'deleted':false}", uses));
      assertThat(state(node, "pinned")).isEqualTo(PINNED);
      assertThat(state(node, "deleted")).isEqualTo(GONE);
      if (clock.wallMillis() < began + IDLE.minusHours(1).toMillis()) {
        assertThat(state(node, "idle").path("deleted").asBoolean()).as("expired early").isFalse();
      }
      for (String id : purged) {
        assertThat(state(node, id)).as(id).isEqualTo(GONE);
        assertThat(isPurged(node, id)).as("%s is still purged", id).isTrue();
      }
      assertThat(cluster.node(node).entities().status().differing()).isEmpty();
    }
    follow(writer);
  }

  private void follow(int node) {
    for (boolean isEnd = false; !isEnd; ) {
      String path = "/v1/feed?type=ticket&from=" + ClockedCluster.encoded(cursor);
      JsonNode page = cluster.get(node, path).expect(200).body();
      page.path("events")
          .forEach(it -> read.add(it.path("id").asText() + " " + it.at("/event/event").asText()));
      isEnd = page.path("end").asBoolean() || page.path("next").asText().equals(cursor);
      cursor = page.path("next").asText();
    }
  }

  /** For day 38, when the expiries are within the offline horizon and the creations are not. */
  void afterExpiry() {
    cluster.awaitCompaction("ticket/pinned");
    for (int node : cluster.running()) {
      for (String id : List.of("idle", "revived")) {
        await("the expiry of " + id).until(() -> state(node, id).equals(GONE));
      }
      assertThat(indexed(node)).containsExactly("pinned", "used");
    }
    JsonNode whole = json("{'fields':{'title':'revived','n':2},'deleted':false}");
    try (EdgeClient device = device("revived", 2)) {
      assertThat(verdict(device).status().isLeft()).isFalse();
      awaitState(device, "revived", whole);
      cluster.acknowledge(device.entity(TYPE, "revived").token());
    }
    cluster.replicate();
    for (int node : cluster.running()) {
      assertThat(state(node, "revived")).isEqualTo(whole);
      assertThat(indexed(node)).containsExactly("pinned", "revived", "used");
    }
    awaitPurge("deleted");
  }

  /** For day 90. */
  void afterPurge() {
    awaitPurge("idle");
    try (EdgeClient device = device("idle", 2)) {
      QueuedWrite late = verdict(device);
      assertThat(late.status()).isEqualTo(Status.REFUSED);
      assertThat(late.rule()).isEqualTo("stale-context");
      awaitState(device, "idle", GONE);
    }
    cluster.settle();
    await("the feed has the expiry and the purge")
        .untilAsserted(() -> {
          follow(0);
          assertThat(read)
              .containsSubsequence("idle patched", "idle patched", "idle deleted", "idle purged")
              .containsSubsequence("deleted deleted", "deleted purged");
        });
    assertThat(read).doesNotContain("pinned deleted", "used purged");
    if (!wasEverIdle) {
      assertThat(read).doesNotContain("used deleted");
    }
  }

  private void awaitPurge(String id) {
    for (int node : cluster.running()) {
      await("the purge of " + id + " at " + cluster.name(node))
          .pollInterval(Duration.ofMillis(200))
          .until(() -> {
            boolean isPurged = isPurged(node, id);
            if (!isPurged) {
              cluster.pass(Duration.ofMinutes(30));
            }
            return isPurged;
          });
      Response restore = write(node, id, "{'command':'restore'}");
      assertThat(restore.expect(422).body().path("detail").asText()).contains("was purged");
    }
    purged.add(id);
  }

  private boolean isPurged(int node, String id) {
    return LifetimesTest.stored(cluster.node(node), TYPE, id).isPurged();
  }

  private List<String> indexed(int node) {
    JsonNode page =
        await("the index of tickets")
            .until(
                () -> cluster.list(node, "ticket?index=by-title&states=true&read=session"),
                it -> it.status() != 503)
            .expect(200)
            .body();
    return page.path("entities").valueStream().map(it -> it.path("id").asText()).toList();
  }

  private EdgeClient device(String id, int node) {
    return EdgeClient.open(
        cluster
            .deviceConfig("ticket-" + id)
            .documents(TYPE)
            .gateway(cluster.uri(node, "").toString()));
  }

  private QueuedWrite verdict(EdgeClient device) {
    return await("the verdict on the write of " + device.device())
        .until(
            () -> {
              device.sync().join();
              QueuedWrite write = device.queue().all().get(0);
              if (write.status() == Status.SENDING) {
                cluster.passBatchDeadline();
              }
              return write;
            },
            write -> write.status() != Status.PENDING && write.status() != Status.SENDING);
  }

  private static void awaitState(EdgeClient device, String id, JsonNode expected) {
    await(device.device() + " shows " + expected)
        .untilAsserted(() -> {
          var ticket = device.entity(TYPE, id);
          assertThat(device.sync().join().error()).isNull();
          assertThat(json("%s", ticket.view().value())).isEqualTo(expected);
        });
  }

  private Response write(int node, String id, String command) {
    return cluster.write(node, "ticket/" + id, json(command));
  }

  private JsonNode state(int node, String id) {
    return cluster.read(node, "ticket/" + id).expect(200).body().path("state");
  }
}
