package dev.converge.sharding;

import dev.converge.replica.remote.Region.WorkerState;
import dev.converge.replica.threads.ClassicProps;
import dev.converge.sharding.Message.Reported;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.UntypedAbstractActor;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/**
 * The members of one cluster, with the reports that they send to each other. A report stays
 * readable while its worker is unreachable. Thread-safe; nothing blocks.
 */
final class Directory {
  /** Begins the cluster role that carries a worker's name. */
  static final String ROLE = "converge-node-";

  private static final String INBOX = "converge-reports";

  private final ActorSystem system;
  private final Cluster cluster;

  /** By the member's unique number, so that a restarted worker does not inherit a report. */
  private final Map<Long, Report> reports = new ConcurrentHashMap<>();

  private volatile Report own = Report.NONE;

  /** The members at the last {@link #publish}. Confined to its caller. */
  private Set<Long> informed = Set.of();

  /** What a worker says about itself. Field names are part of the wire format. */
  record Report(List<Integer> partitions, Map<String, String> facts, boolean hasDatabase) {
    static final Report NONE = new Report(List.of(), Map.of(), false);
  }

  Directory(ActorSystem system) {
    this.system = system;
    cluster = Cluster.get(system);
    ((ExtendedActorSystem) system)
        .systemActorOf(
            ClassicProps.of(Inbox.class, () -> new Inbox()).withDispatcher(Exchange.DISPATCHER),
            INBOX);
  }

  /**
   * Sends this worker's report to the members that lack it, and forgets those of former members.
   *
   * @param isRepeated whether to send it to all, because a message can be lost
   */
  void publish(Report report, boolean isRepeated) {
    boolean isForAll = isRepeated || !report.equals(own);
    own = report;
    Reported message = new Reported(cluster.selfUniqueAddress().longUid(), report);
    Set<Long> present = new HashSet<>();
    for (Member member : cluster.state().getMembers()) {
      long id = idOf(member);
      present.add(id);
      if (id != message.member() && (isForAll || !informed.contains(id))) {
        system
            .actorSelection(member.address() + "/system/" + INBOX)
            .tell(message, ActorRef.noSender());
      }
    }
    informed = present;
    if (isRepeated) {
      reports.keySet().retainAll(present);
    }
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

  /** Returns the addresses of the other members that are up and reachable. */
  Stream<Address> others() {
    return otherMembers().map(Member::address);
  }

  /** Returns whether a reachable worker reports that the first database responds to it. */
  boolean anyHasDatabase() {
    return reachable().anyMatch(member -> reportOf(member).hasDatabase());
  }

  /** Returns whether another worker can take partitions. */
  boolean hasSuccessor() {
    return otherMembers().findAny().isPresent();
  }

  boolean isMember(String address) {
    return members(cluster.state()).anyMatch(member -> member.address().toString().equals(address));
  }

  /** Returns a fact of each other member that is up, reachable and has the first database. */
  Stream<String> factsOfOthers(String name) {
    return otherMembers()
        .map(this::reportOf)
        .filter(Report::hasDatabase)
        .flatMap(report -> Stream.ofNullable(report.facts().get(name)));
  }

  private Stream<Member> otherMembers() {
    return reachable()
        .filter(it -> it.status().equals(MemberStatus.up()))
        .filter(it -> !it.address().equals(cluster.selfAddress()));
  }

  private Stream<Member> reachable() {
    CurrentClusterState state = cluster.state();
    return members(state).filter(member -> !state.getUnreachable().contains(member));
  }

  private static Stream<Member> members(CurrentClusterState state) {
    return StreamSupport.stream(state.getMembers().spliterator(), false);
  }

  private Report reportOf(Member member) {
    if (member.uniqueAddress().equals(cluster.selfUniqueAddress())) {
      return own;
    }
    return reports.getOrDefault(idOf(member), Report.NONE);
  }

  private static long idOf(Member member) {
    return member.uniqueAddress().longUid();
  }

  static String nameOf(Member member) {
    return member.getRoles().stream()
        .filter(role -> role.startsWith(ROLE))
        .map(role -> role.substring(ROLE.length()))
        .findFirst()
        .orElse(member.address().hostPort());
  }

  private final class Inbox extends UntypedAbstractActor {
    @Override
    public void onReceive(Object message) {
      switch (message) {
        case Reported it -> reports.put(it.member(), it.report());
        default -> unhandled(message);
      }
    }
  }
}
