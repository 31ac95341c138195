package dev.converge.node.lifecycle;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.testing.SentStates;
import dev.converge.node.testing.SentStates.Membership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Judges the states that the nodes of a {@link TeamSimulation} send, by what each node knew then. A
 * membership may count everywhere once it is written, and at a node until that has its deletion.
 */
final class TeamTraffic implements AutoCloseable {
  /** A {@code member} document, with the time at which each node had its deletion. */
  private record Member(String user, Set<String> groups, long from, Map<Integer, Long> deleted) {}

  private final ClockedCluster cluster;
  private final TestClock clock;
  private final Map<String, Member> members = new HashMap<>();
  private final Map<Integer, SentStates> recordings = new HashMap<>();
  private int judged;

  TeamTraffic(ClockedCluster cluster, TestClock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  /** Starts to record at a node. */
  void record(int node) {
    recordings.put(node, new SentStates(cluster.uri(node, "").toString(), Accounts.OPERATOR));
  }

  /** Notes a write before it is made. Each membership is written once. */
  void writing(String key, Map<String, String> fields) {
    if (key.startsWith("member/")) {
      String team = fields.get("team");
      Set<String> groups = Set.of("team:" + team, fields.get("role") + ":" + team);
      members.put(key, new Member(fields.get("user"), groups, clock.wallMillis(), new HashMap<>()));
    }
  }

  /** Notes that a node has acknowledged a deletion. */
  void deleted(int node, String key) {
    if (members.containsKey(key)) {
      members.get(key).deleted().putIfAbsent(node, clock.wallMillis());
    }
  }

  /** Notes the deletions that a node has from other nodes and from devices. */
  void findDeletions(int node) {
    JsonNode stored = cluster.get(node, "/v1/entities/member").expect(200).body().path("ids");
    Set<String> live = cluster.states(node, "member").keySet();
    stored
        .valueStream()
        .map(JsonNode::asText)
        .filter(id -> !live.contains(id))
        .forEach(id -> deleted(node, "member/" + id));
  }

  /** Ends the recording at a node, and judges it. */
  void judge(int node, List<UserDevice> devices) {
    List<Membership> all = new ArrayList<>();
    for (Member it : members.values()) {
      long until = it.deleted().getOrDefault(node, Long.MAX_VALUE);
      all.add(new Membership(it.user(), it.groups(), it.from(), until));
    }
    Map<String, String> users = new HashMap<>();
    devices.forEach(it -> users.put(it.client().device(), it.user()));
    judged += recordings.remove(node).judge(all, users);
  }

  /** Returns the number of states that were judged. */
  int judged() {
    return judged;
  }

  @Override
  public void close() {
    recordings.values().forEach(SentStates::close);
  }
}
