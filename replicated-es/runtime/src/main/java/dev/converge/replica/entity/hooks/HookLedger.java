package dev.converge.replica.entity.hooks;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EntityType;
import dev.converge.replica.wire.CborRecords;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows about hooks in the whole cluster: where each type's hook began, and the
 * progress in each log. Nodes exchange and store it, so that any of them can take over the log of a
 * retired replica. Thread-safe; no I/O.
 */
final class HookLedger {
  /** The most failing entities of one log in a message to a peer. */
  private static final int SENT_ENTITIES = 100;

  /** {type → {origin → LSN}}: a type's hook is for the rows after these. */
  private final Map<String, VersionVector> starts = new ConcurrentHashMap<>();

  /** The entity types to which a reaction of this group has sent a command, on any node. */
  private final Set<String> targets = new ConcurrentSkipListSet<>();

  private final Map<String, Long> done = new TreeMap<>();
  private final Map<String, HookProgress> logs = new TreeMap<>();

  /**
   * The stored and sent form. One that 0.2.0 has stored has only {@code done}.
   *
   * @param done {origin → LSN} up to which no event waits
   * @param targets the entity types that the group sends commands to
   */
  record Report(
      Map<String, Long> done,
      @Nullable Map<String, String> starts,
      @Nullable Map<String, HookProgress> logs,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable List<String> targets) {
    Report {
      targets = targets == null ? null : List.copyOf(targets);
      done = Map.copyOf(done);
      starts = starts == null ? null : Map.copyOf(starts);
      logs = logs == null ? null : Map.copyOf(logs);
    }
  }

  /** Creates a ledger with the contents of a stored report, if there is one. */
  HookLedger(@Nullable Report stored) {
    if (stored != null) {
      addProgress(stored);
      if (stored.starts() != null) {
        stored.starts().forEach((type, start) -> starts.put(type, CborRecords.vector(start)));
      }
    }
  }

  /**
   * Applies the deployed types. A type that is not hosted keeps its start: its plug-in may have
   * failed to load, and its events must not be dropped for that.
   *
   * @param start where new hooks begin
   */
  void deploy(Collection<EntityType<?, ?, ?>> types, HookGroup group, VersionVector start) {
    for (EntityType<?, ?, ?> type : types) {
      if (!group.covers(type)) {
        starts.remove(type.name());
      } else {
        starts.putIfAbsent(type.name(), start);
      }
    }
  }

  /** Returns whether a type had a hook in this group when the types were last deployed. */
  boolean hasStart(String type) {
    return starts.containsKey(type);
  }

  /** Returns whether any type, hosted or not, has a hook. */
  boolean hasStarts() {
    return !starts.isEmpty();
  }

  /** Lets all hooks begin after the history that a joining node has imported. */
  void imported(VersionVector held) {
    starts.replaceAll((_, _) -> held);
  }

  /** Returns whether a row of this type is one for its hook. */
  boolean isHooked(String type, ReplicaId origin, long lsn) {
    VersionVector start = starts.get(type);
    return start != null && lsn > start.get(origin);
  }

  /**
   * Adds a peer's report. In other replicas' logs the earliest start of any node counts: a node
   * that joined later must still deliver the events that a retired replica left undone.
   *
   * @throws WireException if it is malformed
   */
  synchronized void merge(Report report, ReplicaId self) {
    addProgress(report);
    Map<String, String> theirs = Objects.requireNonNullElse(report.starts(), Map.of());
    starts.replaceAll((type, ours) -> {
      String text = theirs.get(type);
      if (text == null) {
        return ours;
      }
      VersionVector earliest = ours.meet(CborRecords.vector(text));
      return ours.get(self) == 0 ? earliest : earliest.with(self, ours.get(self));
    });
  }

  /** Returns the entity types to which this group is known to send commands. */
  Set<String> targets() {
    return Set.copyOf(targets);
  }

  /** Records the types of some commands; returns whether one of them is new. */
  boolean addTargets(Collection<String> types) {
    return targets.addAll(types);
  }

  private void addProgress(Report report) {
    if (report.targets() != null) {
      targets.addAll(report.targets());
    }
    report.done().forEach((origin, lsn) -> done.merge(origin, lsn, Math::max));
    if (report.logs() != null) {
      report.logs().forEach(this::addProgress);
    }
  }

  private void addProgress(String origin, HookProgress progress) {
    logs.merge(origin, progress, (old, other) -> other.sequence() > old.sequence() ? other : old);
    done.merge(origin, progress.doneUpTo(), Math::max);
  }

  /** Records progress that this node has stored; it replaces a shortened copy of itself. */
  synchronized void put(ReplicaId origin, HookProgress progress) {
    logs.computeIfPresent(
        origin.toString(), (_, old) -> old.sequence() > progress.sequence() ? old : null);
    addProgress(origin.toString(), progress);
  }

  /** Records a mark up to which no event of a log waits. */
  synchronized void put(ReplicaId origin, long lsn) {
    done.merge(origin.toString(), lsn, Math::max);
  }

  /** Returns whether any node has reported on a log. */
  synchronized boolean knows(ReplicaId origin) {
    return done.containsKey(origin.toString());
  }

  /** Returns the progress from which a log is continued. */
  synchronized HookProgress progress(ReplicaId origin) {
    long start = starts.values().stream().mapToLong(one -> one.get(origin)).min().orElse(0);
    return logs.getOrDefault(origin.toString(), HookProgress.NONE)
        .withDoneUpTo(Math.max(start, done.getOrDefault(origin.toString(), 0L)));
  }

  /** Removes an erased entity, with its error message. */
  synchronized void forget(String key) {
    logs.replaceAll((_, log) -> log.waits(key, Long.MAX_VALUE) ? log.without(key) : log);
  }

  /**
   * Returns the report for a peer.
   *
   * @param withStarts false while this node joins, when its starts are not known yet
   */
  synchronized Report report(boolean withStarts) {
    Map<String, HookProgress> sent = new TreeMap<>(logs);
    sent.replaceAll((_, log) -> log.limitedTo(SENT_ENTITIES));
    return new Report(done, withStarts ? startTexts() : Map.of(), sent, List.copyOf(targets));
  }

  /** Returns the complete report, for a backup. */
  synchronized Report complete() {
    return new Report(done, startTexts(), logs, List.copyOf(targets));
  }

  private Map<String, String> startTexts() {
    Map<String, String> texts = new TreeMap<>();
    starts.forEach((type, start) -> texts.put(type, CborRecords.vector(start)));
    return texts;
  }
}
