package dev.converge.node.timer;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EntityAnswer;
import dev.converge.replica.Partition;
import dev.converge.replica.clock.ClockVote;
import dev.converge.replica.clock.MachineClock;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/**
 * Keeps the {@link WriteTimes} of an open partition, and stores them. A journal that has none yet
 * takes those of another member: dating a copy by its arrival would keep everything for ever in a
 * cluster whose nodes are often replaced. Thread-safe.
 */
final class WriteWatch {
  private static final Logger LOG = Loggers.of(WriteWatch.class);

  /** The name of the stored value, and the topic on which members ask for it. */
  private static final String STATE = "write-times";

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The pause between two saves. After a crash, the rows since the last one are late. */
  private static final long SAVE_MILLIS = 5_000;

  private static final long ASK_MILLIS = 1_000;

  private final Partition partition;
  private final JournalDatabase database;
  private volatile boolean isClosed;

  // Guarded by this.
  private WriteTimes times;
  private boolean isKnown;
  private boolean isAsking;
  private int requests;
  private VersionVector heldAtTick = VersionVector.empty();
  private VersionVector saved = VersionVector.empty();
  private long saveAt = Long.MIN_VALUE;
  private long askAt = Long.MIN_VALUE;

  private WriteWatch(Partition partition) {
    this.partition = partition;
    this.database = partition.database();
    VersionVector held = database.held();
    this.times = new WriteTimes(held);
    try {
      byte[] stored = database.state(STATE).orElse(null);
      if (stored != null) {
        times = WriteTimes.decode(stored, held);
        isKnown = true;
      }
    } catch (WireException e) {
      LOG.warn("the times of late writes are taken from another member: {}", e.getMessage());
    }
  }

  /** Starts to watch a partition until it closes. Blocks shortly on the database. */
  static WriteWatch start(Partition partition) {
    WriteWatch watch = new WriteWatch(partition);
    partition.database().addRowListener(watch::committed);
    partition.link().onAsk(STATE, (_, _) -> CompletableFuture.completedFuture(watch.encode()));
    partition.onClose(watch::close);
    return watch;
  }

  private void committed(List<LogRow> rows) {
    if (isClosed) {
      return;
    }
    ClockVote vote = partition.entities().clock().vote();
    synchronized (this) {
      for (LogRow row : rows) {
        long millis =
            row.entry() instanceof LogEntry.Event event ? millisOf(event) : Long.MAX_VALUE;
        times.stored(row.origin(), row.lsn(), millis, vote);
      }
    }
  }

  private static long millisOf(LogEntry.Event event) {
    try {
      var known = event.known();
      return (known == null ? EventRecordCodec.timeOf(event.encoded()) : known.time()).millis();
    } catch (WireException e) {
      return 0; // the replication reports the damage
    }
  }

  /** Dates the late rows; call it periodically once the partition has caught up. */
  synchronized void tick(List<String> peers, long nowMillis) {
    // The listener may not have been told of the newest rows yet.
    times.holds(heldAtTick);
    heldAtTick = database.held();
    ClockVote vote = partition.entities().clock().vote();
    // An application moves any other clock on purpose, which says nothing about earlier writes.
    if (partition.entities().clock().wallMillis() instanceof MachineClock) {
      times.watchForLeap(vote, nowMillis);
    }
    times.settle(vote);
    if (isKnown && nowMillis >= saveAt) {
      saveAt = nowMillis + SAVE_MILLIS;
      save();
    } else if (!isKnown && !isAsking && nowMillis >= askAt && vote.isConfirmed()) {
      askAt = nowMillis + ASK_MILLIS;
      inherit(peers);
    }
  }

  private void inherit(List<String> peers) {
    if (peers.isEmpty()) {
      isKnown = true;
      return;
    }
    isAsking = true;
    String peer = peers.get(Math.floorMod(requests++, peers.size()));
    partition
        .link()
        .ask(peer, STATE, new byte[0], TIMEOUT)
        .thenAccept(this::inherited)
        .whenComplete((_, _) -> asked());
  }

  private synchronized void inherited(byte[] theirs) {
    times = WriteTimes.decode(theirs, database.held());
    isKnown = true;
  }

  private synchronized void asked() {
    isAsking = false;
  }

  private synchronized byte[] encode() {
    return times.encode();
  }

  private void save() {
    if (!times.certain().equals(saved)) {
      saved = times.certain();
      database
          .putState(STATE, times.encode())
          .exceptionally(error -> {
            LOG.debug("cannot store the times of late writes; the next save repeats it", error);
            return null;
          });
    }
  }

  private synchronized void close() {
    isClosed = true;
    if (isKnown) {
      save();
    }
  }

  /** Returns whether the rows from before this start are accounted for. */
  synchronized boolean isKnown() {
    return isKnown;
  }

  /** Returns a time by which an entity's events were written; empty while that is unknown. */
  synchronized OptionalLong writtenBy(EntityAnswer<?> read) {
    VersionVector rows = read.token().positions().meet(database.held());
    return isKnown ? times.writtenBy(rows, read.time().millis()) : OptionalLong.empty();
  }
}
