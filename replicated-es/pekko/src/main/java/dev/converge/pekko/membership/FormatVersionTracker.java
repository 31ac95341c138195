package dev.converge.pekko.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.wire.Forms;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the {@link ClusterFormatVersion} of an incarnation, and stores it before anything is
 * written in it. Use it on the loop, except for the methods that are thread-safe.
 */
final class FormatVersionTracker {
  static final String STATE = "level";
  private static final Logger LOG = LoggerFactory.getLogger(FormatVersionTracker.class);

  private final MembershipContext context;

  /** The version with all received reports, including those of non-members. */
  private volatile ClusterFormatVersion known = ClusterFormatVersion.FIRST;

  private ClusterFormatVersion stored = ClusterFormatVersion.FIRST;
  private boolean stores;
  private int wanted = Forms.AUTOMATIC;

  /** The callers that wait for the switch to {@link #wanted}. */
  private final List<CompletableFuture<Void>> waiting = new ArrayList<>();

  private volatile Forms own = Forms.FIRST;

  /** The version that the members allowed at the last check. */
  private volatile int allowed;

  /** The members at the last check. */
  private volatile Collection<ReplicaId> lastMembers = List.of();

  /** True once a command's events were written without the mark that keeps them together. */
  private volatile boolean hasUnmarkedCommands;

  FormatVersionTracker(MembershipContext context) {
    this.context = context;
  }

  /** Reads what is stored; may block. */
  void load() {
    stored =
        context
            .log
            .state(STATE)
            .map(ClusterFormatVersion::decode)
            .orElse(ClusterFormatVersion.FIRST);
    take(stored);
  }

  private void take(ClusterFormatVersion next) {
    known = next;
    Forms held = next.own(true, Forms.NEWEST);
    int limit = context.settings.holdsLevel() ? 0 : context.readableFormat.getAsInt();
    own = new Forms(held.written(), Math.max(held.read(), limit));
  }

  /** Returns the format versions that this replica writes and reads. Thread-safe. */
  Forms own() {
    return own;
  }

  /** Records the format versions that a replica writes and reads. */
  void reported(ReplicaId from, Forms forms) {
    ClusterFormatVersion next = known.withReport(from, forms);
    if (!next.equals(known)) {
      take(next);
    }
  }

  /** Records which version these members allow, before the next tick raises it. */
  void look(Collection<ReplicaId> members) {
    lastMembers = members;
    if (own.written() < Math.min(own.read(), Forms.AUTOMATIC)) {
      allowed = known.among(members, context.self(), own, wanted).number();
    }
  }

  /** Returns whether a higher version is allowed and not yet stored. Thread-safe. */
  boolean isRising() {
    return Math.min(allowed, Forms.AUTOMATIC) > own.written();
  }

  /** See {@link dev.converge.pekko.replication.ReplicaState#mayMarkCommands}. Thread-safe. */
  boolean mayMarkCommands() {
    boolean isAllowed =
        own.written() >= Forms.WHOLE_COMMANDS || allows(lastMembers, Forms.WHOLE_COMMANDS);
    if (!isAllowed) {
      hasUnmarkedCommands = true;
    }
    return isAllowed;
  }

  private boolean allows(Collection<ReplicaId> members, int version) {
    return known.among(members, context.self(), own, version).number() >= version;
  }

  /** Switches to a version if all members read it, and otherwise fails {@code done}. */
  void reach(int version, Collection<ReplicaId> members, CompletableFuture<Void> done) {
    if (!allows(members, version)) {
      // Callers that wait for a lower version must not fail with this one.
      done.completeExceptionally(new MembershipException(obstacle(members, version)));
      return;
    }
    wanted = Math.max(wanted, version);
    waiting.add(done);
    tick(members);
  }

  /** Responds to the callers of {@link #reach}, unless the switch is still being stored. */
  private void respond(Collection<ReplicaId> members) {
    if (own.written() >= wanted) {
      waiting.forEach(done -> done.complete(null));
    } else if (allowed < wanted) {
      MembershipException why = new MembershipException(obstacle(members, wanted));
      waiting.forEach(done -> done.completeExceptionally(why));
      wanted = Forms.AUTOMATIC; // a failed request must not end the rollback period later
    } else {
      return;
    }
    waiting.clear();
  }

  private String obstacle(Collection<ReplicaId> members, int version) {
    List<String> behind = new ArrayList<>();
    for (ReplicaId member : members) {
      Forms forms =
          member.equals(context.self()) ? own : known.reports().getOrDefault(member, Forms.FIRST);
      if (forms.read() < version) {
        behind.add(member.name());
      }
    }
    return behind.isEmpty()
        ? "this node is not a member of a cluster yet; retry later"
        : "it needs cluster format version %s, which %s cannot read yet; upgrade every node, and remove converge.upgrade.hold"
            .formatted(version, String.join(", ", behind));
  }

  /** Recomputes the version for the members and stores any change; called periodically. */
  void tick(Collection<ReplicaId> members) {
    lastMembers = members;
    take(known); // the limit may have changed
    ClusterFormatVersion next = known.among(members, context.self(), own, wanted);
    allowed = next.number();
    if (!waiting.isEmpty()) {
      respond(members);
    }
    if (stores || next.equals(stored)) {
      return;
    }
    stores = true;
    context.then(
        context.log.putState(STATE, next.encode()),
        done -> {
          stores = false;
          stored = next;
          if (next.number() > known.number()) {
            LOG.info(
                "all replicas support format version {}, which {} writes from now on;"
                    + " nodes of older releases are rejected",
                next.number(),
                context.self());
            take(new ClusterFormatVersion(next.number(), known.reports()));
          }
          if (!waiting.isEmpty()) {
            tick(members);
          }
        },
        error -> {
          stores = false;
          LOG.debug("cannot store the replicas' format versions; will retry: {}", error.toString());
        });
  }

  /** Returns notes for operators on refused replicas, and on what a lower version costs. */
  List<String> notes() {
    List<String> notes = new ArrayList<>();
    known
        .reports()
        .forEach(
            (replica, forms) -> {
              if (!forms.fits(own)) {
                notes.add(
                    replica.name()
                        + " is rejected: it supports peer protocol versions "
                        + forms
                        + ", and this node "
                        + own
                        + "; upgrade the older node");
              }
            });
    if (hasUnmarkedCommands && !allows(lastMembers, Forms.WHOLE_COMMANDS)) {
      notes.add(
          "the events of a command are not yet set aside together, so a command can take effect in part: "
              + obstacle(lastMembers, Forms.WHOLE_COMMANDS));
    }
    return notes;
  }

  /** Returns the progress of an upgrade, for operators. */
  ReplicasStatus.Forms status(Collection<ReplicaId> members) {
    Map<ReplicaId, Integer> read = new TreeMap<>();
    for (ReplicaId member : members) {
      read.put(member, known.reports().getOrDefault(member, Forms.FIRST).read());
    }
    read.put(context.self(), context.settings.holdsLevel() ? Forms.NEWEST : own.read());
    return new ReplicasStatus.Forms(
        own.written(), context.settings.holdsLevel() && own.read() < Forms.NEWEST, read);
  }
}
