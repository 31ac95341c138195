package dev.converge.node.types;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.event.ContentHash;
import dev.converge.engine.event.EventFields;
import dev.converge.entity.internal.builtin.DocumentEvent;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.node.ConvergeNode;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.features.OfflineRestore;
import dev.converge.node.json.Json;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.replica.journal.JournalDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Final decisions stay when the configuration names another resolver. */
@Tag("integration")
class ChangedResolverTest {
  private final NodeGroup group = new NodeGroup(4);
  private final Map<Integer, ConvergeNode> nodes = new HashMap<>();

  @TempDir private Path folder;

  @AfterEach
  void stop() {
    nodes.values().forEach(ConvergeNode::stop);
    nodes.clear();
  }

  @Test
  void aNewResolverJudgesOnlyNewEventsAtRestartedJoinedAndRestoredNodes() throws Exception {
    long now = System.currentTimeMillis();
    writeWithoutFields(1, now - 2, Map.of("name", Json.text("Ada"), "phone", Json.text("1")));
    writeWithoutFields(2, now - 1, Map.of("name", Json.text("Ada"), "city", Json.text("Rome")));
    // Node 1 first finds the default, although the events were written under last-writer-wins.
    restart(1, config(1, Resolver.FIELD_MERGE));
    restart(2, config(2, Resolver.LAST_WRITER_WINS));
    await(() -> get(1, "/v1/entities/contact/unnamed").path("version").size() == 2);
    JsonNode unnamed = settled(1, "unnamed");
    assertThat(unnamed.at("/state/fields")).hasToString("{\"city\":\"Rome\",\"name\":\"Ada\"}");

    assertThat(settled(2, "unnamed")).isEqualTo(unnamed);

    restart(1, config(1, Resolver.FIELD_MERGE));
    assertThat(settled(1, "unnamed")).isEqualTo(unnamed);
    // Node 2 still has last-writer-wins, and writes last.
    JsonNode mixed = conflict("mixed");
    assertThat(mixed.at("/state")).isEqualTo(unnamed.at("/state"));

    restart(2, config(2, Resolver.MANUAL));
    assertThat(settled(2, "unnamed")).isEqualTo(unnamed);
    assertThat(settled(2, "mixed")).isEqualTo(mixed);
    assertThat(get(2, "/v1/conflicts").path("conflicts")).isEmpty();
    JsonNode manual = conflict("manual");
    assertThat(manual.at("/state/fields")).hasToString("{\"name\":\"Ada\",\"phone\":\"1\"}");
    assertThat(get(2, "/v1/conflicts").findValuesAsText("entity")).containsExactly("manual");

    restart(3, config(3, Resolver.MANUAL));
    Path backup = folder.resolve("backup");
    List<JsonNode> all = List.of(unnamed, mixed, manual);
    Waits.await("the joined node").untilAsserted(() -> assertThat(documents(3)).isEqualTo(all));

    Files.write(backup, send(3, "/v1/backup", ""));
    stop();

    NodeConfig restored = config(4, Resolver.MANUAL).toBuilder().peers(List.of()).build();
    OfflineRestore.run(restored, backup, BackupContents.check(backup), null);
    restart(4, restored);
    assertThat(documents(4)).isEqualTo(all);

    restart(4, config(4, Resolver.FIELD_MERGE).toBuilder().peers(List.of()).build());
    assertThat(documents(4)).as("an open conflict stays open").isEqualTo(all);
    await(() -> get(4, "/v1/conflicts").findValuesAsText("entity").equals(List.of("manual")));
  }

  /** Stores an event as cluster format 1 did, which names no settings, in a node's new journal. */
  private void writeWithoutFields(int node, long millis, Map<String, JsonNode> values) {
    DocumentPolicy any =
        new DocumentPolicy(
            DocumentPolicy.Resolver.LAST_WRITER_WINS,
            DocumentPolicy.OnDeleteUpdate.DELETE_WINS,
            DocumentPolicy.OnCreateCreate.MERGE);
    var type = new DocumentType("contact", any).type();
    byte[] payload = type.events().encode(new DocumentEvent.Written(values, false));
    String name = "node-" + node;
    try (JournalDatabase journal = JournalDatabase.open(folder.resolve(name), name, () -> 1)) {
      Dot dot = Dot.of(journal.self(), 1);
      HybridTimestamp time = new HybridTimestamp(millis, 0);
      CausalContext seen = CausalContext.empty();
      byte[] hash = ContentHash.of(dot, time, seen, 1, null, EventFields.NONE, payload).bytes();
      EventRecord event =
          new EventRecord(dot, time, seen, 1, null, EventFields.NONE, hash, payload);
      journal.write(type.key("unnamed"), List.of(event)).toCompletableFuture().join();
    }
  }

  private List<JsonNode> documents(int node) throws Exception {
    return List.of(settled(node, "unnamed"), settled(node, "mixed"), settled(node, "manual"));
  }

  /** Patches a document at nodes 1 and 2 during a partition, and returns it once both agree. */
  private JsonNode conflict(String id) throws Exception {
    String path = "/v1/entities/contact/" + id;
    await(() ->
        send(1, path, "{'command':'patch','fields':{'name':'Ada'}}").length > 0
            && get(1, path).at("/state/fields").has("name"));
    await(() -> get(2, path).path("final").asBoolean() && get(2, path).equals(get(1, path)));
    var faults = Objects.requireNonNull(nodes.get(1)).faults();
    faults.cut(Set.of("node-2"));
    send(1, path, "{'command':'patch','fields':{'phone':'1'}}");
    long first = System.currentTimeMillis();
    await(() -> System.currentTimeMillis() > first);
    send(2, path, "{'command':'patch','fields':{'city':'Rome'}}");
    faults.heal();
    await(() ->
        get(1, path).path("version").size() == 2
            && get(2, path).path("version").equals(get(1, path).path("version")));
    assertThat(settled(2, id)).isEqualTo(settled(1, id));
    return settled(1, id);
  }

  private JsonNode settled(int node, String id) throws Exception {
    String path = "/v1/entities/contact/" + id;
    await(() ->
        get(node, path).path("final").asBoolean() && !get(node, path).path("version").isEmpty());
    return get(node, path);
  }

  private NodeConfig config(int node, Resolver resolver) {
    DocumentTypeConfig contact =
        new DocumentTypeConfig(resolver, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE);
    return group
        .config(node - 1)
        .dataDir(folder.resolve("node-" + node))
        .peers(List.of(peer(1), peer(2)))
        .documents(Map.of("contact", contact))
        .build();
  }

  private Peer peer(int n) {
    return group.peers().get(n - 1);
  }

  private void restart(int node, NodeConfig config) throws Exception {
    if (nodes.containsKey(node)) {
      nodes.remove(node).stop();
    }
    nodes.put(node, ConvergeNode.builder(config).start());
  }

  private JsonNode get(int node, String path) throws Exception {
    return Json.read(send(node, path, ""));
  }

  private byte[] send(int node, String path, String body) throws Exception {
    return Requests.bytes(peer(node).http(), body.isEmpty() ? "GET" : "POST", path, body).body();
  }

  private static void await(Callable<Boolean> condition) {
    Waits.await("the condition").until(condition);
  }
}
