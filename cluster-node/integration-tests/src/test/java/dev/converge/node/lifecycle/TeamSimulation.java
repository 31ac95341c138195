package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TeamBatch.Kind;
import dev.converge.node.testing.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Memberships, jobs, their tasks, remarks and pages change on three nodes and on their users'
 * devices, during network partitions and outages. A seed fixes the choices, but not the timing of
 * replication and sync.
 */
final class TeamSimulation implements AutoCloseable {
  private static final TeamRules RULES = TeamRules.FIRST;
  private static final Deployment DEPLOYMENT =
      new Deployment(
          Deployment.BUILT_IN.offers(),
          node -> RULES.addTo(node).settings(ChildRoutes.SETTINGS).settings(Removals.SETTINGS));
  private static final List<String> USERS = List.of("ann", "bob", "cay", "dan");
  private static final List<String> TEAMS = List.of("north", "south", "west");
  private static final List<Kind> KINDS =
      List.of(
          Kind.FAMILY,
          Kind.FAMILY,
          Kind.WITH_MOVE,
          Kind.WITH_MOVE,
          Kind.WITH_ORPHAN,
          Kind.CHILD_FIRST);
  private static final int NODES = 3;
  private static final int JOBS = 12;

  /** The jobs that have tasks. These move among them, so all share the partition key {@code p}. */
  private static final int PROJECTS = 4;

  private static final int TASKS = 4;
  private static final int STEPS_PER_ROUND = 20;

  /** Is in no team and has no job, so that anything on this user's device is a leak. */
  private static final String STRANGER = "eve";

  private final Random random;
  private final Accounts accounts;
  private final ClockedCluster cluster;
  private final TeamPages pages;
  private final TeamTraffic traffic;
  private final List<UserDevice> devices = new ArrayList<>();
  private final List<String> log = new ArrayList<>();

  /** Each device and key for which a verification has found content. */
  private final Set<String> everHeld = new HashSet<>();

  private final Set<String> everDeleted = new HashSet<>();

  /** The batches of devices whose outcome has not been verified yet. */
  private final List<TeamBatch> batches = new ArrayList<>();

  /** Subscriptions that stay open from one verification to the next. */
  private Optional<ChildStream> stream = Optional.empty();

  private int comparisons;
  private int acceptedBatches;
  private int refusedBatches;

  TeamSimulation(long seed, Path folder) throws Exception {
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.accounts = new Accounts(folder);
    TestClock clock = TestClock.inThePast();
    this.cluster = new ClockedCluster(folder, NODES, clock, Lifecycle.SQLITE, accounts);
    // The operator also writes at an isolated node, and expects each write to succeed.
    cluster.settings("converge.replicas.suspend-after = off");
    this.traffic = new TeamTraffic(cluster, clock);
    this.pages = new TeamPages(cluster, new Random(~seed * 0x9E3779B97F4A7C15L), USERS, log);
  }

  /** Returns the steps so far, one on each line. */
  String log() {
    return String.join("\n", log);
  }

  /** Returns the numbers that show how much a run covered. */
  String summary() {
    return "%s steps, %s sent states, %s comparisons of routes, %s accepted and %s refused batches of devices, %s undone moves"
        .formatted(
            log.size(),
            traffic.judged(),
            comparisons,
            acceptedBatches,
            refusedBatches,
            cluster.get(0, "/v1/conflicts").body().path("conflicts").size());
  }

  void run() {
    begin();
    verifyOnlineDevices();
    List<Runnable> rounds =
        new ArrayList<>(
            List.<Runnable>of(this::steps, this::partition, this::partition, this::outage));
    Collections.shuffle(rounds, random);
    for (Runnable round : rounds) {
      round.run();
      if (random.nextBoolean()) {
        verifyOnlineDevices();
      }
    }
    devices.forEach(device -> device.setOnline(true));
    verifyOnlineDevices();
    assertThat(everHeld.size())
        .as("a run must take data away from some device")
        .isGreaterThan(devices.stream().mapToInt(device -> device.contents().size()).sum());
    pages.restoreAll();
    verifyOnlineDevices();
    log.add("removals while devices load");
    Removals.run(cluster, traffic, anyNode());
    cascade();
    cluster.running().forEach(node -> traffic.judge(node, devices));
    assertThat(traffic.judged()).as("the sent states").isPositive();
    assertThat(comparisons).as("the comparisons of HTTP routes").isPositive();
    assertThat(batches).as("the batches without a verified outcome").isEmpty();
  }

  /** After the offline horizon, exactly the descendants of the deleted documents are deleted. */
  private void cascade() {
    patch(0, "job/p/0", assignment());
    patch(0, "task/p/last", Map.of("job", "p/0"));
    patch(0, "remark/p/last", Map.of("task", "p/last"));
    delete(0, "job/p/0");
    cluster.settle();
    Map<String, JsonNode> before = TeamRules.contents(cluster, 0);
    Map<String, JsonNode> expected = new TreeMap<>(before);
    expected
        .keySet()
        .removeIf(key -> key.matches("(task|remark)/.*") && TeamRules.jobOf(key, before).isEmpty());
    assertThat(before).containsKey("remark/p/last");
    log.add("the offline horizon passes");
    cluster.pass(Duration.ofDays(31));
    for (int node : cluster.running()) {
      Waits.await("the cascade at " + cluster.name(node))
          .untilAsserted(() -> assertThat(TeamRules.contents(cluster, node)).isEqualTo(expected));
    }
    patch(0, "job/p/0", assignment());
    verifyOnlineDevices();
  }

  private void begin() {
    cluster.start(DEPLOYMENT, 0, 1, 2);
    cluster.running().forEach(traffic::record);
    for (int i = 0; i < TEAMS.size(); i++) {
      patch(0, newMember(), membership(USERS.get(i), TEAMS.get(i), "lead"));
    }
    for (int job = 0; job < JOBS; job++) {
      patch(0, "job/j" + job, assignment());
    }
    for (int job = 0; job < PROJECTS; job++) {
      patch(0, "job/p/" + job, assignment());
    }
    for (int task = 0; task < TASKS; task++) {
      patch(0, "task/p/" + task, Map.of("job", anyProject()));
      patch(0, "remark/p/" + task, Map.of("task", "p/" + task));
      ChildRoutes.attach(cluster, "remark/p/" + task);
    }
    pages.begin();
    List<String> owners = new ArrayList<>(USERS);
    owners.add(USERS.get(0));
    owners.add(STRANGER);
    for (String user : owners) {
      String name = user + "-" + devices.size();
      devices.add(new UserDevice(cluster, user, name, anyNode(), random.nextBoolean()));
    }
  }

  private void partition() {
    int alone = anyNode();
    log.add(cluster.name(alone) + " is cut off");
    List<Integer> others = cluster.running().stream().filter(node -> node != alone).toList();
    Set<String> names = others.stream().map(cluster::name).collect(Collectors.toSet());
    cluster.node(alone).faults().cut(names);
    others.forEach(node -> cluster.node(node).faults().cut(Set.of(cluster.name(alone))));
    pages.cross(alone, others.get(0));
    steps();
    log.add("the network heals");
    cluster.running().forEach(node -> cluster.node(node).faults().heal());
  }

  private void outage() {
    int node = anyNode();
    log.add(cluster.name(node) + " stops");
    traffic.judge(node, devices);
    cluster.stop(node);
    steps();
    log.add(cluster.name(node) + " starts");
    cluster.start(DEPLOYMENT, node);
    traffic.record(node);
  }

  private void steps() {
    for (int i = 0; i < STEPS_PER_ROUND; i++) {
      UserDevice device = pick(devices);
      switch (random.nextInt(17)) {
        case 10, 11, 12 -> operateOnFamily(anyNode());
        case 13, 14 -> writeChildOn(device);
        case 15, 16 -> {
          // The stranger's device would show its own pending writes.
          if (!device.user().equals(STRANGER)) {
            batchOn(device, pick(KINDS), heldProject(device));
          }
        }
        case 0, 1, 2, 3 -> operate(anyNode());
        case 4, 5, 6 -> writeOn(device);
        case 7 -> {
          device.setOnline(!device.isOnline());
          note(device, device.isOnline() ? "goes online" : "goes offline");
        }
        default -> {
          int gateway = anyNode();
          note(device, "restarts at " + cluster.name(gateway));
          device.moveTo(gateway);
        }
      }
      pages.step(cluster.running().get(i % cluster.running().size()), device);
      device.trySync();
      devices.stream()
          .filter(it -> it.user().equals(STRANGER))
          .forEach(it -> assertThat(it.contents()).as("the stranger's device").isEmpty());
    }
  }

  private void operate(int node) {
    int pair = 2 * random.nextInt(JOBS / 2);
    switch (random.nextInt(8)) {
      case 0, 1 -> patch(node, newMember(), anyMembership(pick(TEAMS)));
      case 2 -> anyMember(node).ifPresent(id -> delete(node, "member/" + id));
      case 3 -> delete(node, "job/j" + random.nextInt(JOBS));
      case 4 ->
          send(
              node,
              "text/j" + pair,
              json(
                  "{'command':'splice','index':0,'delete':0,'text':'x','author':'a%s'}",
                  log.size()));
      default -> patch(node, "job/j" + random.nextInt(JOBS), assignment());
    }
  }

  private void operateOnFamily(int node) {
    String task = "p/" + random.nextInt(TASKS);
    switch (random.nextInt(11)) {
      case 8, 9, 10 -> batch(node, task);
      case 0, 1, 2 -> patch(node, "task/" + task, Map.of("job", anyProject(), "step", newChild()));
      case 3 -> patch(node, "remark/" + newChild(), Map.of("task", task));
      case 4 -> delete(node, random.nextBoolean() ? "job/" + anyProject() : "task/" + task);
      default -> patch(node, "job/" + anyProject(), assignment());
    }
    compareRoutes(node, pick(USERS));
  }

  private void compareRoutes(int node, String user) {
    comparisons += ChildRoutes.verify(cluster, RULES, node, user, log.size()) ? 1 : 0;
  }

  /**
   * A project's assignee adds a task with a remark, and may also move a task, as only leads can.
   */
  private void batch(int node, String moved) {
    String project = anyProject();
    String id = newChild();
    JsonNode job = cluster.states(node, "job").getOrDefault(project, json("{}"));
    String user = job.at("/fields/assignee").asText(STRANGER);
    String part = "{'type':'%s','id':'%s','body':{'command':'patch','fields':{'%s':'%s'}}}";
    ObjectNode body = json("{}");
    body.putArray("commands")
        .add(json(part, "task", id, "job", project))
        .add(json(part, "remark", id, "task", id));
    if (random.nextBoolean()) {
      body.withArray("commands").add(json(part, "task", moved, "job", project));
    }
    int status =
        Waits.await("a batch at " + cluster.name(node))
            .until(() -> cluster.postAs(user, node, "/v1/batch", body).status(), it -> it != 503);
    log.add(user + " at " + cluster.name(node) + ": " + body + " gets " + status);
    assertThat(status).isIn(200, 403);
    for (String type : TeamRules.PARENTS.keySet()) {
      assertThat(cluster.states(node, type).containsKey(id)).as(type).isEqualTo(status == 200);
    }
  }

  /** The parent may have been moved or deleted by the time that the write arrives. */
  private void writeChildOn(UserDevice device) {
    Set<String> held = device.contents().keySet();
    Optional<String> job = any(held, "job/p/").map(TeamSimulation::idOf);
    Optional<String> task = any(held, "task/");
    String project = anyProject();
    String id = newChild();
    if (random.nextBoolean()) {
      task.ifPresent(key -> patch(device, key, Map.of("job", job.orElse(project), "step", id)));
    } else if (job.isPresent()) {
      patch(device, "task/" + id, Map.of("job", job.get()));
      patch(device, "remark/" + id, Map.of("task", id));
    }
  }

  private TeamBatch batchOn(UserDevice device, Kind kind, String project) {
    Optional<String> moved = any(device.contents().keySet(), "task/").map(TeamSimulation::idOf);
    Kind possible = kind == Kind.WITH_MOVE && moved.isEmpty() ? Kind.FAMILY : kind;
    TeamBatch batch = new TeamBatch(device, possible, newChild(), project, moved.orElse(""));
    note(device, "makes " + batch);
    batches.add(batch);
    return batch;
  }

  /**
   * While the nodes agree and no write is in flight, the oracle also knows each part's verdict. If
   * the device is offline, the project may change before the batch arrives.
   */
  private void predictBatch(UserDevice device) {
    device.awaitExactlyReadable(RULES);
    String project = heldProject(device);
    boolean isOffline = random.nextBoolean();
    device.setOnline(!isOffline);
    Map<String, JsonNode> all = TeamRules.contents(cluster, 0);
    TeamBatch batch = batchOn(device, pick(KINDS), project);
    if (isOffline) {
      switch (random.nextInt(4)) {
        case 0 -> delete(0, "job/" + project);
        case 1 -> patch(0, "job/" + project, assignment());
        default -> log.add("the project stays as it is");
      }
      cluster.replicate();
      all = TeamRules.contents(cluster, 0);
      device.setOnline(true);
    }
    Waits.await("the verdicts of " + batch).untilAsserted(device::assertSynced);
    assertThat(batch.refusals()).as("%s", batch).isEqualTo(batch.expectedRefusals(RULES, all));
  }

  /** Returns a project that the device holds, or else any. */
  private String heldProject(UserDevice device) {
    return any(device.contents().keySet(), "job/p/").map(TeamSimulation::idOf).orElse(anyProject());
  }

  private static String idOf(String key) {
    return key.substring(key.indexOf('/') + 1);
  }

  private String anyProject() {
    return "p/" + random.nextInt(PROJECTS);
  }

  private String newChild() {
    return "p/c" + log.size();
  }

  private Optional<String> anyMember(int node) {
    Map<String, JsonNode> members = cluster.states(node, "member");
    members.values().removeIf(state -> state.path("deleted").asBoolean());
    return any(members.keySet(), "");
  }

  /** The rules refuse many of these writes: the user is no lead, or has lost access meanwhile. */
  private void writeOn(UserDevice device) {
    Map<String, JsonNode> held = device.contents();
    Optional<String> job = any(held.keySet(), "job/");
    Optional<String> member = any(held.keySet(), "member/");
    Map<String, String> assignment = assignment();
    String team = held.getOrDefault(member.orElse(""), json("{}")).path("team").asText();
    Map<String, String> invitation = anyMembership(team);
    switch (random.nextInt(5)) {
      case 0 -> job.ifPresent(key -> patch(device, key, Map.of("title", "step " + log.size())));
      case 1, 2 -> job.ifPresent(key -> patch(device, key, assignment));
      case 3 -> member.ifPresent(key -> patch(device, newMember(), invitation));
      default ->
          member.ifPresent(key -> {
            note(device, "deletes " + key);
            device.document(key).delete();
          });
    }
  }

  private void verifyOnlineDevices() {
    log.add("verification");
    cluster.replicate();
    List<UserDevice> online = devices.stream().filter(UserDevice::isOnline).toList();
    // Every queue is sent first, since it can change what the other users may read.
    for (UserDevice device : online) {
      Waits.await("the queue of " + device.user()).untilAsserted(device::assertSynced);
    }
    List<UserDevice> members = online.stream().filter(it -> !it.user().equals(STRANGER)).toList();
    any(members).ifPresent(this::predictBatch);
    List<TeamBatch> sent = batches.stream().filter(it -> it.device().isOnline()).toList();
    // The writes of devices may still be replicating, so the oracle is evaluated in each attempt.
    Waits.await("devices and streams have what their users may read")
        .pollInterval(Duration.ofMillis(100))
        .untilAsserted(() -> {
          online.forEach(UserDevice::assertSynced);
          Map<String, JsonNode> all = TeamRules.agreedContents(cluster);
          TeamPages.assertReachable(all);
          online.forEach(device -> device.assertExactlyReadable(RULES, all));
          sent.forEach(batch -> batch.verify(all, everDeleted));
          stream.ifPresent(it -> verifyStream(it, all));
        });
    cluster.running().forEach(traffic::findDeletions);
    int accepted = (int) sent.stream().filter(it -> it.refusals().isEmpty()).count();
    acceptedBatches += accepted;
    refusedBatches += sent.size() - accepted;
    batches.removeAll(sent);
    for (UserDevice device : online) {
      device.contents().keySet().forEach(key -> everHeld.add(device.client().device() + " " + key));
    }
    compareRoutes(anyNode(), pick(devices).user());
    stream.ifPresent(ChildStream::close);
    Set<String> children = ChildRoutes.children(TeamRules.contents(cluster, 0).keySet());
    stream = Optional.of(new ChildStream(cluster, anyNode(), pick(USERS), children));
  }

  /** A subscription ends with its user's access, except that a deleted child keeps its readers. */
  private void verifyStream(ChildStream subscribed, Map<String, JsonNode> all) {
    Set<String> open = subscribed.open();
    open.retainAll(all.keySet());
    assertThat(RULES.readable(subscribed.user(), all).keySet())
        .as("what %s may read, and is still subscribed to", subscribed.user())
        .containsAll(open);
  }

  private void patch(int node, String key, Map<String, String> fields) {
    var command = json("{'command':'patch','fields':{}}");
    fields.forEach((name, value) -> command.withObject("/fields").put(name, value));
    traffic.writing(key, fields);
    send(node, key, command);
  }

  private void delete(int node, String key) {
    everDeleted.add(key);
    send(node, key, json("{'command':'delete'}"));
    traffic.deleted(node, key);
  }

  private void send(int node, String key, JsonNode command) {
    log.add("the operator at " + cluster.name(node) + ": " + key + " " + command);
    cluster.write(node, ClockedCluster.path(key), command).expect(200);
  }

  private void patch(UserDevice device, String key, Map<String, String> fields) {
    note(device, "patches " + key + " with " + fields);
    traffic.writing(key, fields);
    device.document(key).patch(fields);
  }

  private void note(UserDevice device, String what) {
    log.add(device.client().device() + " " + what);
  }

  private String newMember() {
    return "member/m" + log.size();
  }

  private Map<String, String> anyMembership(String team) {
    return membership(pick(USERS), team, random.nextBoolean() ? "lead" : "worker");
  }

  private static Map<String, String> membership(String user, String team, String role) {
    return Map.of("user", user, "team", team, "role", role);
  }

  private Map<String, String> assignment() {
    // The step makes every change visible, even one that a later write undoes.
    return Map.of("team", pick(TEAMS), "assignee", pick(USERS), "step", "s" + log.size());
  }

  private int anyNode() {
    return pick(cluster.running());
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Optional<String> any(Collection<String> keys, String prefix) {
    return any(keys.stream().filter(key -> key.startsWith(prefix)).toList());
  }

  /** Draws one number whatever the choices are, so that timing does not shift the later ones. */
  private <T> Optional<T> any(List<T> choices) {
    return choices.stream().skip((long) (random.nextDouble() * choices.size())).findFirst();
  }

  @Override
  public void close() {
    stream.ifPresent(ChildStream::close);
    devices.forEach(UserDevice::close);
    traffic.close();
    cluster.close();
    accounts.close();
  }
}
