package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.security.access.Token;
import dev.converge.node.testing.ListPages;
import dev.converge.node.testing.Requests.Response;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * One comparison of the children that a node shows over HTTP, to a user and to a caller with public
 * links, with that node's own states. It waits neither for replication nor for the index of groups.
 */
final class ChildRoutes {
  private static final String PUBLIC_TEAM = "west";

  /** Adds indexes to {@link TeamRules#FIRST}, and makes the jobs of one team public. */
  static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          converge {
            indexes.remark.by-task = [fields.task]
            security.public-links {
              types = [job, task, remark], rate = 0, rate-per-address = 0, misses-per-address = 0
            }
            access.job.readers = "['lead:' + doc.team, 'user:' + doc.assignee] + (doc.team == '%s' ? ['public'] : [])"
          }
          """
              .formatted(PUBLIC_TEAM));

  private static final String ENTITIES = "/v1/entities/";

  /** Is a JSON document only so that it can be sent and read like any other body. */
  private static final String FILE = "{}";

  private static final String HASH = HexFormat.of().formatHex(Token.hash(FILE));

  private final ClockedCluster cluster;
  private final int node;
  private final String user;
  private final int turn;
  private final Map<String, JsonNode> before;
  private final Map<String, JsonNode> all = new TreeMap<>();

  /** The assertions, which are valid only if the node's states have stayed the same. */
  private final List<Runnable> checks = new ArrayList<>();

  private ChildRoutes(ClockedCluster cluster, int node, String user, int turn) {
    this.cluster = cluster;
    this.node = node;
    this.user = user;
    this.turn = turn;
    this.before = pages();
    before.forEach((type, page) -> all.putAll(TeamRules.contents(type, page)));
  }

  /** Gives a remark an attachment, and waits until every node has it. */
  static void attach(ClockedCluster cluster, String key) {
    String path = ClockedCluster.path(key);
    String patch = "{'command':'patch','fields':{'file':{'$file':'%s','size':%s}}}";
    cluster.write(0, path, json(patch, HASH, FILE.length())).expect(200);
    String file = ENTITIES + path + "/files/" + HASH;
    cluster.upload(0, file, FILE).expect(200);
    for (int node : cluster.running()) {
      await("the file of " + key).untilAsserted(() -> cluster.get(node, file).expect(200));
    }
  }

  /**
   * Returns false if a write has arrived meanwhile, so that nothing could be compared.
   *
   * @param turn selects the children for the routes that are asked only for a sample
   */
  static boolean verify(ClockedCluster cluster, TeamRules rules, int node, String user, int turn) {
    ChildRoutes routes = new ChildRoutes(cluster, node, user, turn);
    Set<String> readable = children(rules.readable(user, routes.all).keySet());
    routes.askForEntities(readable);
    routes.askForLists(readable);
    routes.askWithLinks();
    if (!routes.pages().equals(routes.before)) {
      return false;
    }
    routes.checks.forEach(Runnable::run);
    return true;
  }

  static Set<String> children(Set<String> keys) {
    return select(keys, key -> TeamRules.PARENTS.containsKey(key.substring(0, key.indexOf('/'))));
  }

  private void askForEntities(Set<String> readable) {
    Set<String> children = children(all.keySet());
    for (String route : List.of("?read=local", "/history")) {
      compare(route, children, readable, key -> isFound(get(entity(key) + route)));
    }
    try (ChildStream stream = new ChildStream(cluster, node, user, children)) {
      expect("/v1/stream", stream.shown(), readable);
    }
    Set<String> some = sample(children, readable);
    compare("/conflicts", some, readable, key -> isFound(get(entity(key) + "/conflicts")));
    compare("/changes", some, readable, this::isStreamed);
    Set<String> attached = sample(select(children, key -> all.get(key).has("file")), readable);
    compare("/files", attached, readable, key -> isFound(get(entity(key) + "/files/" + HASH)));
    compare("a write", sample(ofType("task", children), readable), readable, this::isInResponse);
  }

  private void askForLists(Set<String> readable) {
    for (String type : TeamRules.PARENTS.keySet()) {
      JsonNode page =
          ListPages.joined(
              ENTITIES + type + "?states=true&read=local", it -> get(it).expect(200).body());
      expect("the list", TeamRules.contents(type, page).keySet(), ofType(type, readable));
    }
    // Ids include deleted documents, but a remark is deleted only when its task is.
    Set<String> remarks = ofType("remark", readable);
    for (String query : List.of("?read=local", "?index=by-task")) {
      // The count comes first, because it waits for a secondary index that lags.
      JsonNode counted = get(ENTITIES + "remark" + query + "&count=true").expect(200).body();
      expect(query + "&count=true", counted.required("count").asInt(), remarks.size());
      JsonNode page = get(ENTITIES + "remark" + query).expect(200).body();
      Set<String> listed =
          page.required("ids")
              .valueStream()
              .map(id -> "remark/" + id.asText())
              .collect(Collectors.toSet());
      expect(query, listed, remarks);
    }
  }

  private void askWithLinks() {
    Set<String> children = children(all.keySet());
    Set<String> published = select(children, this::isPublic);
    compare("a link", sample(children, published), published, key -> isFound(follow(key, "")));
    for (String task : sample(ofType("task", children), published)) {
      Response page = follow(task, "/children?child=remark");
      expect(
          "the public children of " + task,
          isFound(page) ? TeamRules.contents("remark", page.body()).keySet() : Set.of(),
          select(published, key -> task.equals("task/" + all.get(key).path("task").asText())));
    }
  }

  private boolean isPublic(String key) {
    return TeamRules.jobOf(key, all)
        .filter(job -> job.path("team").asText().equals(PUBLIC_TEAM))
        .isPresent();
  }

  private Response follow(String key, String more) {
    String path = "/v1/public/" + ClockedCluster.path(key) + more;
    return decided(path, () -> cluster.getAnonymously(node, path));
  }

  private boolean isStreamed(String key) {
    String path = entity(key) + "/changes";
    Response first = decided(path, () -> cluster.firstEventAs(user, node, path));
    return isFound(first) && first.body().has("state");
  }

  /** Sends a patch that leaves the fields as they are, as a command, in bulk or as a batch. */
  private boolean isInResponse(String task) {
    String patch = "{'command':'patch','fields':{'unused':null}}";
    String id = task.substring("task/".length());
    String path = List.of(entity(task), ENTITIES + "task", "/v1/batch").get(turn % 3);
    JsonNode body =
        switch (turn % 3) {
          case 0 -> json(patch);
          case 1 -> json("{'commands':[{'id':'%s','body':" + patch + "}]}", id);
          default -> json("{'commands':[{'type':'task','id':'%s','body':" + patch + "}]}", id);
        };
    Response response = decided(path, () -> cluster.postAs(user, node, path, body));
    assertThat(response.status()).as("%s", response).isIn(200, 403);
    return response.body().findValue("fields") != null;
  }

  /** Returns one allowed and one forbidden key, as far as there are any. */
  private Set<String> sample(Set<String> keys, Set<String> allowed) {
    return keys.stream().collect(Collectors.groupingBy(allowed::contains)).values().stream()
        .map(side -> side.get(turn % side.size()))
        .collect(Collectors.toSet());
  }

  private void compare(
      String route, Set<String> keys, Set<String> allowed, Predicate<String> isShown) {
    expect(route, select(keys, isShown), select(keys, allowed::contains));
  }

  private void expect(String route, Object shown, Object allowed) {
    String where = cluster.name(node);
    checks.add(
        () -> assertThat(shown).as("%s for %s at %s", route, user, where).isEqualTo(allowed));
  }

  private Map<String, JsonNode> pages() {
    Map<String, JsonNode> pages = new TreeMap<>();
    for (String type : List.of("member", "job", "task", "remark")) {
      String path = ENTITIES + type + "?states=true&read=local";
      pages.put(type, ListPages.joined(path, it -> cluster.get(node, it).expect(200).body()));
    }
    return pages;
  }

  private static Set<String> ofType(String type, Set<String> keys) {
    return select(keys, key -> key.startsWith(type + "/"));
  }

  private static Set<String> select(Set<String> keys, Predicate<String> which) {
    return keys.stream().filter(which).collect(Collectors.toCollection(TreeSet::new));
  }

  private static String entity(String key) {
    return ENTITIES + ClockedCluster.path(key);
  }

  private static boolean isFound(Response response) {
    assertThat(response.status()).as("%s", response).isIn(200, 404);
    return response.status() == 200;
  }

  private Response get(String path) {
    return decided(path, () -> cluster.getWithoutContextAs(user, node, path));
  }

  private Response decided(String path, Supplier<Response> request) {
    Response first = request.get();
    return first.status() != 503
        ? first
        : await(path + " at " + cluster.name(node)).until(request::get, it -> it.status() != 503);
  }
}
