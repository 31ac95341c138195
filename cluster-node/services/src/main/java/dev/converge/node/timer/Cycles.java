package dev.converge.node.timer;

import dev.converge.entity.internal.types.Keys;
import dev.converge.node.access.UserGroups;
import dev.converge.node.config.internal.TimerSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.pekko.EntityType;
import dev.converge.replica.Partitions;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * Runs a {@link CycleRepair} for each cycle that the index of groups finds. Its one thread blocks.
 */
public final class Cycles implements AutoCloseable {
  private static final Logger LOG = Loggers.of(Cycles.class);
  private static final Duration TICK = Duration.ofMillis(250);

  /** The attempts, counted in ticks, thin out until they are this far apart. */
  private static final long LONGEST_PAUSE = 1_024;

  /** The tick from which a failure is unlikely to come from a concurrent write. */
  private static final long FIRST_WARNING = 16;

  private final UserGroups groups;
  private final Map<String, EntityType<?, ?, ?>> types = new HashMap<>();
  private final TimerPlacement placement;
  private final ThreadScheduler thread;

  /** The age in ticks of each cycle in each open partition. */
  private final Map<PartitionTimers, Map<String, Long>> open = new ConcurrentHashMap<>();

  /**
   * Creates the thread.
   *
   * @param ended gets an {@link Error} on the thread
   */
  public Cycles(
      UserGroups groups,
      Collection<HostedType<?, ?, ?>> hosted,
      TimerPlacement placement,
      CompletableFuture<Throwable> ended) {
    this.groups = groups;
    hosted.forEach(type -> types.put(type.type().name(), type.type()));
    this.placement = placement;
    this.thread = new ThreadScheduler("converge-cycles", 1, ended);
  }

  /** Starts to watch every partition that is open or opens later. */
  public void start(Partitions partitions, TimerSettings settings) {
    long connectMillis = settings.takeoverDelay().toMillis();
    partitions.onOpen(partition -> {
      PartitionTimers in = new PartitionTimers(partition, connectMillis, thread, thread.millis());
      open.put(in, new HashMap<>());
      partition.onClose(() -> open.remove(in));
    });
    thread.repeat(TICK, TICK, () -> open.forEach(this::check));
  }

  private void check(PartitionTimers in, Map<String, Long> ages) {
    try {
      List<String> cycles = in.prepare(thread.millis()) ? groups.cycles(in.number()) : List.of();
      ages.keySet().retainAll(cycles);
      for (String key : cycles) {
        long age = ages.merge(key, 1L, Long::sum);
        if (Long.bitCount(age) == 1 || age % LONGEST_PAUSE == 0) {
          repair(in, key, age);
        }
      }
    } catch (RuntimeException e) {
      LOG.debug("the cycles of parents cannot be listed now", e);
    }
  }

  private void repair(PartitionTimers in, String key, long age) {
    Optional<Region.Hold> hold = placement.hold(in.number());
    try {
      if (hold.isPresent()) {
        new CycleRepair(in.partition, groups.rules(), types).run(key);
      }
    } catch (RuntimeException e) {
      if (age >= FIRST_WARNING) {
        LOG.warn(
            "{} is its own ancestor, and hidden with its descendants; move it with a token that is"
                + " exempt from the rules: {}",
            Keys.shown(key),
            Failures.cause(e).getMessage());
      }
    } finally {
      hold.ifPresent(Region.Hold::close);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
