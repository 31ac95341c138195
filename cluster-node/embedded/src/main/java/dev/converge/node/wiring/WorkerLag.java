package dev.converge.node.wiring;

import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * The lag of a worker: it lags while a partition that it hosts does. A partition's data stays in
 * the database when it moves, so the new host takes over the time at which the previous one last
 * caught up. Without that time, the partition lags until its first round. Thread-safe.
 */
final class WorkerLag {
  /** Pairs such as {@code 3:1767225600000}, of a partition and a time by the wall clock. */
  private static final String FACT = "access-caught-up";

  private static final Pattern ENTRY = Pattern.compile("(\\d{1,2}):(\\d{1,18})");

  private final Region region;
  private final Duration maxLag;
  private final LongSupplier wallMillis;
  private final Scheduler scheduler;
  private final Map<Integer, LagWatch> hosted = new ConcurrentHashMap<>();

  /** The last watch of each partition that was ever hosted here. */
  private final Map<Integer, LagWatch> published = new ConcurrentHashMap<>();

  /** Follows a worker's partitions, and starts the rounds. */
  WorkerLag(
      Region region,
      Partitions partitions,
      Duration maxLag,
      LongSupplier wallMillis,
      Scheduler scheduler) {
    this.region = region;
    this.maxLag = maxLag;
    this.wallMillis = wallMillis;
    this.scheduler = scheduler;
    partitions.onOpen(this::opened);
    region.publish(FACT, this::fact);
    scheduler.repeat(Duration.ZERO, LagWatch.TICK, () -> hosted.values().forEach(LagWatch::tick));
  }

  private void opened(Partition partition) {
    int number = partition.id().number();
    LagWatch watch =
        new LagWatch(maxLag, () -> LagWatch.catchUp(List.of(partition)), scheduler::nanoTime);
    region.workers().stream()
        .flatMap(worker -> ENTRY.matcher(worker.facts().getOrDefault(FACT, "")).results())
        .filter(entry -> Integer.parseInt(entry.group(1)) == number)
        .mapToLong(entry -> wallMillis.getAsLong() - Long.parseLong(entry.group(2)))
        .filter(age -> Math.abs(age) < maxLag.toMillis())
        .min()
        .ifPresent(age -> watch.assume(Duration.ofMillis(Math.max(0, age))));
    hosted.put(number, watch);
    published.put(number, watch);
    partition.onClose(() -> hosted.remove(number, watch));
  }

  private String fact() {
    long now = wallMillis.getAsLong();
    StringJoiner entries = new StringJoiner(",");
    // Whole seconds, so that the value changes only with a round.
    published.forEach((number, watch) ->
        watch
            .age()
            .ifPresent(age -> entries.add(number + ":" + (now - age.toMillis()) / 1_000 * 1_000)));
    return entries.toString();
  }

  boolean isLagging() {
    return hosted.values().stream().anyMatch(LagWatch::isLagging);
  }
}
