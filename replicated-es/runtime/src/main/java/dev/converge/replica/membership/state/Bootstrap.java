package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Step;
import dev.converge.replica.membership.codec.Message;
import dev.converge.replica.membership.codec.NodeDescription;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The protocol that forms the first replica set. An immutable state and its step function; what is
 * in {@link Durable} is stored before the effects of a step are carried out.
 *
 * <p>Incarnations are made with the databases, so who is in the first set is not known from the
 * configuration. One node, the <em>founder</em>, the smallest name in the configuration, makes the
 * set of the incarnations it has met, after each of them has <em>pledged</em> to follow no earlier
 * incarnation of the founder. All others adopt a set that they learn of and that contains them. Why
 * this is safe is in replicated-es/DESIGN.md, "The replica set".
 *
 * <table>
 * <caption>Transitions</caption>
 * <tr><th>is</th><th>on</th><th>becomes</th><th>effects</th></tr>
 * <tr><td>unformed</td><td>Started, no peers are configured</td><td>formed</td><td>Form</td></tr>
 * <tr><td>unformed founder</td><td>Described or Tick, all peers are there, unformed, configured as this
 *   one</td><td>pledged to itself</td><td>PledgeRequest to those who have not pledged</td></tr>
 * <tr><td>unformed founder</td><td>Pledged, the last</td><td>formed</td><td>Form</td></tr>
 * <tr><td>unformed, pledged to no later incarnation</td><td>PledgeRequested by the founder</td>
 *   <td>pledged to it</td><td>Pledge</td></tr>
 * <tr><td>unformed</td><td>Described, a set with this incarnation in it</td><td>formed</td>
 *   <td>Form</td></tr>
 * <tr><td>unformed</td><td>Described, a set without it</td><td>joining</td><td>Join</td></tr>
 * <tr><td>joining, formed</td><td>anything</td><td>as it was</td><td></td></tr>
 * </table>
 *
 * @param self this replica
 * @param configured the names of all configured nodes, the own one among them
 * @param durable what has to survive a crash
 * @param peers the peers that were met, by name
 * @param pledges the replicas that have pledged to this founder
 */
public record Bootstrap(
    ReplicaId self,
    NavigableSet<String> configured,
    Durable durable,
    Map<String, Peer> peers,
    NavigableSet<ReplicaId> pledges) {

  /**
   * The state that must survive a crash.
   *
   * @param pledged the founder that this node follows
   * @param formed the first set; from then on {@code Membership} keeps it
   * @param joining it is to join a set that others have formed
   */
  public record Durable(@Nullable ReplicaId pledged, @Nullable ReplicaSet formed, boolean joining) {
    public static final Durable NONE = new Durable(null, null, false);
    private static final int FORMAT_VERSION = 1;

    public byte[] encode() {
      return VersionedWriter.write(
          FORMAT_VERSION, out -> out.maybe(pledged, VersionedWriter::replica).flag(joining));
    }

    public static Durable decode(byte[] bytes) {
      return VersionedReader.read(
          "the cluster formation state",
          FORMAT_VERSION,
          bytes,
          in -> new Durable(in.maybe(VersionedReader::replica), null, in.flag()));
    }

    boolean isOpen() {
      return formed == null && !joining;
    }
  }

  /** The replica that was met under a configured name. */
  public record Peer(ReplicaId id, NodeDescription description) {}

  /** An input to the state machine. */
  public sealed interface Input {
    /** The process starts. */
    record Started() implements Input {}

    /** A peer has described its membership state. */
    record Described(ReplicaId peer, NodeDescription description) implements Input {}

    /** A founder asks for a pledge. */
    record PledgeRequested(ReplicaId founder, NavigableSet<ReplicaId> members) implements Input {}

    /** A peer has pledged. */
    record Pledged(ReplicaId peer, ReplicaId founder) implements Input {}

    /** Time for another try: messages may have been lost. */
    record Tick() implements Input {}
  }

  /** An effect for the shell to carry out. */
  public sealed interface Effect {
    /** A message to send; it may be lost. */
    record Send(String peer, Message message) implements Effect {}

    /** The decision on the first set. */
    record Form(ReplicaSet first) implements Effect {}

    /** Others have formed a set without this incarnation: join it. */
    record Join() implements Effect {}
  }

  public Bootstrap {
    configured = Collections.unmodifiableNavigableSet(new TreeSet<>(configured));
    if (!configured.contains(self.name())) {
      throw new IllegalArgumentException(self + " is not among " + configured);
    }
  }

  public static Bootstrap start(ReplicaId self, NavigableSet<String> configured, Durable durable) {
    return new Bootstrap(self, configured, durable, Map.of(), new TreeSet<>());
  }

  public String founder() {
    return configured.first();
  }

  private boolean isFounder() {
    return founder().equals(self.name());
  }

  public Step<Bootstrap, Effect> step(Input input) {
    if (!durable.isOpen()) {
      return stay(this);
    }
    return switch (input) {
      case Input.Described described -> described(described.peer(), described.description());
      case Input.PledgeRequested asked -> pledgeRequested(asked.founder(), asked.members());
      case Input.Pledged pledged -> pledged(pledged.peer(), pledged.founder());
      case Input.Started _, Input.Tick _ ->
          configured.size() == 1 ? form(ReplicaSet.first(List.of(self))) : found();
    };
  }

  private static Step<Bootstrap, Effect> stay(Bootstrap state) {
    return new Step<>(state, List.of());
  }

  private Bootstrap with(Durable now) {
    return new Bootstrap(self, configured, now, peers, pledges);
  }

  private Step<Bootstrap, Effect> form(ReplicaSet first) {
    return new Step<>(
        with(new Durable(durable.pledged(), first, false)), List.of(new Effect.Form(first)));
  }

  private Step<Bootstrap, Effect> described(ReplicaId peer, NodeDescription description) {
    TreeMap<String, Peer> more = new TreeMap<>(peers);
    more.put(peer.name(), new Peer(peer, description));
    Bootstrap now = new Bootstrap(self, configured, durable, more, pledges);
    if (description.state() != NodeDescription.State.FORMED) {
      return now.found();
    }
    ReplicaSet first = ReplicaSet.first(description.first());
    if (!first.contains(self)) {
      return new Step<>(
          now.with(new Durable(durable.pledged(), null, true)), List.of(new Effect.Join()));
    }
    // A founder that restarted without its disk may be about to form another set.
    return isOverruled(first.members().first()) ? stay(now) : now.form(first);
  }

  private boolean isOverruled(ReplicaId founder) {
    ReplicaId pledged = durable.pledged();
    return pledged != null
        && pledged.name().equals(founder.name())
        && pledged.incarnation() > founder.incarnation();
  }

  private Step<Bootstrap, Effect> pledgeRequested(
      ReplicaId founder, NavigableSet<ReplicaId> members) {
    if (!founder.name().equals(founder()) || !members.contains(self) || isOverruled(founder)) {
      return stay(this);
    }
    return new Step<>(
        with(new Durable(founder, null, false)),
        List.of(new Effect.Send(founder.name(), new Message.Pledge(founder))));
  }

  private Step<Bootstrap, Effect> pledged(ReplicaId peer, ReplicaId founder) {
    if (!founder.equals(self)) {
      return stay(this);
    }
    TreeSet<ReplicaId> more = new TreeSet<>(pledges);
    more.add(peer);
    return new Bootstrap(self, configured, durable, peers, more).found();
  }

  /** Takes the founder's next step, if this node is the founder and nothing is missing. */
  private Step<Bootstrap, Effect> found() {
    if (!isFounder() || waitsFor() != null) {
      return stay(this);
    }
    TreeSet<ReplicaId> members = new TreeSet<>();
    members.add(self);
    configured.forEach(name -> {
      Peer peer = peers.get(name);
      if (peer != null) {
        members.add(peer.id());
      }
    });
    List<Effect> asks = new ArrayList<>();
    for (ReplicaId member : members) {
      if (!member.equals(self) && !pledges.contains(member)) {
        asks.add(new Effect.Send(member.name(), new Message.PledgeRequest(members)));
      }
    }
    return asks.isEmpty()
        ? form(ReplicaSet.first(members))
        : new Step<>(with(new Durable(self, null, false)), asks);
  }

  /** Explains why no set is formed yet; null if nothing prevents it. */
  public @Nullable String waitsFor() {
    for (String name : configured) {
      Peer peer = peers.get(name);
      if (name.equals(self.name())) {
        continue;
      }
      if (peer == null) {
        return name + " has not been reached yet";
      }
      if (peer.description().state() == NodeDescription.State.JOINING) {
        return name + " is about to join another replica set";
      }
      if (!peer.description().configured().equals(configured)) {
        return name
            + " is configured with the nodes "
            + peer.description().configured()
            + ", but this node with "
            + configured
            + "; configure the same list on all nodes";
      }
    }
    ReplicaId pledged = durable.pledged();
    return pledged == null || configured.contains(pledged.name())
        ? null
        : "this node follows " + pledged + ", which is no longer configured";
  }

  /** Returns whether every configured peer has reported that it belongs to no set. */
  public boolean isKnownToBeFirst() {
    return configured.stream()
        .allMatch(name -> name.equals(self.name()) || peers.containsKey(name));
  }
}
