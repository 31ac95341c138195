package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.FoldException;
import dev.converge.entity.internal.types.Keys;
import dev.converge.replica.entity.memory.AuthorPast;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.memory.RefoldNeed;
import dev.converge.replica.entity.memory.Schema;
import dev.converge.replica.entity.memory.Trimmer;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One fold of an entity's journal from one snapshot, in batches and in bounded memory. It ends
 * early if it finds that the snapshot does not serve an event; {@link #wants} then says why.
 * Single-threaded; blocks on the database.
 */
public final class JournalFold<S, E> {
  private static final int SCAN_SLICE = 10_000;

  private final String key;
  private final FoldLimits limits;
  private final OrderedRows rows;
  private final EntityMemory<S, E> memory;
  private final List<AuthorPast<S, E>> pasts = new ArrayList<>();
  private final TentativeSnapshots<S, E> tentative;

  /** What every event that is known to be waiting has seen; null if none is. */
  private @Nullable VersionVector mayDrop;

  private final long begin;
  private long settledEvents;
  private boolean isPartial;
  private boolean mayDefer;
  private boolean hasBegun;

  /** A fold has more rows, or larger ones, than its caller wants to wait for. */
  public static final class TooLongException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** False if a row or the snapshot is too large, and the number of rows is not known. */
    public final boolean hasManyRows;

    TooLongException(boolean hasManyRows) {
      super(null, null, false, false);
      this.hasManyRows = hasManyRows;
    }
  }

  /** A fold needs more memory than one entity may have. */
  public static final class TooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TooLargeException(String message) {
      super(message);
    }
  }

  /**
   * Prepares a fold.
   *
   * @param upTo the dots of the last events to fold; null for all
   * @param needs what it must provide, as far as the start allows
   */
  JournalFold(
      EntityStorage<S, E> storage,
      EntitySnapshot<S, E> start,
      @Nullable VersionVector upTo,
      Collection<RefoldNeed> needs,
      FoldLimits limits) {
    this.key = storage.key();
    this.limits = limits;
    this.begin = start.fold().size();
    this.rows = new OrderedRows(storage.log(), key, start, upTo);
    this.memory = new EntityMemory<>(key, storage.log().self(), storage.kind(), start, limits);
    memory.replica().fold().eviction().rebuildWith(storage::foldOf);
    memory.replica().fold().eviction().expireRequestsBy(storage.log()::wallMillis);
    this.tentative = new TentativeSnapshots<>(storage, limits, start.fold().size());
    if (upTo != null) {
      memory.requireOrder();
    }
    for (RefoldNeed need : needs) {
      memory.trimmer().meet(need);
      if (need.author() != null) {
        pasts.add(new AuthorPast<>(key, storage.kind().model(), start, need.author()));
      }
      if (need.needed() != null) {
        VersionVector seen = need.needed().context().vector();
        mayDrop = mayDrop == null ? seen : mayDrop.meet(seen);
      }
    }
  }

  /** Makes a scan throw a {@link TooLongException} at an event of more than so many bytes. */
  void limitEvents(int maxBytes) {
    rows.limitEvents(maxBytes);
  }

  /** Leaves out the rows after a journal position. */
  void ignoreAfter(long position) {
    isPartial = position < Long.MAX_VALUE;
    rows.ignoreAfter(position);
  }

  /** Lets the fold continue without the events that its start does not serve. */
  void allowDeferral() {
    mayDefer = true;
  }

  /**
   * Finds the rows to fold.
   *
   * @return false if there are more than {@code most}
   * @throws CancellationException if it is no longer wanted
   */
  boolean scan(long most, BooleanSupplier isWanted) {
    while (!rows.scan(Math.min(most, rows.remaining() + SCAN_SLICE))) {
      requireWanted(isWanted);
      if (rows.remaining() > most) {
        return false;
      }
    }
    if (!hasBegun) {
      hasBegun = true;
      memory.trimmer().expect(rows.averageBytes());
    }
    return true;
  }

  private static void requireWanted(BooleanSupplier isWanted) {
    if (!isWanted.getAsBoolean()) {
      throw new CancellationException();
    }
  }

  /** Folds the scanned rows, and stores tentative snapshots on the way. */
  void run(BooleanSupplier isWanted) {
    while (step()) {
      requireWanted(isWanted);
      trim(memory.trimmer().excess(limits.tailBytes()));
      if (!isPartial) {
        tentative.offer(memory, rows::position, rows.remaining());
      }
    }
  }

  /**
   * Folds the rows that were committed meanwhile, and defers those that need another fold.
   *
   * @return their number
   */
  public long catchUp(BooleanSupplier isWanted) {
    mayDefer = true;
    scan(Long.MAX_VALUE, isWanted);
    long found = rows.remaining();
    run(isWanted);
    return found;
  }

  /** Stops looking for rows once it has those up to a journal position. */
  public void endAt(long position) {
    rows.endAt(position);
  }

  /** Folds the next batch; returns false if there is none, or the start does not serve. */
  boolean step() {
    if (!mayDefer && memory.hasDeferred()) {
      return false;
    }
    List<LoggedEvent> batch = rows.next(limits.batch());
    List<Schema.Read<E>> taken = memory.take(batch);
    Trimmer<S, E> trimmer = memory.trimmer();
    pasts.forEach(past -> past.add(taken, trimmer.window(), trimmer.needs()));
    return !batch.isEmpty();
  }

  /** Evicts the first events in memory, and omits conflicting events. */
  void trim(int events) {
    try {
      memory.evict(events);
      memory.trimmer().trimConflictingEventsAhead(limits.maxBytes(), mayDrop);
    } catch (FoldException e) {
      // The entity reports it. Its events stay, so that its history shows them.
    }
    long ofAuthors =
        pasts.stream().mapToLong(AuthorPast::kept).sum() * memory.trimmer().eventBytes();
    if (memory.trimmer().bytes() + ofAuthors > limits.maxBytes()) {
      throw new TooLargeException(
          ("%s cannot be folded within %s MB: it has too many concurrent events for a"
                  + " resolver that lists all conflicting events or has many conflict keys, or"
                  + " its handler fails. Increase the node's heap")
              .formatted(Keys.shown(key), limits.maxBytes() >> 20));
    }
  }

  /** Returns what another fold must provide; empty if this one is right so far. */
  List<RefoldNeed> wants() {
    List<RefoldNeed> wants = new ArrayList<>(mayDefer ? List.of() : memory.deferred().wants());
    RefoldNeed missed = memory.missed();
    if (missed != null) {
      wants.add(missed);
    }
    for (AuthorPast<S, E> past : pasts) {
      if (!past.missed().isEmpty()) {
        wants.add(RefoldNeed.of(past.missed(), true));
      }
    }
    return wants;
  }

  /** Returns a position before every uncovered row that it has not folded. */
  long position() {
    return rows.position();
  }

  /** Returns the number of events that it has folded. */
  long folded() {
    return memory.replica().fold().released() + memory.replica().fold().size() - begin;
  }

  boolean startsFromNothing() {
    return begin == 0;
  }

  void foundSettled(EntitySnapshot<S, E> settled) {
    settledEvents = settled.fold().size();
  }

  /** Returns the number of events that the entity's {@link SettledState} is known to cover. */
  public long settledEvents() {
    return settledEvents;
  }

  List<AuthorPast<S, E>> pasts() {
    return pasts;
  }

  public EntityMemory<S, E> memory() {
    return memory;
  }

  public TentativeSnapshots<S, E> tentative() {
    return tentative;
  }

  /** Ends the fold, and returns the memory for a live entity. */
  public EntityMemory<S, E> finish() {
    pasts.forEach(AuthorPast::finish);
    pasts.forEach(memory::remember);
    memory.trimmer().goLive();
    return memory;
  }
}
