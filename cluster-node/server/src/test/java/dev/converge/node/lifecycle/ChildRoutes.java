package dev.converge.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the children that one node shows to a user over HTTP with that node's own states,
 * without waiting for replication or for any index.
 */
final class ChildRoutes {
  private ChildRoutes() {}

  /** Returns false if a write has arrived meanwhile, so that nothing could be compared. */
  static boolean verify(ClockedCluster cluster, TeamRules rules, int node, String user) {
    Map<String, JsonNode> before = pages(cluster, node);
    Map<String, JsonNode> all = new TreeMap<>();
    before.forEach((type, page) -> all.putAll(TeamRules.contents(type, page)));
    Map<String, Set<String>> shown = new TreeMap<>();
    for (String route : List.of("?read=local", "/history")) {
      Set<String> keys = new TreeSet<>();
      for (String key : children(all.keySet())) {
        if (status(cluster, user, node, ClockedCluster.path(key) + route) == 200) {
          keys.add(key);
        }
      }
      shown.put(route, keys);
    }
    Set<String> listed = new TreeSet<>();
    for (String type : TeamRules.PARENTS.keySet()) {
      byte[] page = get(cluster, user, node, type + "?states=true&read=local").body();
      listed.addAll(TeamRules.contents(type, Json.read(page)).keySet());
    }
    shown.put("the lists", listed);
    if (!pages(cluster, node).equals(before)) {
      return false;
    }
    Set<String> readable = children(rules.readable(user, all).keySet());
    shown.forEach(
        (route, keys) ->
            assertThat(keys)
                .as("%s for %s at %s", route, user, cluster.name(node))
                .isEqualTo(readable));
    return true;
  }

  private static Set<String> children(Set<String> keys) {
    Set<String> children = new TreeSet<>(keys);
    children.removeIf(key -> !TeamRules.PARENTS.containsKey(key.substring(0, key.indexOf('/'))));
    return children;
  }

  private static Map<String, JsonNode> pages(ClockedCluster cluster, int node) {
    Map<String, JsonNode> pages = new TreeMap<>();
    for (String type : List.of("member", "job", "task", "remark")) {
      String path = "/v1/entities/" + type + "?states=true&read=local";
      pages.put(type, cluster.get(node, path).expect(200).body());
    }
    return pages;
  }

  private static int status(ClockedCluster cluster, String user, int node, String path) {
    int status = get(cluster, user, node, path).statusCode();
    assertThat(status).as(path).isIn(200, 404);
    return status;
  }

  private static HttpResponse<byte[]> get(
      ClockedCluster cluster, String user, int node, String path) {
    return ClockedCluster.await(path + " at " + cluster.name(node))
        .until(
            () -> cluster.getAs(user, node, "/v1/entities/" + path, ""),
            response -> response.statusCode() != 503);
  }
}
