package dev.converge.pekko.membership;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.membership.EpochChange;
import dev.converge.engine.membership.EventRecoveryPlan;
import dev.converge.engine.membership.Membership;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.membership.codec.VersionedReader;
import dev.converge.pekko.membership.codec.VersionedWriter;
import dev.converge.pekko.replication.LostWrite;
import dev.converge.pekko.wire.BatchMark;
import dev.converge.pekko.wire.EventRecord;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import dev.converge.pekko.wire.WireException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers, one at a time, the writes that former incarnations of this replica acknowledged and no
 * member has. After a crash it starts again; request ids deduplicate the events already recovered.
 */
final class LostEventRecovery {
  /**
   * The name of the value that marks an incarnation as ended, with the local row after which it
   * ended.
   */
  static final String OVER = "over";

  /** Selects the former incarnation's rows after the cut-off of its retirement. */
  static final long AS_RETIRED = -1;

  private static final int FORMAT_VERSION = 1;
  private static final int PAGE = 200;
  private static final Duration AFTER_ERROR = Duration.ofSeconds(1);
  private static final Logger LOG = LoggerFactory.getLogger(LostEventRecovery.class);

  private final MembershipContext context;
  private final Supplier<Membership> membership;
  private final Deque<ReplicaLog> formerLogs;
  private final List<ReplicaId> recovered = new ArrayList<>();
  private final Map<String, EventRecoveryPlan> plans = new HashMap<>();

  /** The events of the batch that is being read, by entity. */
  private final Map<String, List<EventRecord>> batch = new LinkedHashMap<>();

  private HybridTimestamp batchStart = HybridTimestamp.ZERO;
  private boolean begun;

  LostEventRecovery(
      MembershipContext context, List<ReplicaLog> formerLogs, Supplier<Membership> membership) {
    this.context = context;
    this.formerLogs = new ArrayDeque<>(formerLogs);
    this.membership = membership;
  }

  static byte[] over(long after) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.number(after));
  }

  static long readOver(byte[] bytes) {
    return VersionedReader.read(
        "the end of an incarnation", FORMAT_VERSION, bytes, VersionedReader::number);
  }

  /** Begins the recovery, if there is anything to recover. Call it once writes are accepted. */
  void start() {
    if (!begun) {
      begun = true;
      nextFormerLog();
    }
  }

  boolean isDone() {
    return formerLogs.isEmpty();
  }

  /** Describes how far the recovery has come. */
  String progress() {
    return formerLogs.size() + " journals remain";
  }

  /** Describes the writes that cannot be recovered. */
  List<String> alarms() {
    return List.of();
  }

  private void nextFormerLog() {
    ReplicaLog formerLog = formerLogs.peek();
    if (formerLog == null) {
      return;
    }
    Membership set = membership.get();
    context.blocking(
        () -> {
          try {
            boolean isRecovered = context.log.state(doneState(formerLog)).isPresent();
            long after =
                isRecovered ? formerLog.held().get(formerLog.self()) : after(formerLog, set);
            context.run(() -> page(formerLog, after));
          } catch (JournalException | WireException e) {
            context.run(() -> again(e, this::nextFormerLog));
          }
        });
  }

  private static String doneState(ReplicaLog formerLog) {
    return "carried." + formerLog.self();
  }

  private static long after(ReplicaLog formerLog, Membership set) {
    long over = formerLog.state(OVER).map(LostEventRecovery::readOver).orElse(AS_RETIRED);
    EpochChange end = set.retirementOf(formerLog.self());
    return over != AS_RETIRED ? over : end == null ? 0 : end.cutOff(formerLog.self());
  }

  private void again(Throwable error, Runnable task) {
    LOG.warn(
        "cannot recover the acknowledged writes of a former incarnation yet: {}", error.toString());
    context.later(AFTER_ERROR, task);
  }

  private void page(ReplicaLog formerLog, long after) {
    context.blocking(
        () -> {
          try {
            List<LogRow> rows =
                formerLog.log(formerLog.self(), after, PAGE, context.settings.pageBytes());
            context.run(
                () -> {
                  if (rows.isEmpty()) {
                    recoverBatch(() -> markRecovered(formerLog));
                  } else {
                    next(formerLog, after, new ArrayDeque<>(rows));
                  }
                });
          } catch (JournalException | WireException e) {
            context.run(() -> again(e, () -> page(formerLog, after)));
          }
        });
  }

  private void next(ReplicaLog formerLog, long after, Deque<LogRow> rows) {
    LogRow row = rows.poll();
    if (row == null) {
      page(formerLog, after);
    } else if (row.entry() instanceof LogEntry.Event event) {
      Runnable next = () -> next(formerLog, row.lsn(), rows);
      try {
        take(event.key(), event.record(), next);
      } catch (WireException e) {
        LOG.error(
            "row {} of {} is damaged and cannot be recovered", row.lsn(), formerLog.self(), e);
        next.run();
      }
    } else {
      next(formerLog, row.lsn(), rows);
    }
  }

  private void take(String key, EventRecord record, Runnable next) {
    BatchMark mark = BatchMark.of(record.fields());
    if (!plans.containsKey(key)) {
      context.then(
          context.host.dots(key),
          dots -> {
            plans.put(key, new EventRecoveryPlan(dots));
            take(key, record, next);
          },
          error -> again(error, () -> take(key, record, next)));
    } else if (!batch.isEmpty()
        && (mark == null || !mark.start(record.time()).equals(batchStart))) {
      recoverBatch(() -> take(key, record, next)); // its last row is damaged
    } else if (mark == null) {
      recover(key, record, next);
    } else {
      batchStart = mark.start(record.time());
      batch.computeIfAbsent(key, entity -> new ArrayList<>()).add(record);
      if (mark.following() == 0) {
        recoverBatch(next);
      } else {
        context.run(next);
      }
    }
  }

  private EventRecoveryPlan planOf(String key) {
    return Objects.requireNonNull(plans.get(key));
  }

  private void recoverBatch(Runnable next) {
    if (batch.isEmpty()) {
      next.run();
      return;
    }
    List<LostWrite> parts = new ArrayList<>();
    batch.forEach(
        (key, events) -> {
          ReplicatedEvent<byte[]> first = events.get(0).event(events.get(0).payload());
          OriginId name = EventRecoveryPlan.originOf(first).request();
          parts.add(new LostWrite(key, events, name, planOf(key).contextOf(first)));
        });
    context.then(
        context.host.recover(parts),
        written -> {
          parts.forEach(part -> renamed(part, written.getOrDefault(part.key(), List.of())));
          batch.clear();
          next.run();
        },
        error -> again(error, () -> recoverBatch(next)));
  }

  /** Another execution of the batch, which counts in its place, may have fewer events. */
  private void renamed(LostWrite part, List<Dot> dots) {
    for (int i = 0; i < part.events().size() && !dots.isEmpty(); i++) {
      EventRecord old = part.events().get(i);
      planOf(part.key()).cameBack(old.event(old.payload()), dots.get(Math.min(i, dots.size() - 1)));
    }
  }

  private void recover(String key, EventRecord record, Runnable next) {
    EventRecoveryPlan plan = planOf(key);
    ReplicatedEvent<byte[]> old = record.event(record.payload());
    context.then(
        context.host.recover(key, record, EventRecoveryPlan.originOf(old), plan.contextOf(old)),
        dot -> {
          plan.cameBack(old, dot);
          next.run();
        },
        error -> again(error, () -> recover(key, record, next)));
  }

  private void markRecovered(ReplicaLog formerLog) {
    context.then(
        context.log.putState(doneState(formerLog), new byte[] {1}),
        stored -> {
          LOG.info("all writes that only {} had acknowledged are recovered", formerLog.self());
          formerLogs.remove();
          recovered.add(formerLog.self());
          nextFormerLog();
        },
        error -> again(error, () -> markRecovered(formerLog)));
  }

  /**
   * Releases former databases once the peers have the retirement's base, which may exist only
   * there.
   *
   * @param everybodyHas the positions that every member has stored: {origin → LSN}
   */
  void settle(VersionVector everybodyHas) {
    recovered.removeIf(
        former -> {
          EpochChange end = membership.get().retirementOf(former);
          boolean isDone = end == null || everybodyHas.covers(end.base());
          if (isDone) {
            context.host.formerRecovered(former);
          }
          return isDone;
        });
  }
}
