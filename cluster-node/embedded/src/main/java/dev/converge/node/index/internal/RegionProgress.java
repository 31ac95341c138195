package dev.converge.node.index.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import dev.converge.replica.remote.Region;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The progress of the indexes on the other workers, as they last published it. Thread-safe. */
final class RegionProgress {
  private static final String FACT = "indexes";

  /** Each query over HTTP asks for the status, which must not parse the facts of all workers. */
  private static final long KEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Region region;
  private volatile Known known = new Known(System.nanoTime() - KEEP_NANOS, Map.of());

  private record Known(long since, Map<String, IndexProgress> byIndex) {}

  private RegionProgress(Region region) {
    this.region = region;
  }

  /** Publishes this worker's progress, and returns that of the others. */
  static RegionProgress exchange(Region region, HostedIndexes hosted) {
    if (!hosted.declared().isEmpty()) {
      region.publish(
          FACT,
          () -> {
            ObjectNode all = Json.object();
            hosted.declared().forEach(index -> all.set(key(index), hosted.progress(index).json()));
            return all.toString();
          });
    }
    return new RegionProgress(region);
  }

  private static String key(IndexDefinition index) {
    return index.type().key(index.name());
  }

  IndexProgress elsewhere(IndexDefinition index) {
    Known last = known;
    long now = System.nanoTime();
    if (now - last.since() >= KEEP_NANOS) {
      last = new Known(now, read());
      known = last;
    }
    return last.byIndex().getOrDefault(key(index), IndexProgress.NONE);
  }

  private Map<String, IndexProgress> read() {
    Map<String, IndexProgress> sums = new HashMap<>();
    for (Region.WorkerState worker : region.workers()) {
      String fact = worker.facts().get(FACT);
      if (fact != null && worker.isReachable() && !worker.name().equals(region.worker())) {
        for (Map.Entry<String, JsonNode> index : Json.read(fact.getBytes(UTF_8)).properties()) {
          sums.merge(index.getKey(), IndexProgress.of(index.getValue()), IndexProgress::plus);
        }
      }
    }
    return sums;
  }
}
