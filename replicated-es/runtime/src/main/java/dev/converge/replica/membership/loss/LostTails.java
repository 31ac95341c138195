package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.SharedValue;
import dev.converge.replica.wire.PublicIncarnations;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tells the rows beyond a cut-off that were lost with a disk from those that were recovered at
 * other positions. Each new incarnation announces how much of its predecessors' logs it has. Runs
 * on the loop, except for {@link #includeAny}, which is thread-safe.
 */
public final class LostTails {
  /** The name of the stored announcements, and the topic on which they are sent. */
  static final String STATE = "inherited-logs";

  private static final int FORMAT_VERSION = 1;
  private static final int MOST = 100;

  private final MembershipContext context;
  private final SharedValue shared;

  /** The ends of the former logs that each incarnation began with. */
  private volatile Map<ReplicaId, VersionVector> inherited = Map.of();

  public LostTails(MembershipContext context) {
    this.context = context;
    this.shared = new SharedValue(context, STATE, () -> encode(inherited));
  }

  /** Reads the announcements; blocks on the database. */
  public void load() {
    context.log.state(STATE).map(LostTails::decode).ifPresent(stored -> inherited = stored);
    shared.receive(bytes -> merge(decode(bytes)));
  }

  /** Announces what this incarnation can recover. Call it before it has released a former log. */
  public void announce(List<ReplicaLog> formerLogs) {
    VersionVector ends = VersionVector.empty();
    for (ReplicaLog former : formerLogs) {
      ends = ends.with(former.self(), former.held().get(former.self()));
    }
    merge(Map.of(context.self(), ends));
    shared.tick();
  }

  private void merge(Map<ReplicaId, VersionVector> more) {
    Map<ReplicaId, VersionVector> all = new TreeMap<>(inherited);
    more.forEach((replica, ends) -> all.merge(replica, ends, VersionVector::merge));
    all.keySet().stream()
        .sorted(Comparator.comparingLong(PublicIncarnations::millisOf).reversed())
        .skip(MOST)
        .toList()
        .forEach(all::remove);
    if (!all.equals(inherited)) {
      inherited = all;
      shared.changed();
    }
  }

  /** Returns the ends of the former logs that later incarnations have announced. */
  VersionVector ends() {
    return inherited.values().stream().reduce(VersionVector.empty(), VersionVector::merge);
  }

  /** See {@link SharedValue#imported}. */
  public void imported() {
    shared.imported();
  }

  /** Stores and sends what is new; call it periodically. */
  public void tick() {
    if (!inherited.isEmpty()) {
      shared.tick();
    }
  }

  /**
   * Returns whether some of these rows, {origin → LSN}, belong to a retired replica, and no member
   * has or recovers them. A successor that has announced nothing is trusted.
   */
  public boolean includeAny(VersionVector rows, Membership membership) {
    for (Map.Entry<ReplicaId, Long> row : rows.entries().entrySet()) {
      ReplicaId origin = row.getKey();
      long cutOff = membership.roster().cutOffs().getOrDefault(origin, Long.MAX_VALUE);
      if (row.getValue() > cutOff && !membership.set().contains(origin)) {
        ReplicaId successor = membership.roster().successorOf(origin);
        VersionVector ends = successor == null ? VersionVector.empty() : inherited.get(successor);
        if (ends != null && ends.get(origin) < row.getValue()) {
          return true;
        }
      }
    }
    return false;
  }

  static byte[] encode(Map<ReplicaId, VersionVector> inherited) {
    return VersionedWriter.write(
        FORMAT_VERSION,
        out ->
            out.list(
                inherited.entrySet(), (o, it) -> o.replica(it.getKey()).vector(it.getValue())));
  }

  public static Map<ReplicaId, VersionVector> decode(byte[] bytes) {
    Map<ReplicaId, VersionVector> inherited = new TreeMap<>();
    VersionedReader.read(
            "the inherited logs",
            FORMAT_VERSION,
            bytes,
            in -> in.list(i -> Map.entry(i.replica(), i.vector())))
        .forEach(it -> inherited.put(it.getKey(), it.getValue()));
    return inherited;
  }
}
