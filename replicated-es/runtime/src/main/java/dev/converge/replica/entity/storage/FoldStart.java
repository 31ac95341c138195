package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.snapshot.SnapshotCodec;
import dev.converge.replica.snapshot.SnapshotHeader;
import dev.converge.replica.wire.LoggedEvent;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides where a fold may start when the newest snapshots do not serve. A snapshot is a cache
 * while the journal has the events that it covers, and their only copy after compaction.
 */
public final class FoldStart {
  private static final Logger LOG = Loggers.of(FoldStart.class);

  /** The names and revisions of the types for which a conversion has been logged. */
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private FoldStart() {}

  /**
   * Returns whether the journal has every event that a snapshot of the entity covers.
   *
   * @param rows all rows of the entity
   * @param compactedLogs asked only if no snapshot says what it covers
   */
  public static boolean isComplete(
      List<StoredSnapshot> snapshots,
      Iterable<LoggedEvent> rows,
      Supplier<Set<ReplicaId>> compactedLogs) {
    if (snapshots.isEmpty()) {
      return true;
    }
    // Compaction keeps the oldest snapshot, so each of them covers all that it removed.
    List<VersionVector> all =
        snapshots.stream().map(FoldStart::dotsOf).filter(Objects::nonNull).toList();
    VersionVector covered = all.isEmpty() ? null : withFirstEvents(all.getLast(), all.get(0));
    VersionVector present = VersionVector.empty();
    for (LoggedEvent row : rows) {
      Dot dot = dotOf(row);
      long last = present.get(dot.replica());
      if (dot.sequence() > last + 1 && (covered == null || last < covered.get(dot.replica()))) {
        return false;
      }
      present = dot.sequence() == last + 1 ? present.with(dot.replica(), last + 1) : present;
      if (covered != null && present.covers(covered)) {
        return true;
      }
    }
    return covered == null
        ? present.entries().keySet().containsAll(compactedLogs.get())
        : present.covers(covered);
  }

  /** Compaction begins with a replica's first event, so the later ones need not be read. */
  private static VersionVector withFirstEvents(VersionVector oldest, VersionVector newest) {
    VersionVector dots = oldest;
    for (ReplicaId replica : newest.entries().keySet()) {
      dots = dots.with(replica, Math.max(1, oldest.get(replica)));
    }
    return dots;
  }

  private static Dot dotOf(LoggedEvent row) {
    try {
      return row.record().dot();
    } catch (WireException e) {
      throw new UnreadableException(row.where() + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Returns the events that a snapshot covers; null if its header cannot be read. */
  public static @Nullable VersionVector dotsOf(StoredSnapshot snapshot) {
    try {
      return SnapshotHeader.dotsOf(snapshot.bytes());
    } catch (WireException e) {
      return null;
    }
  }

  /**
   * Returns the oldest snapshot that the deployed code reads or converts, so that it folds as many
   * events itself as it can.
   *
   * @param snapshots newest first; at least one
   * @throws IncompatibleDataException if there is none
   */
  static <S, E> EntitySnapshot<S, E> oldest(
      String key, EntityKind<?, E, S> kind, List<StoredSnapshot> snapshots) {
    SnapshotCodec<S, E> converting = kind.convertingCodec();
    if (converting == null) {
      throw incompatible(key, kind, "the type no longer has withStates(); add it again", null);
    }
    WireException first = null;
    for (int i = snapshots.size() - 1; i >= 0; i--) {
      byte[] bytes = snapshots.get(i).bytes();
      try {
        EntitySnapshot<S, E> start = converting.decode(bytes);
        warnIfConverted(key, kind, bytes);
        return start;
      } catch (WireException e) {
        first = first == null ? e : first;
      }
    }
    String cause = Objects.requireNonNull(first).getMessage();
    throw incompatible(
        key,
        kind,
        snapshots.stream().allMatch(one -> dotsOf(one) == null)
            ? cause + ". Copy it from another node with 'converge repair --from NODE'"
            : cause + ". Deploy the previous code, or a new revision with migrateState",
        first);
  }

  private static void warnIfConverted(String key, EntityKind<?, ?, ?> kind, byte[] bytes) {
    String type = kind.type().name() + " " + kind.type().revision();
    try {
      if (!WARNED.contains(type)) {
        Objects.requireNonNull(kind.snapshotCodec()).decode(bytes);
      }
    } catch (WireException e) {
      if (WARNED.add(type)) {
        LOG.warn(
            "compacted entities of type '{}', such as {}, cannot be rebuilt from their"
                + " events. Their states are migrated, and new components come from"
                + " emptyState(). If nodes diverge afterwards, run 'converge repair {}"
                + " --from NODE'",
            kind.type().name(),
            Keys.shown(key),
            kind.type().name());
      }
    }
  }

  private static IncompatibleDataException incompatible(
      String key, EntityKind<?, ?, ?> kind, String why, @Nullable Throwable cause) {
    return new IncompatibleDataException(
        "the events of "
            + Keys.shown(key)
            + " were compacted, and its snapshot cannot be read as "
            + kind.model().emptyState().getClass().getName()
            + ": "
            + why,
        cause);
  }
}
