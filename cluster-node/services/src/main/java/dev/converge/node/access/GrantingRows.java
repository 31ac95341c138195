package dev.converge.node.access;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.Keys;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The positions of the last rows that may have changed a grant. A row that the journal has not
 * reported counts as one of them. Thread-safe; nothing blocks.
 */
final class GrantingRows {
  private final Set<String> types;
  private final GroupNotifier notifier;
  private final long waitMillis;

  private VersionVector reported = VersionVector.empty();
  private VersionVector granting = VersionVector.empty();
  private @Nullable CompletableFuture<Boolean> nextReport;

  /**
   * Creates the positions of a journal that has reported nothing.
   *
   * @param types the types whose entities grant groups
   * @param waitMillis how long {@link #upTo} waits for a report
   */
  GrantingRows(Set<String> types, GroupNotifier notifier, long waitMillis) {
    this.types = types;
    this.notifier = notifier;
    this.waitMillis = waitMillis;
  }

  synchronized void skipTo(VersionVector held) {
    reported = reported.merge(held);
    granting = granting.merge(held);
  }

  void committed(List<LogRow> rows) {
    CompletableFuture<Boolean> awaited;
    synchronized (this) {
      for (LogRow row : rows) {
        long last = reported.get(row.origin());
        if (row.lsn() <= last) {
          continue;
        }
        reported = reported.with(row.origin(), row.lsn());
        if (row.lsn() > last + 1
            || (row.entry() instanceof LogEntry.Event event
                && types.contains(Keys.typeOf(event.key())))) {
          granting = granting.with(row.origin(), row.lsn());
        }
      }
      awaited = nextReport;
      nextReport = null;
    }
    if (awaited != null) {
      notifier.complete(awaited);
    }
  }

  /** Returns positions that cover every row up to {@code held} that may have changed a grant. */
  synchronized CompletionStage<VersionVector> upTo(VersionVector held) {
    if (reported.covers(held)) {
      return completedFuture(granting);
    }
    // The journal holds a commit just before it reports it, and a busy node's requests often fall
    // in between. Waiting for the report is far cheaper than updating the index for each of them.
    if (nextReport == null || nextReport.isDone()) {
      nextReport =
          new CompletableFuture<Boolean>()
              .completeOnTimeout(false, waitMillis, TimeUnit.MILLISECONDS);
    }
    return nextReport.thenApply(_ -> knownUpTo(held));
  }

  private synchronized VersionVector knownUpTo(VersionVector held) {
    return reported.covers(held) ? granting : held;
  }
}
