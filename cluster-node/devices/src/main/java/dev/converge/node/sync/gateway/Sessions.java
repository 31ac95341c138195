package dev.converge.node.sync.gateway;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.converge.edge.protocol.Frame;
import dev.converge.node.security.access.Principal;
import dev.converge.node.sync.registry.DeviceRecord;
import dev.converge.node.sync.rooms.Rooms;
import dev.converge.node.sync.session.GatewaySession;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.SessionStatistics;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of a gateway. A session ends when its device has been silent for five minutes, when
 * there are too many, or when its memory is needed. The device then starts a new one. Thread-safe.
 */
public final class Sessions {
  static final Frame.Problem UNKNOWN =
      Frame.Problem.of(Frame.Problem.HELLO_FIRST, "session not found on this gateway");

  /** The problem of a session that may be alive at a gateway which this one cannot forward to. */
  static final Frame.Problem ELSEWHERE =
      new Frame.Problem(
          Frame.Problem.HELLO_FIRST,
          "the session belongs to another gateway, which this gateway cannot reach",
          "session",
          0,
          0);

  static final Frame.Problem FULL =
      Frame.Problem.passing(
          Frame.Problem.OVERLOADED,
          "sessions on this gateway have exhausted their share of converge.memory.budget;"
              + " use another gateway, or increase the heap",
          5_000);

  private static final int ENDED_BYTES = 600;
  private static final long SILENCE = Duration.ofMinutes(5).toMillis();

  private final SecureRandom random = new SecureRandom();
  private final String node;
  private final int most;
  private final long capacity;
  private final Rooms rooms;
  private final IntConsumer count;

  /** In order of activity, with the most recent last. Guarded by itself. */
  private final LinkedHashMap<String, OpenSession> open = new LinkedHashMap<>(16, 0.75f, true);

  /** The last session that has ended, by device. */
  private final Cache<String, SessionStatistics> ended;

  /** The estimated heap of the open sessions: their last measure, and the hellos since. */
  private long bytes;

  private volatile @Nullable FailedSearch failedSearch;

  /**
   * A search for room that found none. It visits every session, so a flood of hellos must not
   * repeat it for each.
   *
   * @param caller the only caller for whom there is no room; null if there is none for anyone
   */
  private record FailedSearch(long time, @Nullable String caller) {
    private static final long VALID_MILLIS = 250;

    boolean appliesTo(Principal who, long now) {
      return now >= time
          && now - time < VALID_MILLIS
          && (caller == null || caller.equals(who.name()));
    }
  }

  Sessions(String node, int most, GatewayMemory memory, Rooms rooms, IntConsumer count) {
    this.node = node;
    this.most = most;
    this.capacity = memory.sessions();
    this.rooms = rooms;
    this.count = count;
    this.ended =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(Math.min(most, memory.endedSessions() / ENDED_BYTES))
            .expireAfterWrite(Duration.ofDays(7))
            .build();
  }

  /** Returns the name of this gateway. */
  String node() {
    return node;
  }

  /** Returns the gateway that a session's id names; empty if the id is malformed. */
  static String nodeOf(String id) {
    int dot = id.indexOf('.');
    return dot < 0 ? "" : id.substring(dot + 1);
  }

  /** Finds a session, if {@code who} has begun it and may still do the same. */
  @Nullable OpenSession find(String id, Principal who) {
    synchronized (open) {
      OpenSession found = open.get(id);
      return found != null
              && found.who().name().equals(who.name())
              && found.who().role() == who.role()
              && found.who().scopes().equals(who.scopes())
              && found.who().device().equals(who.device())
              && found.who().user().equals(who.user())
          ? found
          : null;
    }
  }

  /**
   * Reserves memory for a hello, if need be by ending sessions whose devices are offline. Those
   * that are online stay: they would come back at once and displace others. The exception is a
   * caller with more than half of the memory, who must not keep all others out.
   *
   * @param replaced the session in which the hello is repeated; null for a new session
   * @return false if there is no room
   */
  boolean makeRoom(@Nullable OpenSession replaced, Principal who, Frame.Hello hello, long now) {
    long more =
        GatewaySession.bytes(hello)
            - (replaced == null ? 0 : GatewaySession.bytes(replaced.hello()));
    if (reserve(more, replaced)) {
      return true;
    }
    FailedSearch last = failedSearch;
    if (last != null && last.appliesTo(who, now)) {
      return false;
    }
    for (OpenSession session : all()) {
      if (!session.activity().isOnline(now)) {
        end(session, UNKNOWN);
        if (reserve(more, replaced)) {
          return true;
        }
      }
    }
    List<OpenSession> largest = ofLargestCaller(OpenSession::bytes);
    long share = largest.stream().mapToLong(OpenSession::bytes).sum();
    for (OpenSession session : largest) {
      if (share <= capacity / 2 || session.who().name().equals(who.name())) {
        failedSearch = new FailedSearch(now, share <= capacity / 2 ? null : who.name());
        return false;
      }
      share -= session.bytes();
      end(session, UNKNOWN);
      if (reserve(more, replaced)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the sessions of the caller whose sessions weigh most, the longest silent first. */
  private List<OpenSession> ofLargestCaller(ToLongFunction<OpenSession> weight) {
    List<OpenSession> all = all();
    Map<String, Long> weights = new HashMap<>();
    all.forEach(one -> weights.merge(one.who().name(), weight.applyAsLong(one), Long::sum));
    String caller =
        weights.entrySet().stream()
            .max(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .orElse("");
    return all.stream().filter(one -> one.who().name().equals(caller)).toList();
  }

  private boolean reserve(long more, @Nullable OpenSession replaced) {
    synchronized (open) {
      boolean isAlone = open.size() <= (replaced == null ? 0 : 1);
      boolean fits = more <= 0 || bytes + more <= capacity || isAlone;
      bytes += fits ? more : 0;
      return fits;
    }
  }

  long bytes() {
    synchronized (open) {
      return bytes;
    }
  }

  OpenSession begin(Principal who, DeviceRecord record, Frame.Hello hello, long now) {
    String id = Long.toString(random.nextLong() >>> 1, Character.MAX_RADIX) + '.' + node;
    OpenSession begun = new OpenSession(id, who, record, hello, now);
    boolean isTooMany;
    synchronized (open) {
      open.put(begun.id(), begun);
      isTooMany = open.size() > most;
      count.accept(open.size());
    }
    if (isTooMany) {
      ofLargestCaller(_ -> 1).stream().findFirst().ifPresent(eldest -> end(eldest, UNKNOWN));
    }
    return begun;
  }

  void end(OpenSession session, Frame.Problem why) {
    // Before it is removed, so that a listing always finds it among the open or the ended ones.
    remember(session.activity());
    long freed = session.bytes();
    synchronized (open) {
      if (open.remove(session.id()) != null) {
        bytes = Math.max(0, bytes - freed);
      }
      count.accept(open.size());
    }
    session.state().end(why);
    rooms.leaveAll(session);
  }

  /** Keeps the figures of a session that has ended, or never began, for operators. */
  void remember(SessionStatistics past) {
    ended.asMap().merge(past.device(), past, (a, b) -> a.lastSeen() > b.lastSeen() ? a : b);
  }

  /** Ends silent sessions; those in a room sooner, as others still see their cursors. */
  void expire(long now) {
    for (OpenSession session : all()) {
      SessionStatistics activity = session.activity();
      if (now - activity.lastSeen() > SILENCE || (!activity.isOnline(now) && rooms.has(session))) {
        end(session, UNKNOWN);
      }
    }
    trim(now);
  }

  /**
   * Measures the sessions, which grow while their writes wait for a majority, and ends some if they
   * exceed their memory: first those that are offline, then the largest.
   */
  private void trim(long now) {
    record Measured(OpenSession session, boolean isOnline, long bytes) {}
    List<Measured> measured = new ArrayList<>();
    all()
        .forEach(one -> measured.add(new Measured(one, one.activity().isOnline(now), one.bytes())));
    synchronized (open) {
      bytes = measured.stream().mapToLong(Measured::bytes).sum();
    }
    if (bytes() > capacity) {
      measured.sort(
          Comparator.comparing(Measured::isOnline).thenComparingLong(one -> -one.bytes()));
      // The last one stays, like a session that begins alone.
      for (int i = 0; i < measured.size() - 1 && bytes() > capacity; i++) {
        end(measured.get(i).session(), UNKNOWN);
      }
    }
  }

  List<OpenSession> all() {
    synchronized (open) {
      return List.copyOf(open.values());
    }
  }

  /**
   * Returns one session for each device seen here: the latest, of those online if there are any.
   */
  Collection<SessionStatistics> devices(long now) {
    List<OpenSession> present = all(); // first, because one may end meanwhile
    Map<String, SessionStatistics> latest = new HashMap<>(ended.asMap());
    Comparator<SessionStatistics> order =
        Comparator.<SessionStatistics, Boolean>comparing(one -> one.isOnline(now))
            .thenComparingLong(SessionStatistics::lastSeen);
    for (OpenSession session : present) {
      latest.merge(session.device(), session.activity(), (a, b) -> order.compare(a, b) > 0 ? a : b);
    }
    return latest.values();
  }
}
