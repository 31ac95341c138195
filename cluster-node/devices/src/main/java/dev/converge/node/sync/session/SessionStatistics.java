package dev.converge.node.sync.session;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.node.json.Json;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.User;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of one session that operators see. They are kept small, because they outlive the
 * session. Times are the cluster's, in milliseconds. Thread-safe.
 */
public final class SessionStatistics {
  /** Longer than the longest poll. */
  public static final long ONLINE_FOR = 75_000;

  private static final int LONGEST_TEXT = 64;
  private static final int LONGEST_DETAIL = 300;
  private static final int MOST_TYPES = 16;

  /** The reason of a problem or a verdict, with the write that it is about. */
  private record Reason(String code, String detail, @Nullable WriteName write) {
    Reason {
      detail = cut(detail, LONGEST_DETAIL);
    }

    static Reason of(Verdict verdict) {
      return new Reason(
          Objects.requireNonNullElse(verdict.rule(), "wait"),
          String.valueOf(verdict.why()),
          verdict.name());
    }

    ObjectNode json() {
      return Json.object().put("code", code).put("detail", detail);
    }
  }

  private final String session;
  private final String tenant;

  /** The authenticated caller; empty for an anonymous one and for an enrolled device. */
  private final String user;

  private final String device;
  private final String client;
  private final Map<String, Integer> types = new TreeMap<>();
  private final int protocol;
  private final long since;
  private String transport = "http";
  private boolean isDisconnected;
  private long lastSeen;
  private long pending;
  private long oldestAt;
  private long refused;
  private long behind;
  private long clockOffset;
  private @Nullable Reason problem;
  private @Nullable Reason waiting;
  private @Nullable Reason lastRefusal;

  SessionStatistics(String session, String tenant, Principal who, Frame.Hello hello, long now) {
    this.session = session;
    this.tenant = tenant;
    this.user = who.device().isPresent() ? "" : who.user().map(User::id).orElse(who.name());
    this.device = hello.device();
    this.client = cut(hello.client(), LONGEST_TEXT);
    hello.types().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .limit(MOST_TYPES)
        .forEach(type -> types.put(cut(type.getKey(), LONGEST_TEXT), type.getValue()));
    this.protocol = hello.highest();
    this.since = now;
    hello(hello, now);
  }

  /** Describes a device that was given no session. */
  public static SessionStatistics rejected(
      Principal who, Frame.Hello hello, Frame.Problem why, long now) {
    SessionStatistics activity = new SessionStatistics("", "", who, hello, now);
    activity.failed(why);
    activity.disconnected();
    return activity;
  }

  private static String cut(String text, int longest) {
    return text.codePointCount(0, text.length()) <= longest
        ? text
        : text.substring(0, text.offsetByCodePoints(0, longest));
  }

  public String device() {
    return device;
  }

  public String tenant() {
    return tenant;
  }

  public String user() {
    return user;
  }

  synchronized void hello(Frame.Hello hello, long now) {
    problem = null;
    pending = hello.pending();
    oldestAt = now - hello.oldest();
    clockOffset = hello.now() - now;
    spoke(now);
  }

  public synchronized void spoke(long now) {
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

  public synchronized void behind(long rows) {
    behind = rows;
  }

  public synchronized void failed(Frame.Problem why) {
    if (!why.code().equals(Frame.Problem.UNKNOWN_FRAME)
        && !why.code().equals(Frame.Problem.HELLO_FIRST)) {
      problem = new Reason(why.code(), why.detail(), null);
    }
  }

  /** Keeps the reason of the first write that waits until that one is decided: others pass it. */
  private void noteReason(Verdict verdict) {
    if (waiting == null || verdict.name().equals(waiting.write())) {
      boolean waits = verdict.is() == Verdict.Is.WAIT || verdict.is() == Verdict.Is.AGAIN;
      waiting = waits ? Reason.of(verdict) : null;
    }
    if (verdict.is() == Verdict.Is.REFUSED) {
      lastRefusal = Reason.of(verdict);
    }
  }

  synchronized void decided(List<Verdict> verdicts) {
    verdicts.forEach(this::noteReason);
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

  public synchronized long lastSeen() {
    return lastSeen;
  }

  public synchronized boolean isOnline(long now) {
    return !isDisconnected && now - lastSeen < ONLINE_FOR;
  }

  public synchronized SyncMetrics.Backlog backlog(long now) {
    return new SyncMetrics.Backlog(tenant, pending, pending == 0 ? 0 : now - oldestAt);
  }

  /** Describes the device as {@code GET /v1/devices} does. */
  public synchronized ObjectNode json(String node, long now) {
    ObjectNode json =
        Json.object()
            .put("device", device)
            .put("online", isOnline(now))
            .put("node", node)
            .put("client", client)
            .put("protocol", protocol);
    if (!user.isEmpty()) {
      json.put("user", user);
    }
    if (!session.isEmpty()) {
      json.put("transport", transport).put("session", session);
    }
    Reason holdsUp = problem != null ? problem : waiting;
    if (holdsUp != null) {
      json.set("problem", holdsUp.json());
    }
    if (lastRefusal != null) {
      json.set("lastRefusal", lastRefusal.json());
    }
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
