package dev.converge.edge.client.internal.core;

import dev.converge.crdt.persistent.PersistentLongMap;
import dev.converge.crdt.persistent.PersistentSet;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Limits;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects the next batch of writes to upload. Writes to one entity are sent in order and wait for
 * each other; writes to other entities may overtake them. A batch has the writes of one priority
 * and those that they depend on, grouped by entity, so that they share commits and need to name few
 * other writes. Under access rules, {@link OrderedWrites} writes also keep their order across
 * entities. The parts of an all-or-nothing batch are sent, and wait, as one unit.
 */
final class Planner {
  private final SyncStep step;
  private final Session session;
  private final Predicate<Queued> isToGo;

  /** Selects the writes that wait, and with them the later ones to their entities. */
  private final Predicate<Queued> isHeld;

  private final int most;
  private final int room;
  private final Map<Long, Queued> batch = new LinkedHashMap<>();

  /** Up to which write each entity has been looked at. */
  private final Map<EntityName, Long> reached = new HashMap<>();

  /** The results of {@link #withPredecessors}, which reads the whole queue. */
  private final Map<Priority, Set<Long>> due = new HashMap<>();

  private int size;
  private boolean isFull;

  /** False once the plan has reached the lower priorities. */
  private boolean isUrgent;

  Planner(SyncStep step, Session session, Predicate<Queued> which, Predicate<Queued> isHeld) {
    this.isHeld = isHeld;
    this.step = step;
    this.session = session;
    this.isToGo =
        write ->
            !write.isDone()
                && which.test(write)
                && !session.verified().contains(write.seq())
                && !isPassed(step, write);
    Limits limits = session.welcome().limits();
    this.most = Math.min(Math.min(step.settings.batch(), limits.items()), step.pacing.mostItems());
    this.room =
        Math.min(
            Math.min(step.settings.batchSize(), limits.message() / 2), step.pacing.up().size());
  }

  /** Returns whether the gateway keeps later writes in order with this one. */
  private static boolean isPassed(SyncStep step, Queued write) {
    PersistentSet<Long> passed = step.transfers.held().passed();
    if (passed.isEmpty()) {
      return false;
    }
    Queued needed = Dependencies.awaited(step, write);
    boolean followsHeld =
        needed != null && needed.entity().equals(write.entity()) && passed.contains(needed.seq());
    return followsHeld || passed.contains(write.seq());
  }

  /**
   * Returns the next writes to send; none once the gateway has all that this sync covers and that
   * can be sent now. Later writes are included, but do not keep the sync from ending. It reads the
   * queue only until the batch is full, unless writes of several priorities must keep an order.
   */
  static List<Queued> next(SyncStep step, Session session) {
    long horizon = step.schedule.horizon();
    List<Queued> batch = next(step, session, Priority.LOW, write -> false);
    if (batch.isEmpty()
        || (batch.stream().allMatch(write -> write.seq() >= horizon)
            && next(step, session, Priority.LOW, write -> write.seq() >= horizon).isEmpty())) {
      return List.of();
    }
    Queued first = batch.get(0);
    Transfers.Large large = step.transfers.large();
    if (large == null || large.seq() != first.seq() || !large.yields()) {
      return batch;
    }
    List<Queued> others =
        next(step, session, first.handling().priority(), write -> Uploads.isLarge(step, write));
    return others.isEmpty() ? batch : others;
  }

  /**
   * Returns whether a critical write, or one that it depends on, can be sent for the first time.
   */
  static boolean hasUrgent(SyncStep step, Session session) {
    return next(step, session, Priority.CRITICAL, write -> false).stream()
        .anyMatch(write -> write.lastTry() == 0);
  }

  /**
   * Returns the writes that may be sent while a request for states is pending. A write in flight
   * keeps the state of its entity from being applied, so it waits if that has happened before.
   *
   * @param isUploading whether a long upload continues meanwhile; otherwise only critical writes
   *     are sent
   */
  static List<Queued> duringFetch(SyncStep step, Session session, boolean isUploading) {
    if (step.batches.blocked() > 0) {
      return List.of(); // steady writes must not block the states again
    }
    return next(
        step,
        session,
        isUploading ? Priority.LOW : Priority.CRITICAL,
        write -> {
          TrackedEntity tracked = step.entities.get(write.entity());
          // The last request of the sync loads what a long upload has not.
          return tracked != null && tracked.isBehind() && !(isUploading && tracked.time() == 0);
        });
  }

  /**
   * Selects the writes without a verdict first. Writes that another gateway has committed are
   * resent only afterwards, so that a queue drains even if no connection lasts long enough for all
   * of it.
   */
  private static List<Queued> next(
      SyncStep step, Session session, Priority lowest, Predicate<Queued> isHeld) {
    if (step.now.steady() < step.pacing.notBefore() || step.queue.isQuiet()) {
      return List.of();
    }
    PersistentSet<Long> lacking = session.lacking();
    // A held write must return to its place in the order, or later ones would keep it held.
    Predicate<Queued> isMissing =
        write ->
            write.place() == null
                || write.isHeld()
                || (!lacking.isEmpty() && lacking.contains(write.seq()));
    List<Queued> first = new Planner(step, session, isMissing, isHeld).plan(lowest);
    return first.isEmpty()
        ? new Planner(step, session, write -> write.status() != Status.SAFE, isHeld).plan(lowest)
        : first;
  }

  List<Queued> plan(Priority lowest) {
    for (Priority priority : EnumSet.range(Priority.CRITICAL, lowest)) {
      isUrgent = priority == Priority.CRITICAL;
      if (Groups.govern(step) || step.queue.hasBatches()) {
        takeInOrder(priority);
      } else {
        takeByEntity(priority);
      }
      if (!batch.isEmpty()) {
        break;
      }
    }
    return new ArrayList<>(batch.values());
  }

  private void takeByEntity(Priority priority) {
    step.queue
        .open(priority)
        .anyMatch(write -> {
          if (isToGo.test(write) && isNew(write)) {
            Queued next = lastLike(write);
            while (next != null && isNew(next)) {
              next = takeUpTo(next);
            }
          }
          return isFull;
        });
  }

  private void takeInOrder(Priority priority) {
    PersistentLongMap<Queued> own = step.queue.open(priority);
    if (!own.anyMatch(isToGo)) {
      return;
    }
    OrderedWrites waiting = new OrderedWrites(step);
    long last = own.lastKey();
    step.queue.visitOpenUnits(unit -> {
      if (unit.get(0).seq() > last) {
        return false;
      }
      if (any(unit, isToGo) && isDue(unit, priority)) {
        if (any(unit, write -> waiting.includes(write) || mustWait(write))) {
          waiting.addWaiting(unit);
        } else {
          take(unit);
        }
      }
      return !isFull;
    });
  }

  /** Unlike a stream, costs next to nothing for each of the sent writes that a plan passes. */
  private static boolean any(List<Queued> unit, Predicate<Queued> test) {
    for (int i = 0; i < unit.size(); i++) {
      if (test.test(unit.get(i))) {
        return true;
      }
    }
    return false;
  }

  private boolean isDue(List<Queued> unit, Priority priority) {
    return any(unit, write -> write.handling().priority() == priority)
        || due.computeIfAbsent(priority, this::withPredecessors).contains(unit.get(0).seq());
  }

  /**
   * Returns the first numbers of the units of a priority, and of the earlier ones that they must
   * not overtake.
   */
  private Set<Long> withPredecessors(Priority priority) {
    Set<Long> units = new HashSet<>();
    OrderedWrites later = new OrderedWrites(step);
    Set<Long> needed = new HashSet<>();
    Predicate<Queued> isDue =
        write ->
            write.handling().priority() == priority
                || later.includes(write)
                || needed.contains(write.seq());
    List<List<Queued>> open = step.queue.openUnits();
    for (int i = open.size() - 1; i >= 0; i--) {
      List<Queued> unit = open.get(i);
      if (unit.stream().anyMatch(isToGo) && unit.stream().anyMatch(isDue)) {
        units.add(unit.get(0).seq());
        for (Queued write : unit) {
          later.add(write);
          needed.add(write.handling().needs());
        }
      }
    }
    return units;
  }

  private boolean isNew(Queued write) {
    return reached.getOrDefault(write.entity(), 0L) < write.seq();
  }

  private Queued lastLike(Queued write) {
    Queued last = write;
    for (Queued other : step.queue.of(write.entity())) {
      if (other.handling().priority() == write.handling().priority()) {
        last = other;
      }
    }
    return last;
  }

  /**
   * Takes the writes to an entity up to {@code last}. Returns a write that they wait for, if any.
   */
  private @Nullable Queued takeUpTo(Queued last) {
    reached.put(last.entity(), last.seq());
    for (Queued write : step.queue.of(last.entity())) {
      if (write.seq() > last.seq() || !isToGo.test(write) || batch.containsKey(write.seq())) {
        continue;
      }
      if (mustWait(write)) {
        return Dependencies.awaited(step, write);
      }
      take(List.of(write));
      if (isFull) {
        return null;
      }
    }
    return null;
  }

  private boolean mustWait(Queued write) {
    return Dependencies.awaited(step, write) != null
        || write.status().isLeft() // the other parts are about to fail with it
        || (write.notBefore() > step.now.steady() && !write.isDone() && !write.isHeld())
        || !isRead(write, session)
        || (!isUrgent && step.pacing.restricts(write))
        || isHeld.test(write);
  }

  /** Adds a unit to the batch if there is room for it, or if it is the first. */
  private void take(List<Queued> unit) {
    boolean goesAlone = Uploads.isLarge(step, unit.get(0));
    int added = unit.stream().mapToInt(Queued::size).sum();
    isFull |=
        !batch.isEmpty() && (goesAlone || size + added > room || batch.size() + unit.size() > most);
    if (!isFull) {
      size += added;
      unit.forEach(write -> batch.put(write.seq(), write));
      isFull = goesAlone || batch.size() >= most;
    }
  }

  /** Returns whether the gateway reads the version of the type that the write was made for. */
  static boolean isRead(Queued write, Session session) {
    Frame.Versions versions = session.welcome().types().get(write.entity().type());
    return versions == null
        || (write.schema() >= versions.lowest() && write.schema() <= versions.present());
  }
}
