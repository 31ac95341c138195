package dev.converge.node.sync;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.node.json.Json;
import dev.converge.node.metrics.SyncMetrics;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The figures of one session that operators see. Small, as it outlives the session. Times are the
 * cluster's, in milliseconds. Thread-safe.
 */
final class Activity {
  /** Longer than the longest poll. */
  static final long ONLINE_FOR = 75_000;

  private static final int LONGEST_TEXT = 64;
  private static final int MOST_TYPES = 16;

  private final String session;
  private final String tenant;
  private final String device;
  private final String client;
  private final Map<String, Integer> types = new TreeMap<>();
  private final long since;
  private String transport = "http";
  private boolean isDisconnected;
  private long lastSeen;
  private long pending;
  private long oldestAt;
  private long refused;
  private long behind;
  private long clockOffset;

  Activity(String session, String tenant, Frame.Hello hello, long now) {
    this.session = session;
    this.tenant = tenant;
    this.device = hello.device();
    this.client = cut(hello.client());
    hello.types().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .limit(MOST_TYPES)
        .forEach(type -> types.put(cut(type.getKey()), type.getValue()));
    this.since = now;
    hello(hello, now);
  }

  private static String cut(String text) {
    return text.codePointCount(0, text.length()) <= LONGEST_TEXT
        ? text
        : text.substring(0, text.offsetByCodePoints(0, LONGEST_TEXT));
  }

  String device() {
    return device;
  }

  synchronized void hello(Frame.Hello hello, long now) {
    pending = hello.pending();
    oldestAt = now - hello.oldest();
    clockOffset = hello.now() - now;
    spoke(now);
  }

  synchronized void spoke(long now) {
    lastSeen = now;
    isDisconnected = false;
  }

  synchronized void connected(String by) {
    transport = by;
  }

  synchronized void disconnected() {
    isDisconnected = true;
  }

  synchronized boolean isDisconnected() {
    return isDisconnected;
  }

  synchronized void behind(long rows) {
    behind = rows;
  }

  synchronized void decided(List<Verdict> verdicts) {
    long unsettled =
        verdicts.stream()
            .filter(one -> one.is() == Verdict.Is.WAIT || one.is() == Verdict.Is.AGAIN)
            .count();
    if (pending == 0) {
      oldestAt = lastSeen;
    }
    pending = Math.max(unsettled, pending - (verdicts.size() - unsettled));
    refused += verdicts.stream().filter(one -> one.is() == Verdict.Is.REFUSED).count();
  }

  synchronized long lastSeen() {
    return lastSeen;
  }

  synchronized boolean isOnline(long now) {
    return !isDisconnected && now - lastSeen < ONLINE_FOR;
  }

  synchronized SyncMetrics.Backlog backlog(long now) {
    return new SyncMetrics.Backlog(tenant, pending, pending == 0 ? 0 : now - oldestAt);
  }

  /** Describes the device as {@code GET /v1/devices} does. */
  synchronized ObjectNode json(String node, long now) {
    ObjectNode json =
        Json.object()
            .put("device", device)
            .put("online", isOnline(now))
            .put("node", node)
            .put("client", client)
            .put("transport", transport)
            .put("session", session);
    types.forEach(json.putObject("types")::put);
    return json.put("since", Instant.ofEpochMilli(since).toString())
        .put("lastSeen", Instant.ofEpochMilli(lastSeen).toString())
        .put("pending", pending)
        .put("oldestMillis", backlog(now).oldestMillis())
        .put("behind", behind)
        .put("refused", refused)
        .put("clockOffsetMillis", clockOffset);
  }
}
