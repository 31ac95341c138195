package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Removes a user from a team while the user's devices load its many notes, and then writes to the
 * last note. {@link TeamTraffic} judges what the devices get.
 */
final class Removals {
  static final Config SETTINGS =
      ConfigFactory.parseString("converge.access.note.readers = \"['team:' + doc.team]\"");

  private static final String USER = "fay";
  private static final int DEVICES = 4;
  private static final int ROUNDS = 12;

  /** They fit the first page, and the node reads them in several steps. */
  private static final int NOTES = 75;

  private Removals() {}

  static void run(ClockedCluster cluster, TeamTraffic traffic, int node) {
    List<UserDevice> devices = new ArrayList<>();
    try {
      for (int i = 0; i < DEVICES; i++) {
        UserDevice device = new UserDevice(cluster, USER, USER + "-" + i, node, i % 2 == 0);
        devices.add(device);
        device.client().want("note", "");
      }
      for (int round = 0; round < ROUNDS; round++) {
        String team = "crowd" + round;
        writeNotes(cluster, node, team);
        devices.forEach(device -> await("a sync").untilAsserted(device::assertSynced));
        String member = "member/" + team;
        Map<String, String> fields = Map.of("user", USER, "team", team, "role", "worker");
        traffic.writing(member, fields);
        cluster.write(node, member, patch(fields)).expect(200);
        // This waits for the index of groups, which also wakes the devices.
        assertThat(cluster.getWithoutContextAs(USER, node, "/v1/session").body().toString())
            .contains(team);
        cluster.write(node, member, json("{'command':'delete'}")).expect(200);
        traffic.deleted(node, member);
        cluster.write(node, "note/" + id(team, NOTES - 1), patch(Map.of("x", "y"))).expect(200);
      }
      devices.forEach(device -> await("a sync").untilAsserted(device::assertSynced));
    } finally {
      devices.forEach(UserDevice::close);
    }
  }

  private static void writeNotes(ClockedCluster cluster, int node, String team) {
    ObjectNode bulk = Json.object();
    for (int i = 0; i < NOTES; i++) {
      ObjectNode note = bulk.withArray("commands").addObject();
      note.put("id", id(team, i)).set("body", patch(Map.of("team", team)));
    }
    cluster.post(node, "/v1/entities/note", bulk, "").expect(200);
  }

  private static String id(String team, int note) {
    return String.format(Locale.ROOT, "%s-%03d", team, note);
  }

  private static ObjectNode patch(Map<String, String> fields) {
    return json("{'command':'patch'}").set("fields", Json.tree(fields));
  }
}
