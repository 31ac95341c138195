package dev.converge.edge.client.internal.core;

import dev.converge.crdt.persistent.PersistentLongMap;
import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.protocol.WriteName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes that a device remembers, in the order in which they were made. Immutable; changes cost
 * O(log n).
 */
public final class PendingQueue {
  /** The empty queue. */
  public static final PendingQueue EMPTY =
      new PendingQueue(
          PersistentLongMap.empty(),
          PersistentMap.empty(),
          PersistentLongMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentLongMap.empty());

  /** The writes that still need work, kept apart from the rest. */
  private final PersistentLongMap<Queued> open;

  private final PersistentMap<Priority, PersistentLongMap<Queued>> openByPriority;
  private final PersistentLongMap<Queued> done;
  private final PersistentMap<EntityName, PersistentLongMap<Queued>> byEntity;
  private final PersistentMap<WriteName, Queued> byName;
  private final PersistentLongMap<Batches.Position> parts;

  private PendingQueue(
      PersistentLongMap<Queued> open,
      PersistentMap<Priority, PersistentLongMap<Queued>> openByPriority,
      PersistentLongMap<Queued> done,
      PersistentMap<EntityName, PersistentLongMap<Queued>> byEntity,
      PersistentMap<WriteName, Queued> byName,
      PersistentLongMap<Batches.Position> parts) {
    this.parts = parts;
    this.open = open;
    this.openByPriority = openByPriority;
    this.done = done;
    this.byEntity = byEntity;
    this.byName = byName;
  }

  /** Adds a write, replacing any with the same number. */
  public PendingQueue put(Queued write) {
    Queued before = get(write.seq());
    PersistentLongMap<Queued> same = byEntity.get(write.entity());
    PersistentMap<WriteName, Queued> names = byName;
    if (before != null && !before.name().equals(write.name())) {
      names = names.remove(before.name());
    }
    return new PendingQueue(
        write.isDone() ? open.remove(write.seq()) : open.put(write.seq(), write),
        byPriority(before, write),
        write.isDone() ? done.put(write.seq(), write) : done.remove(write.seq()),
        byEntity.put(
            write.entity(),
            (same == null ? PersistentLongMap.<Queued>empty() : same).put(write.seq(), write)),
        names.put(write.name(), write),
        parts);
  }

  /** Removes a write. */
  public PendingQueue remove(Queued write) {
    PersistentLongMap<Queued> same = byEntity.get(write.entity());
    PersistentLongMap<Queued> rest =
        same == null ? PersistentLongMap.empty() : same.remove(write.seq());
    return new PendingQueue(
        open.remove(write.seq()),
        byPriority(get(write.seq()), null),
        done.remove(write.seq()),
        rest.isEmpty() ? byEntity.remove(write.entity()) : byEntity.put(write.entity(), rest),
        byName.remove(write.name()),
        parts.remove(write.seq()));
  }

  private PersistentMap<Priority, PersistentLongMap<Queued>> byPriority(
      @Nullable Queued before, @Nullable Queued after) {
    PersistentMap<Priority, PersistentLongMap<Queued>> next = openByPriority;
    Priority was = before == null ? null : before.handling().priority();
    Priority is = after == null || after.isDone() ? null : after.handling().priority();
    if (before != null && was != null && was != is) {
      next = next.put(was, open(was).remove(before.seq()));
    }
    return after == null || is == null ? next : next.put(is, open(is).put(after.seq(), after));
  }

  /** Marks a write as a part of a batch. */
  PendingQueue inBatch(long seq, Batches.Position position) {
    return new PendingQueue(open, openByPriority, done, byEntity, byName, parts.put(seq, position));
  }

  /** Returns the position of a write in its batch; null for a single write. */
  public Batches.@Nullable Position position(Queued write) {
    return parts.get(write.seq());
  }

  boolean hasBatches() {
    return !parts.isEmpty();
  }

  /** Returns all parts of a write's batch, in order, or else only the write. */
  public List<Queued> unit(Queued write) {
    Batches.Position position = position(write);
    if (position == null) {
      return List.of(write);
    }
    List<Queued> all = new ArrayList<>();
    for (int index = 0; index < position.count(); index++) {
      // A damaged database may have lost parts, and their numbers may be in use again.
      Queued part = get(write.seq() - position.index() + index);
      if (part != null && new Batches.Position(index, position.count()).equals(position(part))) {
        all.add(part);
      }
    }
    return all;
  }

  /** Returns the {@linkplain #unit units} with writes that still need work, in order. */
  List<List<Queued>> openUnits() {
    List<List<Queued>> units = new ArrayList<>();
    visitOpenUnits(units::add);
    return units;
  }

  /** Passes those units to a visitor, until that returns false. */
  void visitOpenUnits(Predicate<List<Queued>> visitor) {
    long[] last = {0};
    open.anyMatch(write -> {
      if (write.seq() <= last[0]) {
        return false;
      }
      List<Queued> unit = unit(write);
      last[0] = unit.get(unit.size() - 1).seq();
      return !visitor.test(unit);
    });
  }

  /** Returns the write with that number, or null. */
  public @Nullable Queued get(long seq) {
    Queued write = open.get(seq);
    return write != null ? write : done.get(seq);
  }

  /** Returns the write with that name, or null. */
  public @Nullable Queued find(WriteName name) {
    return byName.get(name);
  }

  /** Returns the writes that still need work, in order. */
  public List<Queued> open() {
    return list(open);
  }

  /** Returns those of one priority, by number. */
  PersistentLongMap<Queued> open(Priority priority) {
    PersistentLongMap<Queued> writes = openByPriority.get(priority);
    return writes == null ? PersistentLongMap.empty() : writes;
  }

  /** Returns the writes that are done: safe and confirmed, or failed. */
  public List<Queued> done() {
    return list(done);
  }

  boolean isEmpty() {
    return open.isEmpty() && done.isEmpty();
  }

  /** Counts the writes that meet a condition. */
  public int count(Predicate<Queued> which) {
    int[] count = {0};
    open.forEach((seq, write) -> count[0] += which.test(write) ? 1 : 0);
    done.forEach((seq, write) -> count[0] += which.test(write) ? 1 : 0);
    return count[0];
  }

  /** Returns whether there is nothing to be done. */
  public boolean isQuiet() {
    return open.isEmpty();
  }

  /** Returns all writes to an entity, in their order. */
  public List<Queued> of(EntityName entity) {
    PersistentLongMap<Queued> same = byEntity.get(entity);
    return same == null ? List.of() : list(same);
  }

  /** Returns an object that stays the same one as long as no write to the entity changes. */
  public @Nullable Object stamp(EntityName entity) {
    return byEntity.get(entity);
  }

  @Nullable Queued first(EntityName entity) {
    PersistentLongMap<Queued> same = byEntity.get(entity);
    return same == null ? null : same.get(same.firstKey());
  }

  @Nullable Queued last(EntityName entity) {
    PersistentLongMap<Queued> same = byEntity.get(entity);
    return same == null ? null : same.get(same.lastKey());
  }

  void forEachOpen(PersistentLongMap.EntryConsumer<Queued> action) {
    open.forEach(action);
  }

  private static List<Queued> list(PersistentLongMap<Queued> map) {
    List<Queued> writes = new ArrayList<>(map.size());
    map.forEach((seq, write) -> writes.add(write));
    return writes;
  }
}
