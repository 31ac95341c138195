package dev.converge.node.lifecycle;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.Query;
import dev.converge.edge.client.core.Status;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** A user's Java device that wants everything under the {@link TeamRules}. */
final class UserDevice implements AutoCloseable {
  private final ClockedCluster cluster;
  private final String user;
  private final EdgeConfig config;
  private EdgeClient client;
  private boolean isOnline = true;

  /** Opens a device, with the data of an earlier one of the same name. */
  UserDevice(ClockedCluster cluster, String user, String name, int gateway, boolean isHttpOnly) {
    this.cluster = cluster;
    this.user = user;
    EdgeConfig own =
        cluster
            .deviceConfig(name)
            .documents("member")
            .documents("job")
            .documents("task")
            .documents("remark")
            .documents("page")
            .credential(cluster.accounts().token(user));
    this.config = isHttpOnly ? own.httpOnly() : own;
    this.client = open(cluster, config, gateway);
  }

  private static EdgeClient open(ClockedCluster cluster, EdgeConfig config, int gateway) {
    EdgeClient opened = EdgeClient.open(config.gateway(cluster.uri(gateway, "").toString()));
    TeamRules.TYPES.forEach(type -> opened.want(type, ""));
    opened.resume();
    return opened;
  }

  String user() {
    return user;
  }

  EdgeClient client() {
    return client;
  }

  EdgeDocument document(String key) {
    String[] name = key.split("/", 2);
    return client.document(name[0], name[1]);
  }

  /** Restarts the device with another gateway, which also brings it online. */
  void moveTo(int gateway) {
    client.close();
    client = open(cluster, config, gateway);
    isOnline = true;
  }

  boolean isOnline() {
    return isOnline;
  }

  void setOnline(boolean online) {
    isOnline = online;
    if (online) {
      client.resume();
    } else {
      client.pause();
    }
  }

  /** Gives the device a chance to sync. Its gateway may be down, or unable to decide. */
  void trySync() {
    if (isOnline) {
      client.sync().thenApply(done -> true).completeOnTimeout(false, 1, TimeUnit.SECONDS).join();
    }
  }

  /** Returns what the device shows, by {@code type/id}. */
  Map<String, JsonNode> contents() {
    Map<String, JsonNode> contents = new TreeMap<>();
    for (String type : TeamRules.TYPES) {
      for (Query.Row row : client.query(Query.of(type))) {
        contents.put(type + "/" + row.id(), TeamRules.content(type, row.view().value()));
      }
    }
    return contents;
  }

  /** Syncs once, and fails unless each write is then safe or refused. All nodes must be running. */
  void assertSynced() {
    var error = client.sync().orTimeout(90, TimeUnit.SECONDS).join().error();
    if (client.queue().all().stream().anyMatch(it -> it.status() == Status.SENDING)) {
      cluster.passBatchDeadline();
    }
    assertThat(error).as("the sync of %s", client.device()).isNull();
    assertThat(client.queue().unsent())
        .as("the unfinished writes of %s", client.device())
        .allMatch(write -> write.status() == Status.REFUSED || write.isLost());
  }

  /**
   * Waits until all nodes agree, and the device holds exactly what its user may read. The writes of
   * devices may still be replicating, so the oracle is evaluated in each attempt.
   */
  void awaitExactlyReadable(TeamRules rules) {
    await(client.device() + " holds what " + user + " may read")
        .untilAsserted(() -> {
          assertSynced();
          assertExactlyReadable(rules, TeamRules.agreedContents(cluster));
        });
  }

  void assertExactlyReadable(TeamRules rules, Map<String, JsonNode> all) {
    assertThat(contents()).as(client.device()).isEqualTo(rules.readable(user, all));
  }

  @Override
  public void close() {
    client.close();
  }
}
