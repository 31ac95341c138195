package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.entity.internal.types.Keys;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.frontier.PendingTails;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.ReplicasStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Recovers the writes that former incarnations of this replica acknowledged and no member has.
 * After a crash it starts again; request ids deduplicate the events already recovered.
 *
 * <p>Entities that cannot be recovered raise an alarm, and are retried in the background. Their
 * former database is kept, and so is one with events that are not known to be present.
 */
public final class LostEventRecovery {
  /** The name of the value that marks a journal of the attic as having nothing but a tail. */
  public static final String TAIL_ONLY = "tail-only";

  /**
   * The name of the value that marks an incarnation as ended, with the local row after which it
   * ended.
   */
  public static final String OVER = "over";

  /** Leaves it to the {@link FormerJournal} to find where the members' copy of the log ends. */
  public static final long AS_RETIRED = -1;

  private static final int FORMAT_VERSION = 1;
  private static final int MAX_ALARMS = 10;
  private static final Duration WHILE_BLOCKED = Duration.ofMinutes(1);
  private static final Duration FIRST_WAIT = Duration.ofSeconds(1);
  private static final Duration LONGEST_WAIT = Duration.ofHours(1);
  private static final Duration AFTER_ERROR = Duration.ofSeconds(1);
  private static final Logger LOG = Loggers.of(LostEventRecovery.class);

  private final MembershipContext context;
  private final Supplier<Membership> membership;
  private final Supplier<PendingTails> tails;
  private final List<ReplicaLog> recovered = new ArrayList<>();

  /** The former logs that this incarnation has not been through yet, in the order of recovery. */
  private final List<ReplicaLog> pending = new ArrayList<>();

  /** Those that were blocked before this start, for which the node does not wait again. */
  private final List<ReplicaLog> toRetry = new ArrayList<>();

  private final Map<ReplicaLog, List<BlockedEntity>> blocked = new LinkedHashMap<>();

  /** What each former database may have that is neither recovered nor known to be present. */
  private final Map<ReplicaId, String> doubts = new LinkedHashMap<>();

  /** The other nodes' writes that each former database has, and that have not come back yet. */
  private final Map<ReplicaId, String> missing = new LinkedHashMap<>();

  /** The former incarnations whose whole logs are in the attic. */
  private final List<ReplicaId> formerIds;

  private long rows;
  private long rowsDone;
  private String failure = "";
  private boolean begun;

  /** Blocks shortly on the databases. */
  public LostEventRecovery(
      MembershipContext context,
      List<ReplicaLog> formerLogs,
      Supplier<Membership> membership,
      Supplier<PendingTails> tails) {
    this.context = context;
    this.tails = tails;
    this.membership = membership;
    this.formerIds =
        formerLogs.stream()
            .filter(it -> it.state(TAIL_ONLY).isEmpty())
            .map(ReplicaLog::self)
            .toList();
    for (ReplicaLog former : formerLogs) {
      if (loadDoubt(former, formerLogs) || context.log.state(doneState(former)).isPresent()) {
        recovered.add(former);
        continue;
      }
      // The last incarnation that has made an attempt knows what is left.
      formerLogs.forEach(other -> loadBlocked(former, other));
      if (loadBlocked(former, context.log)) {
        toRetry.add(former);
      } else {
        pending.add(former);
      }
    }
    // The events before a blocked one may now be in a later tail.
    pending.sort(Comparator.comparing(blocked::containsKey));
    publishBlocked();
  }

  private void publishBlocked() {
    context.unrecovered =
        blocked.values().stream()
            .flatMap(List::stream)
            .map(BlockedEntity::key)
            .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Returns whether an earlier incarnation has finished a database that is kept for a doubt. That
   * may be long ago, when a second recovery would no longer be deduplicated.
   */
  private boolean loadDoubt(ReplicaLog former, List<ReplicaLog> formerLogs) {
    boolean isDone = false;
    for (ReplicaLog from : Stream.concat(formerLogs.stream(), Stream.of(context.log)).toList()) {
      byte[] doubt = from.state(doubtState(former)).orElse(null);
      if (doubt != null) {
        doubts.put(former.self(), decodeDoubt(doubt));
        isDone |= from.state(doneState(former)).isPresent();
      }
    }
    String doubt = doubts.get(former.self());
    if (doubt != null) {
      context.log.putState(doubtState(former), encodeDoubt(doubt));
    }
    if (isDone) {
      context.log.putState(doneState(former), new byte[] {1});
    }
    return isDone;
  }

  private boolean loadBlocked(ReplicaLog former, ReplicaLog from) {
    Optional<byte[]> stored = from.state(blockedState(former));
    stored.ifPresent(bytes -> blocked.put(former, BlockedEntity.decode(bytes)));
    return stored.isPresent();
  }

  public static byte[] over(long after) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.number(after));
  }

  static long readOver(byte[] bytes) {
    return VersionedReader.read(
        "the end of an incarnation", FORMAT_VERSION, bytes, VersionedReader::number);
  }

  static byte[] encodeDoubt(String doubt) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.text(doubt));
  }

  private static String decodeDoubt(byte[] bytes) {
    return VersionedReader.read("the unproved rows", FORMAT_VERSION, bytes, VersionedReader::text);
  }

  /** Begins the recovery, if there is anything to recover. Call it once writes are accepted. */
  public void start() {
    if (!begun) {
      begun = true;
      recoverNext();
    }
  }

  /** Returns whether every lost write is recovered, or is blocked and has an alarm. */
  public boolean isDone() {
    return pending.isEmpty();
  }

  /** Describes how much of the current former log is recovered. */
  public String progress() {
    return rowsDone + " of " + rows + " rows" + failure;
  }

  /** Describes the entities whose writes cannot be recovered. */
  public List<String> alarms() {
    List<String> alarms = new ArrayList<>();
    blocked.forEach((former, entities) -> {
      for (BlockedEntity it : entities.subList(0, Math.min(MAX_ALARMS, entities.size()))) {
        alarms.add(
            ReplicasStatus.UNRECOVERED
                + "%s that only %s has: %s; the node retries until the cause is fixed or that attic is deleted"
                    .formatted(Keys.shown(it.key()), former.self(), it.cause()));
      }
      if (entities.size() > MAX_ALARMS) {
        alarms.add(
            ReplicasStatus.UNRECOVERED
                + "%s more entities that only %s has"
                    .formatted(entities.size() - MAX_ALARMS, former.self()));
      }
    });
    doubts.forEach((former, doubt) -> alarms.add(describe(former, doubt)));
    missing.forEach((former, rows) -> alarms.add(describe(former, rows)));
    return alarms;
  }

  private static String describe(ReplicaId former, String doubt) {
    return ReplicasStatus.UNRECOVERED
        + "some entities: the cluster may lack %s. The old journal of %s is kept in the attic; stop the node and delete it to accept the loss"
            .formatted(doubt, former);
  }

  private void recoverNext() {
    if (pending.isEmpty()) {
      toRetry.forEach(this::recover);
    } else {
      recover(pending.get(0));
    }
  }

  private void recover(ReplicaLog former) {
    Membership set = membership.get();
    List<BlockedEntity> left = blocked.getOrDefault(former, List.of());
    read(
        () -> FormerJournal.compare(former, context.log, set, formerIds),
        journal -> {
          long after = left.stream().mapToLong(it -> it.from() - 1).min().orElse(journal.after());
          TailReader reader = new TailReader(former, after, context.settings.pageBytes());
          rows = pending.contains(former) ? reader.rowsLeft() : rows;
          boolean isForeign =
              !set.set().contains(former.self()) && set.retirementOf(former.self()) == null;
          page(new Pass(former, journal, reader, new TailWriter(context, left, isForeign)));
        });
  }

  /** One attempt to recover a former log. */
  private record Pass(
      ReplicaLog former, FormerJournal journal, TailReader reader, TailWriter writer) {}

  private static String doubtState(ReplicaLog formerLog) {
    return "unproved." + formerLog.self();
  }

  private static String blockedState(ReplicaLog formerLog) {
    return "blocked." + formerLog.self();
  }

  private static String doneState(ReplicaLog formerLog) {
    return "carried." + formerLog.self();
  }

  private void again(Throwable error, Runnable task) {
    failure = "; retrying after: " + error.getMessage();
    LOG.warn(
        "cannot recover the acknowledged writes of a former incarnation yet: {}", error.toString());
    context.later(AFTER_ERROR, task);
  }

  private <T> void read(Supplier<T> query, Consumer<T> next) {
    context.then(
        CompletableFuture.supplyAsync(query, context::blocking),
        next,
        error -> again(error, () -> read(query, next)));
  }

  /** Recovers one page after the other, which bounds the writes in flight and their memory. */
  private void page(Pass pass) {
    failure = "";
    rowsDone = pending.contains(pass.former) ? rows - pass.reader.rowsLeft() : rowsDone;
    if (pass.reader.rowsLeft() == 0) {
      storeDoubts(pass);
    } else {
      read(
          () -> pass.reader.next().stream().filter(pass.journal::keeps).toList(),
          units -> pass.writer.write(units, () -> page(pass)));
    }
  }

  /** Only the first pass counts: later ones begin elsewhere, and find more rows compacted. */
  private void storeDoubts(Pass pass) {
    ReplicaLog former = pass.former;
    List<String> found = new ArrayList<>(pass.journal.doubts());
    if (pass.reader.compacted() > 0) {
      found.add("%s compacted rows of %s".formatted(pass.reader.compacted(), former.self()));
    }
    if (found.isEmpty() || !pending.contains(former) || doubts.containsKey(former.self())) {
      store(former, pass.writer.blocked());
      return;
    }
    storeDoubt(former, found, () -> store(former, pass.writer.blocked()));
  }

  private void storeDoubt(ReplicaLog former, List<String> found, Runnable next) {
    String doubt = String.join(", and ", found);
    context.then(
        context.log.putState(doubtState(former), encodeDoubt(doubt)),
        _ -> {
          doubts.put(former.self(), doubt);
          LOG.error(describe(former.self(), doubt));
          next.run();
        },
        error -> again(error, () -> storeDoubt(former, found, next)));
  }

  private void store(ReplicaLog former, List<BlockedEntity> left) {
    context.then(
        left.isEmpty()
            ? context.log.putState(doneState(former), new byte[] {1})
            : context.log.putState(blockedState(former), BlockedEntity.encode(left)),
        _ -> finished(former, left),
        error -> again(error, () -> store(former, left)));
  }

  private static Map<String, Long> positions(List<BlockedEntity> entities) {
    return entities.stream().collect(Collectors.toMap(BlockedEntity::key, BlockedEntity::from));
  }

  private void finished(ReplicaLog former, List<BlockedEntity> left) {
    if (left.isEmpty()) {
      if (!doubts.containsKey(former.self())) {
        LOG.info("all writes that only {} had acknowledged are recovered", former.self());
      }
      blocked.remove(former);
      publishBlocked();
      recovered.add(former);
    } else {
      List<BlockedEntity> before = blocked.put(former, left);
      publishBlocked();
      if (before == null || !positions(before).equals(positions(left))) {
        // The cause may have been an outage of the journal, which has just committed again.
        recover(former);
        return;
      }
      alarms().forEach(LOG::error);
      context.later(WHILE_BLOCKED, () -> recover(former));
    }
    if (pending.remove(former)) {
      recoverNext();
    }
  }

  /**
   * Releases former databases once the peers have the retirement's base, which may exist only
   * there.
   *
   * @param everybodyHas the positions that every member has stored: {origin → LSN}
   */
  public void settle(VersionVector everybodyHas) {
    recovered.removeIf(former -> {
      EpochChange end = membership.get().retirementOf(former.self());
      boolean isDone =
          !doubts.containsKey(former.self()) && (end == null || everybodyHas.covers(end.base()));
      if (isDone) {
        release(former, FIRST_WAIT);
      }
      return isDone;
    });
  }

  /** Waits until the members have the other nodes' events too, with fewer and fewer checks. */
  private void release(ReplicaLog former, Duration wait) {
    Membership set = membership.get();
    PendingTails owed = tails.get();
    read(
        () -> OtherLogs.compare(former, context.log, set, owed),
        found -> {
          setMissing(former.self(), found.replaced().isEmpty() ? found.missing() : List.of());
          if (!found.replaced().isEmpty()) {
            List<String> rows = new ArrayList<>(found.replaced());
            rows.addAll(found.missing());
            storeDoubt(former, rows, () -> {});
          } else if (found.missing().isEmpty() && found.awaited().isEmpty()) {
            context.host.formerRecovered(former.self());
          } else {
            if (wait.equals(FIRST_WAIT) && !found.awaited().isEmpty()) {
              LOG.info(
                  "the journal of {} stays in the attic until the members have {}",
                  former.self(),
                  String.join(", and ", found.awaited()));
            }
            Duration next = Collections.min(List.of(wait.multipliedBy(2), LONGEST_WAIT));
            context.later(wait, () -> release(former, next));
          }
        });
  }

  /** Not stored as a doubt, because a node that was not suspended may still be recovering them. */
  private void setMissing(ReplicaId former, List<String> found) {
    String rows = String.join(", and ", found);
    if (found.isEmpty()) {
      missing.remove(former);
    } else if (!rows.equals(missing.put(former, rows))) {
      LOG.error(describe(former, rows));
    }
  }
}
