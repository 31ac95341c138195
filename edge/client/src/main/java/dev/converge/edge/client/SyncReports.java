package dev.converge.edge.client;

import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.threads.Callbacks;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.protocol.Frame;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Measures syncs. Guarded by the lock of the loop, except for the listeners and the bytes. */
final class SyncReports {
  private static final long NOT_SYNCING = -1;

  private final List<Consumer<SyncReport>> listeners = new CopyOnWriteArrayList<>();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong received = new AtomicLong();
  private @Nullable String session;
  private @Nullable String node;
  private long began = NOT_SYNCING;
  private int failures;

  Runnable add(Consumer<SyncReport> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  void transferred(long bytesSent, long bytesReceived) {
    sent.addAndGet(bytesSent);
    received.addAndGet(bytesReceived);
  }

  void welcomed(Frame.Welcome welcome) {
    session = welcome.sync();
    node = welcome.node();
  }

  void entered(Phase phase, Moment now) {
    if (began == NOT_SYNCING
        && (phase == Phase.CONNECTING || phase == Phase.HANDSHAKE || phase == Phase.SYNCING)) {
      began = now.steady();
    }
  }

  void ended(News.Synced result, DeviceState state, Moment now, Callbacks callbacks) {
    Duration duration = Duration.ofMillis(began == NOT_SYNCING ? 0 : now.steady() - began);
    began = NOT_SYNCING;
    if (SyncError.PAUSED.equals(result.code())) {
      return;
    }
    failures = result.error() == null ? 0 : failures + 1;
    if (listeners.isEmpty()) {
      return;
    }
    int backlog = 0;
    long oldest = 0;
    for (Queued write : state.queue().open()) {
      if (write.status() == Status.PENDING || write.status() == Status.SENDING) {
        backlog++;
        oldest = Math.max(oldest, now.wall() - write.at());
      }
    }
    SyncReport report =
        new SyncReport(
            session,
            node,
            result,
            duration,
            failures,
            backlog,
            Duration.ofMillis(oldest),
            sent.getAndSet(0),
            received.getAndSet(0));
    listeners.forEach(one -> callbacks.run(() -> one.accept(report)));
  }
}
