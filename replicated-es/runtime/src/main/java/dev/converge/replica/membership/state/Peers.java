package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.Message;
import dev.converge.replica.membership.codec.NodeDescription;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The peers that this node has met, with their status and addresses. */
public final class Peers {
  private static final String STATE = "addresses";
  private static final int FORMAT_VERSION = 1;
  private static final Logger LOG = Loggers.of(Peers.class);

  private final MembershipContext context;
  private final TreeSet<String> configured;
  private final PeerSets sets;
  private final Supplier<NodeDescription.State> state;
  private final Supplier<TreeSet<ReplicaId>> first;
  private final Map<String, Bootstrap.Peer> met = new TreeMap<>();
  private final Map<String, String> addresses = new TreeMap<>();

  /** The peers whose last status message had an epoch. */
  private final Set<String> withEpoch = new HashSet<>();

  /**
   * Creates an empty list of peers.
   *
   * @param state this node's membership state
   * @param first the members of epoch 0, if there are any
   */
  public Peers(
      MembershipContext context,
      Supplier<NodeDescription.State> state,
      Supplier<TreeSet<ReplicaId>> first) {
    this.context = context;
    this.state = state;
    this.first = first;
    this.configured = new TreeSet<>(context.link.peers());
    configured.add(context.self().name());
    this.sets = new PeerSets(context, configured);
  }

  public PeerSets sets() {
    return sets;
  }

  public TreeSet<String> configured() {
    return configured;
  }

  /** Reads what was learned before; may block. */
  public void load() {
    sets.load();
    String own = context.settings.address();
    if (own != null) {
      addresses.put(context.self().name(), own);
    }
    context
        .log
        .state(STATE)
        .ifPresent(bytes ->
            VersionedReader.read("addresses", FORMAT_VERSION, bytes, NodeDescription::addresses)
                .forEach(addresses::putIfAbsent));
  }

  /** Connects to the peers whose addresses were stored. */
  public void start() {
    sets.start();
    addresses.forEach(this::connect);
  }

  private void connect(String name, String address) {
    if (!configured.contains(name)) {
      context.link.addPeer(name, address);
    }
  }

  public Map<String, String> addresses() {
    return addresses;
  }

  public NodeDescription description() {
    return new NodeDescription(state.get(), first.get(), configured, addresses);
  }

  /** Records a peer's description. */
  public void described(ReplicaId peer, NodeDescription description) {
    met.put(peer.name(), new Bootstrap.Peer(peer, description));
    sets.heard(peer.name(), new SetName(description.first()));
    if (!sets.isForeign(peer.name())) {
      learn(peer.name(), description.addresses());
    }
  }

  /** Learns addresses from a peer, which is the authority on its own. */
  public void learn(String from, Map<String, String> more) {
    boolean changed = false;
    for (Map.Entry<String, String> e : more.entrySet()) {
      String name = e.getKey();
      boolean isNew =
          !name.equals(context.self().name())
              && (name.equals(from)
                  ? !e.getValue().equals(addresses.get(name))
                  : !addresses.containsKey(name));
      if (isNew) {
        addresses.put(name, e.getValue());
        connect(name, e.getValue());
        changed = true;
      }
    }
    if (changed) {
      store();
      sendDescription(true);
    }
  }

  /** Disconnects from a permanently removed node. */
  public void forget(String name) {
    if (addresses.remove(name) != null) {
      store();
    }
    met.remove(name);
    context.link.removePeer(name);
  }

  private void store() {
    byte[] bytes =
        VersionedWriter.write(
            FORMAT_VERSION,
            out -> out.list(addresses.entrySet(), (o, e) -> o.text(e.getKey()).text(e.getValue())));
    context.then(
        context.log.putState(STATE, bytes),
        _ -> {},
        error ->
            LOG.warn(
                "cannot store peer addresses: {}; they will be discovered again",
                error.toString()));
  }

  /** Returns the replica that last answered to a name, with its description. */
  public Bootstrap.@Nullable Peer met(String name) {
    return met.get(name);
  }

  /** Returns whether this exact incarnation belongs to the same replica set as this one. */
  public boolean isOfSameSet(ReplicaId peer) {
    Bootstrap.Peer known = met.get(peer.name());
    return known != null
        && known.id().equals(peer)
        && known.description().state() == NodeDescription.State.FORMED
        && known.description().first().equals(first.get());
  }

  /** Returns whether this exact incarnation is reachable. */
  public boolean isAlive(ReplicaId replica) {
    return context.link.isReachable(replica.name())
        && context.link.replicaOf(replica.name()).filter(replica::equals).isPresent();
  }

  /** Returns whether a member, or the successor that has its vote, is reachable. */
  public boolean isSeatTaken(ReplicaId member, Roster roster) {
    return context
        .link
        .replicaOf(member.name())
        .filter(peer -> isAlive(peer) && isOfSameSet(peer) && member.equals(roster.seatOf(peer)))
        .isPresent();
  }

  /** Returns whether a reachable peer belongs to this replica's set, and so has data to copy. */
  public boolean reachesMember() {
    return met.values().stream()
        .anyMatch(it ->
            it.description().state() == NodeDescription.State.FORMED
                && isAlive(it.id())
                && !sets.isForeign(it.id().name()));
  }

  /** Sends this node's membership state to the peers. */
  public void sendDescription(boolean all) {
    for (String peer : context.link.peers()) {
      if (context.link.isReachable(peer)) {
        boolean isSame = context.link.replicaOf(peer).filter(this::isOfSameSet).isPresent();
        if (all || (!isSame && !awaitsJoin(peer))) {
          send(peer, new Message.Hello(description(), !isSame));
        }
      }
    }
  }

  /** Records the epoch that a peer has reported; -1 if it has none. */
  public void reported(String peer, long epoch) {
    if (epoch < 0) {
      withEpoch.remove(peer);
    } else {
      withEpoch.add(peer);
    }
  }

  /**
   * Returns whether nothing changes between this node and a peer until one of them has joined.
   * Asking meanwhile would take much of a narrow link from the copy.
   */
  private boolean awaitsJoin(String peer) {
    Bootstrap.Peer known = met.get(peer);
    NodeDescription.State there = known == null ? null : known.description().state();
    return state.get() == NodeDescription.State.JOINING
        ? there == NodeDescription.State.FORMED
        : state.get() == NodeDescription.State.FORMED
            && there == NodeDescription.State.JOINING
            && !withEpoch.contains(peer);
  }

  public void send(String peer, Message message) {
    context.link.send(peer, Message.encode(message));
  }

  /** Decodes a node description; logs a warning and returns null if it is unreadable. */
  public static @Nullable NodeDescription decode(String peer, byte[] description) {
    try {
      return NodeDescription.decode(description);
    } catch (WireException e) {
      LOG.warn("cannot decode the handshake of {}: {}", peer, e.getMessage());
      return null;
    }
  }
}
