package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.Peers;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.membership.state.SharedValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds members that hold different branches of a log. A replica that runs on an older copy of its
 * database can give one member new rows at positions that another has already, and positions alone
 * would never show that. A row is therefore compared wherever a log continues from another source,
 * where it ends, and at each handshake. Each position is a {@link Dot} of an origin and an LSN.
 * Runs on the loop.
 */
public final class LogAudit {
  /** The name of the stored positions at which members have differed, and their topic. */
  static final String STATE = "forked-logs";

  private static final int FORMAT_VERSION = 1;
  private static final int MAX_FORKS = 100;
  private static final int MAX_PENDING = 1_000;
  private static final Logger LOG = Loggers.of(LogAudit.class);

  private final MembershipContext context;
  private final Peers peers;
  private final Supplier<@Nullable Roster> roster;
  private final SharedValue shared;
  private final Set<Dot> forks = new TreeSet<>();
  private final Map<String, Deque<Dot>> pending = new TreeMap<>();
  private final Map<String, Set<Dot>> differing = new TreeMap<>();
  private final Map<String, ReplicaId> incarnations = new TreeMap<>();
  private final Set<String> asked = new HashSet<>();

  /** The peers whose version of the own log stops this member. */
  private final Set<String> witnesses = new HashSet<>();

  public LogAudit(MembershipContext context, Peers peers, Supplier<@Nullable Roster> roster) {
    this.context = context;
    this.peers = peers;
    this.roster = roster;
    this.shared = new SharedValue(context, STATE, () -> encode(forks));
  }

  /** Returns the forks that a journal knows of. May block. */
  public static List<Dot> forksIn(ReplicaLog log) {
    return log.state(STATE).map(LogAudit::decode).orElse(List.of());
  }

  /** Reads the known forks; blocks on the database. */
  public void load() {
    forks.addAll(forksIn(context.log));
    shared.receive(bytes -> decode(bytes).forEach(this::found));
  }

  /** See {@link SharedValue#imported}. */
  public void imported() {
    shared.imported();
  }

  /** Handles a handshake, before which the peer may have replaced its journal. */
  public void met(String peer, VersionVector held) {
    // A new incarnation may be empty, and can be compared only once it is a member again.
    ReplicaId id = context.link.replicaOf(peer).orElse(null);
    boolean isNew = id != null && !id.equals(incarnations.put(peer, id));
    if (witnesses.remove(peer) || isNew) {
      differing.remove(peer);
    }
    forks.forEach(row -> compare(peer, row));
    Roster now = roster.get();
    if (now != null) {
      // Branches of equal length never continue from another source. The handshake itself has
      // compared the logs of these two nodes.
      VersionVector common = held.meet(context.log.held());
      now.set().members().stream()
          .filter(it -> !it.equals(context.self()) && !it.name().equals(peer) && common.get(it) > 0)
          .forEach(it -> compare(peer, new Dot(it, common.get(it))));
    }
  }

  /** Schedules the comparison of a row with every peer. */
  public void compare(Dot row) {
    context.link.peers().forEach(peer -> compare(peer, row));
  }

  /** Schedules the comparison of a row with a peer, for when both have it. */
  public void compare(String peer, Dot row) {
    Deque<Dot> rows = pending.computeIfAbsent(peer, _ -> new ArrayDeque<>());
    if (rows.size() < MAX_PENDING && !rows.contains(row)) {
      rows.add(row);
    }
  }

  /** Advances the comparisons; call it periodically. */
  public void tick() {
    if (!forks.isEmpty()) {
      shared.tick();
    }
    pending.keySet().forEach(this::next);
  }

  private void next(String peer) {
    Roster now = roster.get();
    Deque<Dot> rows = pending.get(peer);
    ReplicaId other = context.link.replicaOf(peer).filter(peers::isAlive).orElse(null);
    // Outside the active set, a journal with another branch is replaced at the return.
    if (now == null
        || rows == null
        || other == null
        || !now.isActive(other)
        || !now.isActive(context.self())) {
      return;
    }
    rows.removeIf(it -> it.sequence() > now.cutOffs().getOrDefault(it.replica(), Long.MAX_VALUE));
    Dot row = rows.stream().filter(context.log.held()::contains).findFirst().orElse(null);
    if (row == null || !peers.isOfSameSet(other) || !asked.add(peer)) {
      return;
    }
    rows.remove(row);
    context.then(
        context.link.hasSameRow(peer, row.replica(), row.sequence()),
        isSame -> {
          asked.remove(peer);
          compared(peer, row, isSame);
          next(peer);
        },
        _ -> {
          compare(peer, row);
          context.later(context.settings.retryInterval().multipliedBy(4), () -> asked.remove(peer));
        });
  }

  /** Records a difference that a handshake has shown. */
  public void differs(String peer, Dot row) {
    witnesses.add(peer);
    compared(peer, row, false);
  }

  private void compared(String peer, Dot row, boolean isSame) {
    Set<Dot> rows = differing.computeIfAbsent(peer, _ -> new TreeSet<>());
    if (isSame) {
      rows.remove(row);
    } else if (rows.add(row)) {
      LOG.error(
          "{} and {} have different versions of row {} of {}",
          context.self(),
          peer,
          row.sequence(),
          row.replica());
      found(row);
    }
  }

  private void found(Dot row) {
    if (forks.size() < MAX_FORKS && forks.add(row)) {
      shared.changed();
      compare(row);
    }
  }

  /** Describes the members that differ from this one, and the remedy. */
  public List<String> notes() {
    Roster now = roster.get();
    if (now == null) {
      return List.of();
    }
    List<String> names = now.set().voters().stream().map(ReplicaId::name).toList();
    List<String> others = new ArrayList<>(names);
    others.removeIf(name -> differing.getOrDefault(name, Set.of()).isEmpty());
    List<String> notes = new ArrayList<>();
    for (String peer : others) {
      Dot row = differing.getOrDefault(peer, Set.of()).iterator().next();
      notes.add(
          "%s%s%s of %s, which has run on an older copy of its data. Each side has writes that the other lacks. Run %s; that node keeps its old journal in the attic"
              .formatted(
                  peer,
                  ReplicasStatus.FORKED,
                  row.sequence(),
                  row.replica(),
                  remedy(peer, 2 * others.size() >= names.size())));
    }
    return notes;
  }

  private String remedy(String peer, boolean isMinority) {
    String there = "'converge rejoin' on " + peer;
    if (witnesses.contains(peer)) {
      return "%s to keep the version of %s, or %s to keep this one"
          .formatted(ReplicasStatus.REJOIN_HERE, peer, there);
    }
    return isMinority ? ReplicasStatus.REJOIN_HERE : there;
  }

  static byte[] encode(Collection<Dot> rows) {
    return VersionedWriter.write(
        FORMAT_VERSION,
        out -> out.list(rows, (o, it) -> o.replica(it.replica()).number(it.sequence())));
  }

  public static List<Dot> decode(byte[] bytes) {
    return VersionedReader.read(
        "the forks of logs",
        FORMAT_VERSION,
        bytes,
        in -> in.list(i -> new Dot(i.replica(), i.number())));
  }
}
