package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testing.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** The trees of pages below the projects of a {@link TeamSimulation}, and their oracle. */
final class TeamPages {
  private static final int DEPTH = 34;
  private static final int PAGES = DEPTH + 6;

  private final ClockedCluster cluster;
  private final Random random;
  private final List<String> users;
  private final List<String> log;
  private final List<String> trash = new ArrayList<>();

  TeamPages(ClockedCluster cluster, Random random, List<String> users, List<String> log) {
    this.cluster = cluster;
    this.random = random;
    this.users = users;
    this.log = log;
  }

  /** Returns a page and its ancestors, up to a job, a deleted page or the first repetition. */
  private static List<String> line(String page, Map<String, JsonNode> all) {
    List<String> keys = new ArrayList<>(List.of(page));
    for (String key = page;
        key.startsWith("page/") && all.containsKey(key) && keys.indexOf(key) == keys.size() - 1;
        keys.add(key)) {
      key = all.get(key).path("up").asText();
    }
    return keys;
  }

  static boolean mayRead(
      String user, String page, Map<String, JsonNode> all, Set<String> readableJobs) {
    List<String> line = line(page, all);
    String top = line.remove(line.size() - 1);
    if (!top.startsWith("job/") || !all.containsKey(top)) {
      return false;
    }
    for (String key : line) {
      String mode = all.get(key).path("mode").asText();
      if (!mode.equals("inherit") && all.get(key).path("guest").asText().equals(user)) {
        return true;
      }
      if (mode.equals("replace")) {
        return false;
      }
    }
    return readableJobs.contains(top);
  }

  /** Fails unless each page is below a job, or below a deleted document. */
  static void assertReachable(Map<String, JsonNode> all) {
    all.keySet()
        .forEach(key ->
            assertThat(line(key, all)).as("the ancestors of %s", key).doesNotHaveDuplicates());
  }

  /** Creates one deep tree, and a few single pages. */
  void begin() {
    for (int i = 0; i < PAGES; i++) {
      String up = i == 0 || i >= DEPTH ? "job/p/" + i % 4 : page(i - 1);
      send(
          0,
          page(i),
          patch("'up':'%s'," + (random.nextInt(6) == 0 ? sharing() : "'mode':'inherit'"), up));
    }
  }

  /** Moves two pages below each other, at nodes that cannot reach each other. */
  void cross(int node, int other) {
    String one = page(random.nextInt(DEPTH));
    String two = page(DEPTH + random.nextInt(PAGES - DEPTH));
    move(node, one, two);
    move(other, two, one);
  }

  private void move(int node, String key, String up) {
    send(node, key, json("{'command':'restore'}"));
    // With the context, a deletion that arrives in between is not taken for a recreation.
    Response read = cluster.get(node, "/v1/entities/" + ClockedCluster.path(key)).expect(200);
    if (!read.body().at("/state/deleted").asBoolean()) {
      log.add("the operator at " + cluster.name(node) + " moves " + key + " below " + up);
      cluster
          .write(node, ClockedCluster.path(key), patch("'up':'%s'", up), read.context())
          .expect(200);
    }
  }

  /** Makes one write. The rules refuse many of the device's, whose view may be outdated. */
  void step(int node, UserDevice device) {
    List<String> held =
        device.contents().keySet().stream().filter(it -> it.startsWith("page/")).toList();
    String key = any(held);
    String target = any(held);
    String deleted = any(trash);
    String sharing = sharing();
    int choice = random.nextInt(8);
    if (choice == 0) {
      move(node, key, target);
    } else if (choice == 1) {
      send(node, deleted, json("{'command':'restore'}"));
    } else if (!held.isEmpty()) {
      switch (choice) {
        case 2, 3 -> write(device, key, patch("'up':'%s'", target));
        case 4, 5 -> write(device, key, patch(sharing));
        case 6 -> {
          trash.add(key);
          write(device, key, json("{'command':'delete'}"));
        }
        default -> write(device, deleted, json("{'command':'restore'}"));
      }
    }
  }

  /** Restores all pages and projects, after which every page must be below a project. */
  void restoreAll() {
    trash.forEach(key -> send(0, key, json("{'command':'restore'}")));
    for (int job = 0; job < 4; job++) {
      send(0, "job/p/" + job, json("{'command':'restore'}"));
    }
    Waits.await("every page is back")
        .untilAsserted(() -> {
          Map<String, JsonNode> all = TeamRules.agreedContents(cluster);
          for (int i = 0; i < PAGES; i++) {
            assertThat(line(page(i), all)).last().asString().startsWith("job/").isIn(all.keySet());
          }
        });
  }

  private String sharing() {
    return "'mode':'%s','guest':'%s'"
        .formatted(any(List.of("inherit", "extend", "extend", "replace")), any(users));
  }

  private static JsonNode patch(String fields, Object... values) {
    return json("{'command':'patch','fields':{" + fields + "}}", values);
  }

  private static String page(int number) {
    return "page/p/" + number;
  }

  /** Draws one number whatever the choices are; without any, it returns some page. */
  private String any(List<String> choices) {
    double share = random.nextDouble();
    return choices.isEmpty()
        ? page((int) (share * PAGES))
        : choices.get((int) (share * choices.size()));
  }

  private void send(int node, String key, JsonNode command) {
    log.add("the operator at " + cluster.name(node) + ": " + key + " " + command);
    cluster.write(node, ClockedCluster.path(key), command).expect(200);
  }

  private void write(UserDevice device, String key, JsonNode command) {
    log.add(device.client().device() + ": " + key + " " + command);
    device.document(key).write(command);
  }
}
