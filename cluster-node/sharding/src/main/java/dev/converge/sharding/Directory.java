package dev.converge.sharding;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.converge.pekko.region.Region.WorkerState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members of one cluster, with the reports that they spread through Pekko Distributed Data. A
 * report stays readable while its worker is unreachable. Thread-safe; nothing blocks.
 */
final class Directory {
  /** Begins the cluster role that carries a worker's name. */
  static final String ROLE = "converge-node-";

  private static final Logger LOG = LoggerFactory.getLogger(Directory.class);
  private static final Key<LWWMap<String, String>> KEY = LWWMapKey.create("converge-workers");
  private static final ObjectMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  private final Cluster cluster;
  private final ActorRef replicator;
  private final SelfUniqueAddress self;
  private final ActorRef subscriber;

  /** By the member's unique number, so that a restarted worker does not inherit a report. */
  private volatile Map<String, Report> reports = Map.of();

  private volatile Report own = Report.NONE;

  /** What a worker says about itself. Field names are part of the wire format. */
  record Report(List<Integer> partitions, Map<String, String> facts, boolean hasDatabase) {
    static final Report NONE = new Report(List.of(), Map.of(), false);
  }

  Directory(ActorSystem system) {
    cluster = Cluster.get(system);
    replicator = DistributedData.get(system).replicator();
    self = DistributedData.get(system).selfUniqueAddress();
    subscriber =
        ((ExtendedActorSystem) system)
            .systemActorOf(
                Props.create(Subscriber.class, () -> new Subscriber()), "converge-workers");
    replicator.tell(new Replicator.Subscribe<>(KEY, subscriber), subscriber);
  }

  /** Spreads this worker's report if it has changed. The leader removes those of former members. */
  void publish(Report report) {
    own = report;
    String id = idOf(cluster.selfMember());
    if (!report.equals(reports.get(id))) {
      String json = JSON.valueToTree(report).toString();
      update(map -> map.put(self, id, json));
    }
    CurrentClusterState state = cluster.state();
    if (cluster.selfAddress().equals(state.getLeader())) {
      Set<String> former = new HashSet<>(reports.keySet());
      state.getMembers().forEach(member -> former.remove(idOf(member)));
      former.forEach(other -> update(map -> map.remove(self, other)));
    }
  }

  private void update(Function<LWWMap<String, String>, LWWMap<String, String>> change) {
    replicator.tell(
        new Replicator.Update<>(
            KEY, LWWMap.<String, String>create(), Replicator.writeLocal(), change),
        subscriber);
  }

  List<WorkerState> workers() {
    CurrentClusterState state = cluster.state();
    List<WorkerState> workers = new ArrayList<>();
    for (Member member : state.getMembers()) {
      Report report = reportOf(member);
      workers.add(
          new WorkerState(
              nameOf(member),
              member.uniqueAddress().longUid(),
              member.status().toString(),
              !state.getUnreachable().contains(member),
              report.partitions(),
              report.facts()));
    }
    workers.sort(Comparator.comparing(WorkerState::name));
    return List.copyOf(workers);
  }

  /** Returns the address of a worker, unless it is unreachable. */
  Optional<Address> addressOf(String worker) {
    return reachable()
        .filter(member -> nameOf(member).equals(worker))
        .map(Member::address)
        .findFirst();
  }

  /** Returns whether a reachable worker reports that the first database responds to it. */
  boolean anyHasDatabase() {
    return reachable().anyMatch(member -> reportOf(member).hasDatabase());
  }

  /** Returns whether another worker can take partitions. */
  boolean hasSuccessor() {
    return reachable()
        .anyMatch(
            it ->
                it.status().equals(MemberStatus.up())
                    && !it.address().equals(cluster.selfAddress()));
  }

  boolean isMember(String address) {
    return members(cluster.state()).anyMatch(member -> member.address().toString().equals(address));
  }

  /** Returns a fact of each other member that is up, reachable and has the first database. */
  Stream<String> factsOfOthers(String name) {
    return reachable()
        .filter(it -> it.status().equals(MemberStatus.up()))
        .filter(it -> !it.address().equals(cluster.selfAddress()))
        .map(this::reportOf)
        .filter(Report::hasDatabase)
        .flatMap(report -> Stream.ofNullable(report.facts().get(name)));
  }

  private Stream<Member> reachable() {
    CurrentClusterState state = cluster.state();
    return members(state).filter(member -> !state.getUnreachable().contains(member));
  }

  private static Stream<Member> members(CurrentClusterState state) {
    return StreamSupport.stream(state.getMembers().spliterator(), false);
  }

  private Report reportOf(Member member) {
    return member.uniqueAddress().equals(cluster.selfUniqueAddress())
        ? own
        : reports.getOrDefault(idOf(member), Report.NONE);
  }

  private static String idOf(Member member) {
    return Long.toString(member.uniqueAddress().longUid());
  }

  private static String nameOf(Member member) {
    return member.getRoles().stream()
        .filter(role -> role.startsWith(ROLE))
        .map(role -> role.substring(ROLE.length()))
        .findFirst()
        .orElse(member.address().hostPort());
  }

  /** Parses only the reports that have changed, since each worker changes its own every second. */
  private void changed(Map<String, String> before, Map<String, String> entries) {
    Map<String, Report> read = new HashMap<>();
    entries.forEach(
        (id, json) -> {
          try {
            Report known = json.equals(before.get(id)) ? reports.get(id) : null;
            read.put(id, known != null ? known : JSON.readValue(json, Report.class));
          } catch (JsonProcessingException e) {
            LOG.debug("ignoring an unreadable report of a worker", e);
          }
        });
    reports = read;
  }

  private final class Subscriber extends AbstractActor {
    private Map<String, String> entries = Map.of();

    @Override
    @SuppressWarnings("unchecked") // it subscribes to one key
    public Receive createReceive() {
      return receiveBuilder()
          .match(
              Replicator.Changed.class,
              change -> {
                Map<String, String> before = entries;
                entries =
                    ((Replicator.Changed<LWWMap<String, String>>) change).dataValue().getEntries();
                changed(before, entries);
              })
          .matchAny(other -> {})
          .build();
    }
  }
}
