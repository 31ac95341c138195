package dev.converge.kafka;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads one type's feed from whichever node can deliver it. Blocks; not thread-safe. */
final class TypeReader {
  private static final Logger LOG = LoggerFactory.getLogger(TypeReader.class);

  /** A node in a minority responds without errors, but never has anything new. */
  private static final Duration QUIET = Duration.ofSeconds(5);

  /** Each request to a node that hangs delays delivery by the timeout. */
  private static final Duration AVOID = Duration.ofMinutes(1);

  private static final Duration WARN_EVERY = Duration.ofMinutes(1);
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final String type;
  private final Settings settings;
  private final FeedPosition position;

  /** The first is the one in use. */
  private final List<FeedNode> nodes;

  private final Map<FeedNode, Long> failedAt = new HashMap<>();
  private long quietSince = System.nanoTime();
  private long warnedAt = quietSince - WARN_EVERY.toNanos();
  private Duration pause = Duration.ZERO;

  TypeReader(String type, String cursor, List<FeedNode> nodes, Settings settings) {
    this.type = type;
    this.settings = settings;
    this.position = new FeedPosition(settings, type, cursor);
    this.nodes = new ArrayList<>(nodes);
  }

  /**
   * Returns the records of the next page; possibly none.
   *
   * @throws ConnectException if no node delivers the page, and one reports a cause that a retry
   *     would not remove
   */
  List<SourceRecord> next() throws InterruptedException {
    Thread.sleep(pause.toMillis());
    ConnectException refusal = null;
    List<String> failures = new ArrayList<>();
    for (int tried = 0; tried < nodes.size(); tried++) {
      FeedNode node = nodes.get(0);
      try {
        JsonNode page = node.read(type, position.cursor());
        List<SourceRecord> records = position.advance(page, Instant.now());
        failedAt.remove(node);
        planNext(page);
        return records;
      } catch (IOException e) {
        failures.add(String.valueOf(e.getMessage()));
      } catch (ConnectException e) {
        // Compaction, corruption, deployed code and tokens files all differ between nodes.
        refusal = refusal == null ? e : refusal;
      }
      failedAt.put(node, System.nanoTime());
      Collections.rotate(nodes, -1);
    }
    if (refusal != null) {
      throw refusal;
    }
    warn("no node is available: " + String.join("; ", failures));
    pause = RETRY;
    return List.of();
  }

  private void planNext(JsonNode page) {
    boolean isAtEnd = page.path("end").asBoolean() || page.has("blocked");
    pause = isAtEnd ? settings.pollInterval() : Duration.ZERO;
    if (!isAtEnd || !page.path("events").isEmpty()) {
      quietSince = System.nanoTime();
    } else if (hasPassed(QUIET, quietSince)) {
      quietSince = System.nanoTime();
      if (page.has("blocked")) {
        warn(
            "%s cannot deliver the next event: %s"
                .formatted(page.path("heldBackBy"), page.path("blocked").asText()));
        // Waiting here is futile, and the nodes with the new code are those that just restarted.
        failedAt.clear();
      } else if (page.has("heldBackBy")) {
        warn(
            "events are not final, heldBackBy=%s. Start these nodes, retire them, or set converge.replicas.suspend-after"
                .formatted(page.path("heldBackBy")));
      }
      switchNode();
    }
  }

  /** Ends at the node in use if all others have failed recently. */
  private void switchNode() {
    Long failed;
    do {
      Collections.rotate(nodes, -1);
      failed = failedAt.get(nodes.get(0));
    } while (failed != null && !hasPassed(AVOID, failed));
  }

  private void warn(String reason) {
    if (hasPassed(WARN_EVERY, warnedAt)) {
      warnedAt = System.nanoTime();
      LOG.warn("the feed of type '{}' is waiting: {}", type, reason);
    }
  }

  private static boolean hasPassed(Duration time, long sinceNanos) {
    return System.nanoTime() - sinceNanos >= time.toNanos();
  }
}
