package dev.converge.pekko.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.membership.Roster;
import dev.converge.pekko.membership.codec.VersionedReader;
import dev.converge.pekko.membership.codec.VersionedWriter;
import dev.converge.pekko.wire.Forms;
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
final class SuspensionConsent {
  /** The name of the stored list, and the topic on which a member that has the setting sends it. */
  static final String STATE = "suspension-consent";

  private static final int FORMAT_VERSION = 1;

  /**
   * Before cluster format 5, each return adds a log, and cursors name the logs of all partitions.
   * Beyond 1,000 they are refused, and a feed's cursor outgrows a URL before that.
   */
  private static final int MAX_LOGS_IN_FORMAT_4 = 600;

  private final MembershipContext context;
  private final FormatVersionTracker formatVersion;
  private final boolean isOn;

  /** The names of the peers that had the setting when they last responded. */
  private final Set<String> consenting = new TreeSet<>();

  private final Set<String> asked = new HashSet<>();
  private final Set<String> responded = new HashSet<>();
  private boolean isStored = true;

  SuspensionConsent(MembershipContext context, FormatVersionTracker formatVersion) {
    this.context = context;
    this.formatVersion = formatVersion;
    this.isOn = !context.settings.suspendAfter().isZero();
  }

  /** Reads the list and begins to respond; blocks on the database. */
  void load() {
    context.log.state(STATE).map(SuspensionConsent::decode).ifPresent(consenting::addAll);
    context.link.onAsk(
        STATE,
        (from, body) -> CompletableFuture.completedFuture(isOn ? encode(consenting) : new byte[0]));
  }

  /** Handles a handshake, before which the peer may have restarted with other settings. */
  void met(String peer) {
    asked.remove(peer);
  }

  /** Asks the members, and raises the cluster format once all agree; call it periodically. */
  void tick(Roster roster) {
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
      context.then(
          context.log.putState(STATE, encode(consenting)), done -> {}, error -> isStored = false);
    }
    if (!hasFormat() && missing(roster).isEmpty()) {
      formatVersion.reach(Forms.RETURNS, roster.set().members(), new CompletableFuture<>());
    } else if (hasFormat() && formatVersion.own().written() < Forms.REOPENING) {
      formatVersion.reach(Forms.REOPENING, roster.set().members(), new CompletableFuture<>());
    }
  }

  private void ask(String peer) {
    Duration limit = context.settings.patience();
    context.then(
        context
            .link
            .ask(peer, STATE, new byte[0], limit)
            .thenApply(
                bytes ->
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
        error -> context.later(limit, () -> asked.remove(peer)));
  }

  /** Of two members, neither is a majority. */
  private boolean applies(Roster roster) {
    return isOn && roster.set().voters().size() > 2;
  }

  private boolean hasFormat() {
    return formatVersion.own().written() >= Forms.RETURNS;
  }

  private List<String> missing(Roster roster) {
    return roster.active().voters().stream()
        .map(ReplicaId::name)
        .filter(name -> !name.equals(context.self().name()) && !consenting.contains(name))
        .toList();
  }

  /** Returns whether a silent member may be suspended. */
  boolean isGiven(Roster roster) {
    return applies(roster) && hasFormat() && missing(roster).isEmpty() && hasRoom(roster);
  }

  /** Returns whether a suspended member without a tail may keep its incarnation. */
  boolean allowsReopening() {
    return formatVersion.own().written() >= Forms.REOPENING;
  }

  private boolean hasRoom(Roster roster) {
    int logs = roster.set().members().size() + roster.cutOffs().size();
    return allowsReopening() || logs < MAX_LOGS_IN_FORMAT_4 / context.host.partitions();
  }

  /** Returns whether the others may have suspended this replica while it was down or joining. */
  boolean mayHaveSuspended(Roster roster) {
    return applies(roster) && (hasFormat() || roster.set().epoch() > 0);
  }

  /** Tells operators if the setting has no effect. */
  Optional<String> note(Roster roster) {

    if (!applies(roster) || isGiven(roster)) {
      return Optional.empty();
    }
    List<String> missing = missing(roster);
    return Optional.of(
        "converge.replicas.suspend-after has no effect yet: "
            + (missing.isEmpty()
                ? "it needs cluster format version "
                    + (hasFormat() ? Forms.REOPENING : Forms.RETURNS)
                    + "; upgrade every node, and remove converge.upgrade.hold"
                : "set it on " + String.join(", ", missing) + " too, with version 0.5.0 or later"));
  }

  static byte[] encode(Set<String> names) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.list(names, VersionedWriter::text));
  }

  static List<String> decode(byte[] bytes) {
    return VersionedReader.read(
        "the members that allow suspension",
        FORMAT_VERSION,
        bytes,
        in -> in.list(VersionedReader::text));
  }
}
