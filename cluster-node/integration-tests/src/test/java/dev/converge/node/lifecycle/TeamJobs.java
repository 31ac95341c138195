package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.node.json.Json;
import dev.converge.node.testing.ListPages;
import java.net.http.HttpResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Jobs under access rules and a schema, with photos. A worker's device is switched off for the
 * whole lifecycle, with unsent writes and an unsent photo. Meanwhile its user loses a team and a
 * job with its descendants, histories are compacted, and the rules and the schema change.
 */
final class TeamJobs {
  private static final String LEAD = "lea";
  private static final String WORKER = "wim";
  private static final String OUTSIDER = "sam";
  private static final String KEPT = "job/kept";

  /** Valid only under the first schema. */
  private static final String LONG_TITLE = "Replace the pump in the basement";

  /** Have enough events for a snapshot, from which readers and grants are derived later. */
  private static final List<String> COMPACTED = List.of(KEPT, "member/lea-north");

  private final ClockedCluster cluster;

  /** The uploaded photos of the kept job, by their references. */
  private final Map<JsonNode, String> photos = new LinkedHashMap<>();

  private JsonNode unsentPhoto = Json.object();

  TeamJobs(ClockedCluster cluster) {
    this.cluster = cluster;
  }

  /** Creates the data, with {@code burst} further events where it is to be compacted. */
  void begin(int burst) {
    patch("member/lea-north", "'user':'lea','team':'north','role':'lead'");
    patch("member/wim-east", "'user':'wim','team':'east','role':'lead'");
    assign(KEPT, "north", WORKER, WORKER);
    assign("job/moved", "north", WORKER, WORKER);
    assign("job/assigned", "north", WORKER, OUTSIDER);
    assign("job/inspected", "south", OUTSIDER, WORKER);
    assign("job/east", "east", OUTSIDER, OUTSIDER);
    for (String job : List.of("kept", "moved")) {
      patch("task/" + job, "'job':'" + job + "'");
      patch("remark/" + job, "'task':'" + job + "'");
    }
    patch(KEPT, "'title':'" + LONG_TITLE + "'");
    List<JsonNode> edits =
        IntStream.range(0, burst).mapToObj(i -> patchOf("'note':'n" + i + "'")).toList();
    COMPACTED.forEach(entity -> cluster.writeAll(0, entity, edits));
    cluster.replicate();

    try (UserDevice lead = device(LEAD, 1)) {
      lead.awaitExactlyReadable(TeamRules.FIRST);
      photos.put(attach(lead, "before"), "before");
      send(lead);
    }
    try (UserDevice worker = device(WORKER, 2)) {
      worker.awaitExactlyReadable(TeamRules.FIRST);
      assertThat(worker.contents())
          .containsOnlyKeys(
              KEPT,
              "job/moved",
              "job/assigned",
              "job/east",
              "member/wim-east",
              "task/kept",
              "task/moved",
              "remark/kept",
              "remark/moved");
      worker.setOnline(false);
      worker.document(KEPT).patch(Map.of("state", "done"));
      unsentPhoto = attach(worker, "after");
      worker.document("job/moved").patch(Map.of("state", "done"));
      worker.document(KEPT).patch(Map.of("title", LONG_TITLE + " again"));
    }
  }

  /** Loads the long histories, so that the node writes their snapshots when it stops. */
  void load(int node) {
    COMPACTED.forEach(entity -> cluster.read(node, entity).expect(200));
  }

  void awaitCompaction() {
    COMPACTED.forEach(cluster::awaitCompaction);
  }

  void withdrawAccess() {
    assign("job/moved", "south", OUTSIDER, OUTSIDER);
    cluster.write(0, "member/wim-east", json("{'command':'delete'}")).expect(200);
  }

  /** Both devices return at other gateways, under the second rules. */
  void devicesReturn() {
    try (UserDevice worker = device(WORKER, 0)) {
      send(worker);
      assertThat(worker.client().queue().refused())
          .extracting(write -> write.id() + " " + write.rule())
          .containsExactlyInAnyOrder("moved not-allowed", "kept invalid");
      worker.awaitExactlyReadable(TeamRules.SECOND);
      assertThat(worker.contents())
          .containsOnlyKeys(KEPT, "job/inspected", "task/kept", "remark/kept");
    }
    photos.put(unsentPhoto, "after");
    try (UserDevice lead = device(LEAD, 2)) {
      lead.awaitExactlyReadable(TeamRules.SECOND);
      JsonNode fields = lead.document(KEPT).view().value().path("fields");
      assertThat(fields.path("state").asText()).isEqualTo("done");
      assertThat(fields.path("title").asText()).isEqualTo(LONG_TITLE);
      assertThat(fields.path("photos").size()).isEqualTo(photos.size());
      photos.forEach((reference, content) ->
          assertThat(lead.document(KEPT).file(reference).join())
              .isEqualTo(content.getBytes(UTF_8)));
    }
  }

  /** Sends all writes and files. Writes that are held as too old are submitted again. */
  private void send(UserDevice device) {
    EdgeClient client = device.client();
    await("the writes and files of " + device.user())
        .untilAsserted(() -> {
          for (QueuedWrite write : client.queue().refused()) {
            if (isHeld(write)) {
              client.queue().again(write.number());
            }
          }
          if (client.uploads().stream().anyMatch(upload -> upload.error() != null)) {
            cluster.passBatchDeadline(); // shortens the pause before the next attempt
          }
          device.assertSynced();
          assertThat(client.queue().refused()).noneMatch(TeamJobs::isHeld);
          assertThat(client.uploads()).isEmpty();
          assertThat(device.document(KEPT).view().pending()).isZero();
        });
    cluster.acknowledge(device.document(KEPT).token());
  }

  private static boolean isHeld(QueuedWrite write) {
    return "stale-context".equals(write.rule());
  }

  private JsonNode page(String user, int node, String query) {
    HttpResponse<byte[]> page = get(user, node, query);
    assertThat(page.statusCode()).as(new String(page.body(), UTF_8)).isEqualTo(200);
    return Json.read(page.body());
  }

  /** Checks what a node shows to each user over HTTP. */
  void verify(int node, TeamRules rules) {
    Map<String, JsonNode> all = TeamRules.contents(cluster, node);
    for (String user : List.of(LEAD, WORKER, OUTSIDER)) {
      Map<String, JsonNode> listed = new TreeMap<>();
      for (String type : List.of("member", "job", "task", "remark")) {
        JsonNode list = ListPages.joined(TeamRules.query(type), query -> page(user, node, query));
        listed.putAll(TeamRules.contents(type, list));
      }
      assertThat(listed)
          .as("the lists of %s at %s", user, cluster.name(node))
          .isNotEmpty()
          .isEqualTo(rules.readable(user, all));
    }
    photos.forEach((reference, content) -> {
      String file = KEPT + "/files/" + reference.path("$file").asText();
      assertThat(new String(get(LEAD, node, file).body(), UTF_8)).isEqualTo(content);
      assertThat(get(OUTSIDER, node, file).statusCode()).isEqualTo(404);
    });
  }

  /** Waits only for an index to be rebuilt or a file to be copied. */
  private HttpResponse<byte[]> get(String user, int node, String path) {
    return await(path + " at " + cluster.name(node))
        .until(
            () -> cluster.getAs(user, node, "/v1/entities/" + path), it -> it.statusCode() != 503);
  }

  private UserDevice device(String user, int gateway) {
    return new UserDevice(cluster, user, "phone-of-" + user, gateway, false);
  }

  private static JsonNode attach(UserDevice device, String content) {
    return device.document(KEPT).attach("photos", content.getBytes(UTF_8), "image/jpeg");
  }

  private void assign(String job, String team, String assignee, String inspector) {
    patch(job, "'team':'%s','assignee':'%s','inspector':'%s'".formatted(team, assignee, inspector));
  }

  private void patch(String entity, String fields) {
    cluster.write(0, entity, patchOf(fields)).expect(200);
  }

  private static JsonNode patchOf(String fields) {
    return json("{'command':'patch','fields':{" + fields + "}}");
  }
}
