package dev.converge.replica.membership.suspension;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.ReplicasSettings;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks which members have {@link ReplicasSettings#suspendAfter}. Suspension changes a guarantee,
 * so it needs the setting on all of them. The list is stored, because the member in question is
 * down when it matters. Runs on the loop.
 */
public final class SuspensionConsent {
  /** The name of the stored list, and the topic on which a member that has the setting sends it. */
  static final String STATE = "suspension-consent";

  private static final int FORMAT_VERSION = 1;

  private final MembershipContext context;
  private final boolean isOn;

  /** The names of the peers that had the setting when they last responded. */
  private final Set<String> consenting = new TreeSet<>();

  private final Set<String> asked = new HashSet<>();
  private final Set<String> responded = new HashSet<>();
  private boolean isStored = true;

  public SuspensionConsent(MembershipContext context) {
    this.context = context;
    this.isOn = !context.settings.suspendAfter().isZero();
  }

  /** Reads the list and begins to respond; blocks on the database. */
  public void load() {
    context.log.state(STATE).map(SuspensionConsent::decode).ifPresent(consenting::addAll);
    context.link.onAsk(
        STATE,
        (_, _) -> CompletableFuture.completedFuture(isOn ? encode(consenting) : new byte[0]));
  }

  /** Handles a handshake, before which the peer may have restarted with other settings. */
  public void met(String peer) {
    asked.remove(peer);
  }

  /** Asks the members, and stores their responses; call it periodically. */
  public void tick(Roster roster) {
    if (!applies(roster)) {
      return;
    }
    for (ReplicaId member : roster.set().voters()) {
      if (context.link.isReachable(member.name()) && asked.add(member.name())) {
        ask(member.name());
      }
    }
    if (!isStored) {
      isStored = true;
      context.then(context.log.putState(STATE, encode(consenting)), _ -> {}, _ -> isStored = false);
    }
  }

  private void ask(String peer) {
    Duration limit = context.settings.patience();
    context.then(
        context
            .link
            .ask(peer, STATE, new byte[0], limit)
            .thenApply(bytes ->
                Optional.of(bytes).filter(it -> it.length > 0).map(SuspensionConsent::decode)),
        theirs -> {
          Set<String> before = Set.copyOf(consenting);
          responded.add(peer);
          consenting.remove(peer);
          if (theirs.isPresent()) {
            consenting.add(peer);
            // A node that has just joined may never have met the member that is down.
            theirs.get().stream()
                .filter(name -> !responded.contains(name))
                .forEach(consenting::add);
          }
          isStored &= before.equals(consenting);
        },
        _ -> context.later(limit, () -> asked.remove(peer)));
  }

  /** Of two members, neither is a majority. */
  private boolean applies(Roster roster) {
    return isOn && roster.set().voters().size() > 2;
  }

  private List<String> missing(Roster roster) {
    return roster.active().voters().stream()
        .map(ReplicaId::name)
        .filter(name -> !name.equals(context.self().name()) && !consenting.contains(name))
        .toList();
  }

  /** Returns whether a silent member may be suspended. */
  public boolean isGiven(Roster roster) {
    return applies(roster) && missing(roster).isEmpty();
  }

  /** Returns whether the others may have suspended this replica while it was down or joining. */
  public boolean mayHaveSuspended(Roster roster) {
    return applies(roster);
  }

  /** Tells operators if the setting has no effect. */
  public Optional<String> note(Roster roster) {
    if (!applies(roster) || isGiven(roster)) {
      return Optional.empty();
    }
    return Optional.of(
        "converge.replicas.suspend-after has no effect yet: set it on "
            + String.join(", ", missing(roster))
            + " too");
  }

  static byte[] encode(Set<String> names) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.list(names, VersionedWriter::text));
  }

  public static List<String> decode(byte[] bytes) {
    return VersionedReader.read(
        "the members that allow suspension",
        FORMAT_VERSION,
        bytes,
        in -> in.list(VersionedReader::text));
  }
}
