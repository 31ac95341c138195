package dev.converge.replica.escrow;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.entity.internal.escrow.Distribution;
import dev.converge.entity.internal.escrow.HolderCommand.Distribute;
import dev.converge.entity.internal.types.Keys;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Looks at each escrow after it has changed, gives away what this node can spare, and notes
 * oversales. It stores no progress: it goes through all escrows after a start, and for a peer that
 * it has not reached since. A reaction would not do, because it runs only at the node of the event.
 * Thread-safe.
 */
final class ShareKeeper {
  private static final Logger LOG = Loggers.of(ShareKeeper.class);
  private static final int AT_ONCE = 32;
  private static final int SCANNED_PER_TICK = 500;
  private static final int TICKS_PER_RETRY = 5;
  private static final int MAX_REMEMBERED = 100_000;

  /** Under load, an escrow gets one look for all its changes in this time. */
  private static final Duration GATHERING = Duration.ofMillis(100);

  private final Escrows escrows;
  private final String prefix;
  private final Map<String, Long> oversold = new ConcurrentHashMap<>();
  private final Set<String> awaitingFinality = ConcurrentHashMap.newKeySet();

  // Guarded by this.
  private final Set<String> due = new LinkedHashSet<>();
  private final Set<String> gathered = new LinkedHashSet<>();
  private final Set<String> running = new HashSet<>();
  private final Set<String> failed = new HashSet<>();
  private final UnlevelledEscrows unlevelled = new UnlevelledEscrows(MAX_REMEMBERED);
  private boolean needsScan = true;
  private boolean isScanning;
  private boolean isGathering;
  private long ticks;

  /** The last key of the present scan; null if there is none. */
  private @Nullable String scanned;

  ShareKeeper(Escrows escrows) {
    this.escrows = escrows;
    this.prefix = Keys.key(escrows.type.name(), "");
  }

  /** Returns the oversold units by key. */
  Map<String, Long> oversold() {
    return Map.copyOf(oversold);
  }

  void committed(List<LogRow> rows) {
    for (LogRow row : rows) {
      if (row.entry() instanceof LogEntry.Event event
          && event.key().startsWith(prefix)
          && gather(Keys.idOf(event.key()))) {
        escrows.runtime.executor().execute(this::takeGathered);
      }
    }
  }

  /** Returns whether the change is the first after a quiet time. */
  private synchronized boolean gather(String id) {
    gathered.add(id);
    boolean isFirst = !isGathering;
    isGathering = true;
    return isFirst;
  }

  private void takeGathered() {
    synchronized (this) {
      isGathering = !gathered.isEmpty();
      if (!isGathering) {
        return;
      }
      due.addAll(gathered);
      gathered.clear();
    }
    Scheduler.on(escrows.runtime.executor()).later(GATHERING, this::takeGathered);
    work();
  }

  void changed(String id) {
    synchronized (this) {
      if (!due.add(id)) {
        return;
      }
    }
    escrows.runtime.executor().execute(this::work);
  }

  public synchronized void rescan() {
    needsScan = true;
  }

  private void work() {
    for (String id = claim(); id != null; id = claim()) {
      String claimed = id;
      Failures.attempt(() -> keep(claimed))
          .whenCompleteAsync((_, error) -> ended(claimed, error), escrows.runtime.executor());
    }
  }

  private synchronized @Nullable String claim() {
    Iterator<String> ids = due.iterator();
    while (running.size() < AT_ONCE && ids.hasNext() && !escrows.runtime.isStopping()) {
      String id = ids.next();
      if (running.add(id)) {
        ids.remove();
        return id;
      }
    }
    return null;
  }

  private void ended(String id, @Nullable Throwable error) {
    synchronized (this) {
      running.remove(id);
      if (error != null) {
        LOG.debug("cannot distribute the escrow '{}' now; it is retried", id, error);
        failed.add(id);
      }
    }
    work();
  }

  private CompletionStage<?> keep(String id) {
    if (escrows.runtime.isErased(prefix + id)) {
      oversold.remove(prefix + id);
      return CompletableFuture.allOf();
    }
    return escrows.view(id).thenCompose(view -> keep(id, view));
  }

  private CompletionStage<?> keep(String id, Distribution view) {
    long units = view.state().oversold();
    if (units == 0) {
      oversold.remove(prefix + id);
    } else if (oversold.put(prefix + id, units) == null) {
      LOG.warn("the escrow '{}' is oversold; the alarm 'oversold' has the amount", id);
    }
    long awaited = view.awaitedTime();
    if (awaited != 0 && awaitingFinality.add(id)) {
      escrows
          .runtime
          .awaitFinal(HybridTimestamp.ofPacked(awaited), null)
          .whenComplete((_, _) -> {
            awaitingFinality.remove(id);
            changed(id);
          });
    }
    Distribute how = levelling(id);
    synchronized (this) {
      unlevelled.levelled(id, how.peers());
    }
    return view.decide(how) == null ? CompletableFuture.allOf() : escrows.distribute(id, how);
  }

  private Distribute levelling(String id) {
    return new Distribute(escrows.sellers(), escrows.requests.waiting(id, Long.MAX_VALUE), null, 0);
  }

  /** Called every second. */
  void tick() {
    Set<String> peers = escrows.sellers();
    Set<String> members = escrows.members();
    String after;
    synchronized (this) {
      UnlevelledEscrows.Due again = unlevelled.take(peers, members);
      needsScan |= again.isAll();
      boolean hasWork = due.addAll(again.ids());
      if (++ticks % TICKS_PER_RETRY == 0) {
        hasWork |= due.addAll(failed);
        failed.clear();
      }
      if (hasWork) {
        escrows.runtime.executor().execute(this::work);
      }
      if (scanned == null && needsScan) {
        scanned = "";
        needsScan = false;
      }
      after = isScanning || due.size() > SCANNED_PER_TICK ? null : scanned;
      isScanning |= after != null;
    }
    if (after != null) {
      CompletableFuture.supplyAsync(() -> scan(after), escrows.runtime.blocking())
          .whenComplete((last, error) -> scanned(error == null ? last : after));
    }
  }

  /** Returns the last key of a page; null after the last page. Blocks. */
  private @Nullable String scan(String after) {
    List<String> keys = escrows.runtime.parts().rows().keys(prefix, after, SCANNED_PER_TICK);
    keys.forEach(key -> changed(Keys.idOf(key)));
    return keys.size() < SCANNED_PER_TICK ? null : keys.getLast();
  }

  private synchronized void scanned(@Nullable String last) {
    scanned = last;
    isScanning = false;
  }
}
