package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.replication.MembershipSide;
import dev.converge.replica.threads.Backoff;
import dev.converge.replica.wire.PeerMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Plans the requests for rows that are not pushed: rows of unreachable origins, gaps, dependencies
 * of other rows, and rows that membership needs.
 *
 * <p>A reachable origin gets some time to send its log itself. If many rows are missing then, they
 * may just be slow, so the origin is asked first, and twice: its first response travels behind the
 * rows that it has sent, and only the second repeats them; see {@link LogSender#lacks}. After that,
 * or at once if the origin is unreachable, a peer that reports having the rows gets a request, and
 * then the next one if nothing arrives. No request expires while its peer's rows wait for the link.
 *
 * <p>Each peer has at most one request in flight, whose response is one page, so requests cannot
 * multiply. Single-threaded, without clock or I/O. A plan costs O(peers × replicas).
 */
final class Fetches {
  /** The most logs in one request. */
  static final int MAX_LOGS = 64;

  /** Up to so many missing rows, waiting for a silent origin costs more than a duplicate. */
  private static final int FEW_ROWS = 256;

  /** The size of a first page from another peer, which the origin may be about to send too. */
  private static final int FIRST_PAGE_ROWS = 16;

  private static final int ATTEMPTS_AT_ORIGIN = 2;

  /** The fetch state of one log. */
  private static final class Want {
    /** The log's current end, and when it was reached. */
    long end = -1;

    long since;
    int attempts;
    long notBefore;

    /** The size of the next page from another peer; it grows while responses are quick. */
    long pageRows = FIRST_PAGE_ROWS;

    /** The peer of the last request, whether that is the origin, and whether it has responded. */
    String asked = "";

    boolean isOriginAsked;
    boolean isAnswered;

    /** The time before which a response counts as quick. */
    long quickUntil;
  }

  private record Pending(Map<ReplicaId, PeerMessage.Range> wanted, long timeout, long until) {}

  /** A peer that is up. */
  record Source(ReplicaId replica, VersionVector held, LinkLoad load) {}

  /** A fetch to send to a peer. */
  record Request(String peer, PeerMessage.Fetch fetch) {}

  private record Target(long upTo, @Nullable String askFirst, boolean isGoal) {
    Target max(Target other) {
      if (isGoal != other.isGoal) {
        return isGoal ? this : other;
      }
      Target farther = upTo >= other.upTo ? this : other;
      Target nearer = farther == this ? other : this;
      // What a row waits for is little of what is wanted, if two wrote in turn; who sent the row
      // is still the one to ask first.
      return new Target(
          farther.upTo, farther.askFirst != null ? farther.askFirst : nearer.askFirst, isGoal);
    }
  }

  private final ReplicaId self;
  private final LogReceiver receiver;
  private final MembershipSide membership;
  private final LinkSettings.Timing timing;
  private final int maxRows;

  private final Map<ReplicaId, Want> wants = new HashMap<>();
  private final Map<String, Pending> pending = new HashMap<>();
  private final Map<String, VersionVector> goals = new TreeMap<>();
  private long othersDueAt = Long.MIN_VALUE;

  Fetches(ReplicaId self, LogReceiver receiver, MembershipSide membership, LinkSettings settings) {
    this.self = self;
    this.receiver = receiver;
    this.membership = membership;
    this.timing = settings.timing();
    this.maxRows = settings.limits().pageRows();
  }

  /** Requests these rows from the peer until they are held or the peer is lost. */
  void goal(String peer, VersionVector upTo) {
    goals.merge(peer, upTo, VersionVector::merge);
    upTo.forEach((origin, _) -> wants.remove(origin));
  }

  /** Gives the other peers time to connect, and to send their logs, after the first has done so. */
  void awaitOthers(long now, LinkLoad link) {
    othersDueAt = now + timing.fetchAgain() + 4 * link.roundTrip();
  }

  /** Forgets the pending request to a peer that has restarted or has a new connection. */
  void restarted(String peer) {
    pending.remove(peer);
  }

  /** Drops the goals and the pending request of a lost peer. */
  void lost(String peer) {
    goals.remove(peer);
    pending.remove(peer);
  }

  /** Records that a peer has finished answering the last request. */
  void answered(String peer, long now) {
    Pending done = pending.remove(peer);
    if (done == null) {
      return;
    }
    for (Map.Entry<ReplicaId, PeerMessage.Range> entry : done.wanted().entrySet()) {
      Want want = wants.get(entry.getKey());
      if (want == null) {
        continue;
      }
      want.isAnswered = true;
      if (receiver.end(entry.getKey()) > entry.getValue().after()) {
        if (!want.isOriginAsked && now < want.quickUntil) {
          want.pageRows = Math.min(maxRows, 4 * want.pageRows);
        }
        want.attempts = 0;
        want.notBefore = now;
        // What had to be asked for does not come by itself: the next page is not waited for.
        want.end = receiver.end(entry.getKey());
        want.since = now - timing.fetchAfter();
      } else if (want.isOriginAsked && want.attempts <= ATTEMPTS_AT_ORIGIN) {
        want.notBefore = want.attempts < ATTEMPTS_AT_ORIGIN ? now : now + timing.fetchAfter();
      }
    }
  }

  /**
   * Returns the requests to send now.
   *
   * @param sources the peers that are up
   */
  List<Request> plan(long now, Map<String, Source> sources) {
    pending.replaceAll((peer, asked) ->
        sources.containsKey(peer) && sources.get(peer).load().receivesRows()
            ? new Pending(asked.wanted(), asked.timeout(), now + asked.timeout())
            : asked);
    pending.values().removeIf(asked -> now >= asked.until());
    Map<ReplicaId, Target> targets = targets(sources);
    wants.keySet().retainAll(targets.keySet());
    Map<String, Map<ReplicaId, PeerMessage.Range>> requests = new TreeMap<>();
    targets.forEach((origin, target) -> want(now, origin, target, sources, requests));
    List<Request> plan = new ArrayList<>();
    requests.forEach((peer, wanted) -> {
      int attempts = 0;
      for (ReplicaId origin : wanted.keySet()) {
        attempts = Math.max(attempts, wantOf(origin).attempts);
      }
      long timeout = pause(attempts) + roundTrip(sources, peer);
      pending.put(peer, new Pending(wanted, timeout, now + timeout));
      plan.add(new Request(peer, new PeerMessage.Fetch(wanted)));
    });
    return plan;
  }

  /** Returns whether the last plan left nothing to wait for. */
  boolean isIdle() {
    return wants.isEmpty() && pending.isEmpty() && goals.isEmpty();
  }

  private Map<ReplicaId, Target> targets(Map<String, Source> sources) {
    VersionVector given = receiver.given();
    Map<ReplicaId, Target> targets = new TreeMap<>();
    sources.forEach((_, source) -> {
      if (!given.covers(source.held())) {
        source
            .held()
            .forEach((origin, lsn) -> {
              if (!origin.equals(self)) {
                target(targets, origin, new Target(lsn, null, false));
              }
            });
      }
    });
    receiver
        .needs()
        .forEach((origin, need) -> {
          if (!origin.equals(self)) {
            target(targets, origin, new Target(need.upTo(), need.askFirst(), false));
          }
        });
    goals.values().removeIf(given::covers);
    goals.forEach((peer, upTo) ->
        upTo.forEach((origin, lsn) -> target(targets, origin, new Target(lsn, peer, true))));
    return targets;
  }

  private void target(Map<ReplicaId, Target> targets, ReplicaId origin, Target target) {
    long given = receiver.given().get(origin);
    if (target.upTo() > given && membership.mayStore(origin, given + 1)) {
      targets.merge(origin, target, Target::max);
    }
  }

  private Want wantOf(ReplicaId origin) {
    return wants.computeIfAbsent(origin, _ -> new Want());
  }

  private void want(
      long now,
      ReplicaId origin,
      Target target,
      Map<String, Source> sources,
      Map<String, Map<ReplicaId, PeerMessage.Range>> requests) {
    Want want = wantOf(origin);
    long end = receiver.end(origin);
    if (end > want.end) {
      want.end = end;
      want.since = now;
      want.attempts = 0;
      want.notBefore = now;
    }
    boolean isMissing = end == receiver.given().get(origin);
    if (end >= target.upTo() || isAsked(origin) || (!isMissing && !receiver.hasRoom())) {
      return;
    }
    Map.Entry<String, Source> writer =
        sources.entrySet().stream()
            .filter(source -> source.getValue().replica().equals(origin))
            .findFirst()
            .orElse(null);
    if (writer != null && receiver.isStoring(origin)) {
      want.since = now; // the origin sends more once these rows are acknowledged
      return;
    }
    long dueAt =
        writer == null
            ? othersDueAt
            : want.since + timing.fetchAfter() + writer.getValue().load().roundTrip();
    if (now < want.notBefore || (!target.isGoal() && now < dueAt)) {
      return;
    }

    boolean mayBeSlow =
        writer != null
            && want.attempts < ATTEMPTS_AT_ORIGIN
            && (want.attempts == 0 || want.isAnswered)
            && (target.upTo() - end > FEW_ROWS
                || sources.values().stream().anyMatch(source -> source.load().receivesRows()));
    String peer =
        writer != null && mayBeSlow ? writer.getKey() : choose(origin, end, target, want, sources);
    if (peer == null || pending.containsKey(peer)) {
      return;
    }
    boolean isOrigin = writer != null && peer.equals(writer.getKey());
    long upTo = Math.min(target.upTo(), receiver.firstBehind(origin, end) - 1);
    upTo = Math.min(upTo, end + (isOrigin ? maxRows : Math.min(maxRows, want.pageRows)));
    Map<ReplicaId, PeerMessage.Range> request =
        requests.computeIfAbsent(peer, _ -> new TreeMap<>());
    if (request.size() < MAX_LOGS) {
      request.put(origin, new PeerMessage.Range(end, upTo));
      want.notBefore = now + pause(want.attempts);
      want.attempts++;
      want.asked = peer;
      want.isOriginAsked = isOrigin;
      want.isAnswered = false;
      want.quickUntil = now + timing.fetchAgain() + 2 * roundTrip(sources, peer);
    }
  }

  private static long roundTrip(Map<String, Source> sources, String peer) {
    Source source = sources.get(peer);
    return source == null ? 0 : source.load().minRoundTrip();
  }

  private boolean isAsked(ReplicaId origin) {
    return pending.values().stream().anyMatch(asked -> asked.wanted().containsKey(origin));
  }

  private long pause(int attempts) {
    return new Backoff(timing.fetchAgain(), timing.fetchAtMost()).pause(attempts);
  }

  /** Chooses a peer that has the rows and no pending request, rotating with each attempt. */
  private @Nullable String choose(
      ReplicaId origin, long end, Target target, Want want, Map<String, Source> sources) {
    String first = target.askFirst();
    TreeSet<String> free = new TreeSet<>();
    sources.forEach((peer, source) -> {
      if (source.held().get(origin) > end || peer.equals(first)) {
        free.add(peer);
      }
    });
    free.removeAll(pending.keySet());
    if (first != null && free.contains(first) && (target.isGoal() || want.attempts == 0)) {
      return first;
    }
    if (target.isGoal() || free.isEmpty()) {
      return null;
    }
    if (want.attempts == 0) {
      return List.copyOf(free).get(Math.floorMod(self.name().hashCode(), free.size()));
    }
    return Objects.requireNonNullElse(free.higher(want.asked), free.first());
  }
}
