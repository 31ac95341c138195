package dev.converge.node.extension;

import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.replica.threads.ClassicProps;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.UntypedAbstractActorWithTimers;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.ClusterEvent.MemberUp;
import org.jspecify.annotations.Nullable;

/** Finds the nodes of the cluster's other members, and tells them of this one. */
final class Members extends UntypedAbstractActorWithTimers {
  static final String NAME = "converge";
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final String TICK = "tick";

  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final Member self;
  private final int firstNodes;
  private final boolean hasData;
  private final Consumer<Collection<Member>> start;
  private final Map<String, Member> known = new TreeMap<>();

  /** The members' addresses by the names of their nodes. The node's threads read it too. */
  private final Map<String, Address> addresses = new ConcurrentHashMap<>();

  private final Predicate<String> isBlackholed =
      Blackholes.of((ExtendedActorSystem) getContext().getSystem(), addresses);

  /** Members that have not said where their nodes are. */
  private final Set<Address> silent = new HashSet<>();

  /** Those of the silent members that do not run Converge yet. */
  private final Set<Address> withoutNode = new HashSet<>();

  private boolean isUp;
  private boolean isStarted;
  private @Nullable ConvergeNode node;

  private record Tick() {}

  private Members(NodeConfig config, int firstNodes, Consumer<Collection<Member>> start) {
    this.self = Member.of(config);
    this.firstNodes = firstNodes;
    String[] files = config.dataDir().toFile().list();
    this.hasData = files != null && files.length > 0;
    this.start = start;
  }

  /**
   * Returns the actor's props.
   *
   * @param firstNodes how many have to know of each other before a node without data begins
   * @param start is told the others then, once
   */
  static Props props(NodeConfig config, int firstNodes, Consumer<Collection<Member>> start) {
    return ClassicProps.of(Members.class, () -> new Members(config, firstNodes, start));
  }

  @Override
  public void preStart() {
    cluster.subscribe(
        getSelf(), ClusterEvent.initialStateAsEvents(), MemberUp.class, MemberRemoved.class);
    getTimers().startTimerWithFixedDelay(TICK, new Tick(), PAUSE);
  }

  @Override
  public void postStop() {
    cluster.unsubscribe(getSelf());
  }

  @Override
  public void onReceive(Object message) {
    switch (message) {
      case MemberUp event -> up(event.member().address());
      case MemberRemoved event -> silent.remove(event.member().address());
      case Tick _ -> look();
      case String text -> hear(text);
      case ActorIdentity identity -> identified(identity);
      case ConvergeNode running -> runs(running);
      default -> unhandled(message);
    }
  }

  private void up(Address address) {
    if (address.equals(cluster.selfAddress())) {
      isUp = true;
    } else {
      silent.add(address);
    }
  }

  private void look() {
    for (Address address : silent) {
      ActorSelection other =
          getContext().actorSelection(getSelf().path().toStringWithAddress(address));
      other.tell(self.text(), getSelf());
      if (!isStarted) {
        other.tell(new Identify(address.toString()), getSelf());
      }
    }
    // An empty node that misses a running one would found a second replica set.
    // A member that spoke before this one saw it come up is silent, but known.
    boolean knowsAll =
        silent.stream().allMatch(it -> withoutNode.contains(it) || addresses.containsValue(it))
            && known.size() + 1 >= firstNodes;
    if (isUp && !isStarted && (hasData || knowsAll)) {
      isStarted = true;
      start.accept(List.copyOf(known.values()));
    }
  }

  private void identified(ActorIdentity identity) {
    if (identity.getActorRef().isEmpty()) {
      withoutNode.add(AddressFromURIString.parse(identity.correlationId().toString()));
    }
  }

  private void hear(String text) {
    Member member = Member.parse(text);
    addresses.put(member.name(), getSender().path().address());
    boolean isNew = !member.equals(known.put(member.name(), member));
    if (silent.remove(getSender().path().address()) || isNew) {
      getSender().tell(self.text(), getSelf());
    }
    if (isNew && node != null) {
      introduce(node, member);
    }
  }

  /**
   * Introduces the known members to the started node, whose settings lack those discovered during
   * start-up.
   */
  private void runs(ConvergeNode running) {
    node = running;
    running.faults().follow(isBlackholed);
    known.values().forEach(member -> introduce(running, member));
  }

  private void introduce(ConvergeNode running, Member member) {
    try {
      running.introduce(member.name(), member.remote());
    } catch (IllegalStateException e) {
      getContext().getSystem().log().error("Converge does not replicate: {}", e.getMessage());
    }
  }
}
