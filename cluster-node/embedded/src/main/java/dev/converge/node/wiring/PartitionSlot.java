package dev.converge.node.wiring;

import dev.converge.node.ConvergeNode;
import dev.converge.replica.Partition;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.threads.Backoff;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The journal and the host that a partition has at present. Thread-safe; its lock is held while it
 * blocks on the database.
 */
final class PartitionSlot {
  private static final Logger LOG = Loggers.of(ConvergeNode.class);
  private static final Backoff DELAY_MILLIS = new Backoff(100, 5_000);

  /** A host that ran for this long did not fail because of how it was opened. */
  private static final Duration STABLE = Duration.ofSeconds(30);

  final PartitionId id;
  private final Function<PartitionId, ReplicaHome> journals;
  private final Runnable released;
  private @Nullable ReplicaHome home;
  private @Nullable PartitionHost host;
  private long startedAt;
  private Duration delay = Duration.ZERO;

  /** {@code released} runs after each closing, also if the journal did not open. */
  PartitionSlot(PartitionId id, Function<PartitionId, ReplicaHome> journals, Runnable released) {
    this.id = id;
    this.released = released;
    this.journals = journals;
  }

  /** Returns the journal, and opens it if necessary. */
  synchronized ReplicaHome openJournal() {
    ReplicaHome opened = home;
    if (opened == null) {
      opened = journals.apply(id);
      home = opened;
    }
    return opened;
  }

  synchronized PartitionHost startHost(HostContext context) {
    PartitionHost started = PartitionHost.start(id, openJournal(), context);
    host = started;
    startedAt = System.nanoTime();
    return started;
  }

  synchronized void stopHost() {
    PartitionHost running = host;
    if (running != null) {
      host = null;
      if (System.nanoTime() - startedAt > STABLE.toNanos()) {
        delay = Duration.ZERO;
      }
      running.stop();
    }
  }

  /** Stops the host and closes the journal. */
  synchronized void close() {
    stopHost();
    ReplicaHome opened = home;
    home = null;
    try {
      if (opened != null) {
        opened.close();
      }
    } catch (RuntimeException e) {
      LOG.warn("the database of {} did not close cleanly: {}", id, e.toString());
    }
    released.run();
  }

  synchronized boolean hasHost() {
    return host != null;
  }

  /** Closes the partition if it still has this host. */
  synchronized void close(Partition expected) {
    if (host == expected) {
      close();
    }
  }

  /** Returns the pause before the next opening: none at first, then twice as long each time. */
  synchronized Duration nextDelay() {
    Duration next = delay;
    delay = Duration.ofMillis(DELAY_MILLIS.after(next.toMillis()));
    return next;
  }
}
