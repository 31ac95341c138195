package dev.converge.node.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.pekko.Partition;
import dev.converge.pekko.peer.PeerStatus;
import dev.converge.pekko.threads.Scheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the peers that run release 2 or older, by asking each one when its link comes up. The
 * result is stored, because a succession needs it after a crash and while such a peer is down.
 * Thread-safe.
 *
 * <p>For Converge's own modules; not part of the API.
 */
public final class ReleaseWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ReleaseWatch.class);

  /** The named value with their names, one on each line; absent if there never was one. */
  private static final String STATE = "older-nodes";

  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final Partition partition;
  private final Set<String> older = new TreeSet<>();

  /** The peers that are being asked, or run a newer release and have stayed up since. */
  private final Set<String> asked = new HashSet<>();

  private boolean isClosed;

  private ReleaseWatch(Partition partition) {
    this.partition = partition;
  }

  /** Watches the peers of a partition until it closes. Blocks shortly on the database. */
  public static void start(Partition partition) {
    // Older releases refuse nodes with several partitions.
    if (partition.id().count() == 1) {
      ReleaseWatch watch = new ReleaseWatch(partition);
      partition.onClose(watch::close);
      watch.load();
      watch.tick();
    }
  }

  private synchronized void load() {
    partition
        .database()
        .state(STATE)
        .ifPresent(bytes -> new String(bytes, UTF_8).lines().forEach(older::add));
    partition.replicas().setOlderNodes(older);
  }

  private synchronized void tick() {
    if (isClosed) {
      return;
    }
    Scheduler.common().later(PAUSE, this::tick);
    for (PeerStatus peer : partition.link().status().values()) {
      String name = peer.name();
      if (!peer.isUp()) {
        asked.remove(name);
      } else if (asked.add(name)) {
        partition
            .replicas()
            .isOlderRelease(name, LIMIT)
            .whenCompleteAsync(
                (isOlder, error) -> answered(name, error == null, error == null && isOlder));
      }
    }
  }

  private synchronized void answered(String name, boolean isClear, boolean isOlder) {
    if (!isClear || isOlder) {
      asked.remove(name); // so that an upgrade is noticed, however short its restart
    }
    if (!isClosed && isClear && (isOlder ? older.add(name) : older.remove(name))) {
      partition.replicas().setOlderNodes(older);
      partition
          .database()
          .putState(STATE, String.join("\n", older).getBytes(UTF_8))
          .whenComplete(
              (done, error) -> {
                if (error != null) {
                  LOG.warn("cannot store which nodes run an older release: {}", error.toString());
                }
              });
    }
  }

  private synchronized void close() {
    isClosed = true;
  }
}
