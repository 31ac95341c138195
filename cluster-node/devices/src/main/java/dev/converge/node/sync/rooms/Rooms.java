package dev.converge.node.sync.rooms;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Frame.Peer;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.session.OpenSession;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The members of rooms, with their cursors: those at this gateway, and those that {@link RoomRelay}
 * reports of others. A room has the key of an entity, so scopes apply. Nothing is stored.
 * Thread-safe.
 */
public final class Rooms {
  /** A session that joins more leaves the room in which it has been silent longest. */
  public static final int ROOMS_EACH = 16;

  /** The members shown of each gateway. Later ones see the room without being seen. */
  public static final int SHOWN = 100;

  /** The milliseconds for which a gateway's report counts. */
  public static final long REPORT_TTL = 15_000;

  /** The estimated heap of a member, and of each value in its state. */
  private static final int MEMBER_BYTES = 400;

  private static final int VALUE_BYTES = 80;

  /** A member, and the {@link #round} in which it was last sent the room as a response. */
  private record Member(Peer peer, CallerQuota.Holding memory, long round) {}

  private record Seat(OpenSession session, String room) {}

  private record Report(List<Peer> peers, long at) {}

  private final CallerQuota quota;
  private final Map<String, Map<OpenSession, Member>> local = new HashMap<>();
  private final Map<OpenSession, Set<String>> joined = new HashMap<>();

  /** By room and node. */
  private final Map<String, Map<String, Report>> remote = new HashMap<>();

  /**
   * Members whose room changed soon after a response. Responses and pushed changes travel
   * separately, so the older list may have arrived last.
   */
  private final Set<Seat> overtaken = new HashSet<>();

  /** Members whose access is in doubt. The others do not see them. */
  private final Set<Seat> hidden = new HashSet<>();

  /** Softly held, because the outdated states in these lists count for no caller's quota. */
  private final Map<Seat, SoftReference<Frame.Peers>> shown = new HashMap<>();

  /** The number of calls of {@link #expire}. */
  private long round;

  private volatile Consumer<String> relay = _ -> {};

  /**
   * Creates the rooms of a gateway.
   *
   * @param bytes the heap for members; beyond it a device sees a room without being seen
   */
  public Rooms(long bytes) {
    this.quota = new CallerQuota(bytes);
  }

  /** Notifies {@code listener} of each room whose local members change. */
  void onLocalChange(Consumer<String> listener) {
    relay = listener;
  }

  /** Joins, updates or leaves; returns the others in the room. */
  public Frame.Peers take(OpenSession session, Frame.Presence presence) {
    String room = Keys.key(presence.type(), presence.id());
    JsonNode state = presence.state();
    if (state == null) {
      leave(session, room);
      return frame(room, List.of());
    }
    String user = session.who().user().map(User::id).orElse(null);
    Peer self = new Peer(session.device(), session.hello().run(), state, user);
    session.state().joined(room);
    CallerQuota.Holding memory = reserve(session, room, state);
    if (memory == null) {
      leave(session, room);
      return others(session, room);
    }
    String dropped;
    synchronized (this) {
      Map<OpenSession, Member> members = local.computeIfAbsent(room, _ -> new LinkedHashMap<>());
      // An earlier session of the same run may not have timed out yet.
      members
          .entrySet()
          .removeIf(other ->
              other.getKey() != session
                  && isSameRun(other.getValue().peer(), self)
                  && release(other.getValue()));
      release(members.put(session, new Member(self, memory, round)));
      hidden.remove(new Seat(session, room));
      Set<String> rooms = joined.computeIfAbsent(session, _ -> new LinkedHashSet<>());
      rooms.remove(room);
      rooms.add(room);
      dropped = rooms.size() > ROOMS_EACH ? rooms.iterator().next() : null;
    }
    if (dropped != null) {
      leave(session, dropped);
    }
    if (session.state().end() != null) {
      leaveAll(session); // it has ended meanwhile, and nobody else would take it out
    }
    notifyMembers(room, session);
    relay.accept(room);
    return others(session, room);
  }

  /** Takes a member's memory from the caller's quota; returns null if that is used up. */
  public CallerQuota.@Nullable Holding reserve(OpenSession session, String room, JsonNode state) {
    CallerQuota.Holding memory = quota.holding(session.who().name());
    return memory.tryAdd(MEMBER_BYTES + 2L * room.length() + heap(state)) ? memory : null;
  }

  private static long heap(JsonNode value) {
    long bytes = VALUE_BYTES + (value.isTextual() ? 2L * value.textValue().length() : 0);
    for (JsonNode inner : value) {
      bytes += heap(inner) + (value.isObject() ? VALUE_BYTES : 0);
    }
    return bytes;
  }

  /** Returns a member's memory; false if there is no member. */
  private static boolean release(@Nullable Member member) {
    if (member != null) {
      member.memory().close();
    }
    return member != null;
  }

  private static boolean isSameRun(Peer a, Peer b) {
    return a.device().equals(b.device())
        && a.run().equals(b.run())
        && Objects.equals(a.user(), b.user());
  }

  private void leave(OpenSession session, String room) {
    synchronized (this) {
      hidden.remove(new Seat(session, room));
      shown.remove(new Seat(session, room));
      joined.computeIfPresent(
          session, (_, rooms) -> rooms.remove(room) && rooms.isEmpty() ? null : rooms);
      local.computeIfPresent(
          room,
          (_, members) -> release(members.remove(session)) && members.isEmpty() ? null : members);
    }
    notifyMembers(room, session);
    relay.accept(room);
  }

  /**
   * Takes a session out of a room if it is a member, and tells its device that it is denied.
   *
   * @return the member's last state, or null
   */
  public @Nullable JsonNode evict(OpenSession session, String room) {
    Member member;
    synchronized (this) {
      member = local.getOrDefault(room, Map.of()).get(session);
    }
    if (roomsOf(session).contains(room)) {
      leave(session, room);
      session.state().evicted(room);
    }
    return member == null ? null : member.peer().state();
  }

  /** Hides a member from the others, or shows it again and sends it the list that it has missed. */
  public void setHidden(OpenSession session, String room, boolean isHidden) {
    Seat seat = new Seat(session, room);
    synchronized (this) {
      if (!(isHidden ? roomsOf(session).contains(room) && hidden.add(seat) : hidden.remove(seat))) {
        return;
      }
    }
    notifyMembers(room, isHidden ? session : null);
    relay.accept(room);
  }

  /** Returns the rooms of each session that is in any. */
  public synchronized Map<OpenSession, List<String>> memberships() {
    Map<OpenSession, List<String>> all = new HashMap<>();
    joined.forEach((session, rooms) -> all.put(session, List.copyOf(rooms)));
    return all;
  }

  public void leaveAll(OpenSession session) {
    roomsOf(session).forEach(room -> leave(session, room));
  }

  public boolean has(OpenSession session) {
    return !roomsOf(session).isEmpty();
  }

  private synchronized List<String> roomsOf(OpenSession session) {
    return List.copyOf(joined.getOrDefault(session, Set.of()));
  }

  private void notifyMembers(String room, @Nullable OpenSession except) {
    List<OpenSession> members;
    synchronized (this) {
      Map<OpenSession, Member> all = local.getOrDefault(room, Map.of());
      members = List.copyOf(all.keySet());
      all.forEach((session, member) -> {
        if (session != except && member.round() >= round - 1) {
          overtaken.add(new Seat(session, room));
        }
      });
    }
    members.stream()
        .filter(member -> member != except)
        .forEach(member -> member.state().roomChanged(room));
  }

  /** Takes the rooms that have changed for a session. A slow reader gets the newest list only. */
  public List<Frame.Peers> takeChanges(OpenSession session) {
    List<Frame.Peers> changes = new ArrayList<>();
    session
        .state()
        .takeChangedRooms()
        .forEach((room, isEvicted) ->
            changes.add(
                isEvicted
                    ? new Frame.Peers(Keys.typeOf(room), Keys.idOf(room), List.of(), true)
                    : others(session, room)));
    return changes;
  }

  /** Remembers the list that a member is sent. */
  public synchronized void show(OpenSession session, String room, Frame.Peers list) {
    if (roomsOf(session).contains(room)) {
      shown.put(new Seat(session, room), new SoftReference<>(list));
    }
  }

  /** Returns the list that a member was last {@linkplain #show shown}, or an empty one. */
  public synchronized Frame.Peers shownTo(OpenSession session, String room) {
    return Optional.ofNullable(shown.get(new Seat(session, room)))
        .map(SoftReference::get)
        .orElse(frame(room, List.of()));
  }

  private Frame.Peers others(OpenSession session, String room) {
    Map<String, Peer> all = new TreeMap<>();
    synchronized (this) {
      remote
          .getOrDefault(room, Map.of())
          .values()
          .forEach(report -> report.peers().forEach(peer -> all.put(name(peer), peer)));
      localMembers(room).peers().forEach(peer -> all.put(name(peer), peer));
    }
    all.remove(session.device() + '.' + session.hello().run());
    return frame(room, List.copyOf(all.values()));
  }

  public synchronized Frame.Peers localMembers(String room) {
    return frame(
        room,
        local.getOrDefault(room, Map.of()).entrySet().stream()
            .filter(member -> !hidden.contains(new Seat(member.getKey(), room)))
            .limit(SHOWN)
            .map(member -> member.getValue().peer())
            .toList());
  }

  public synchronized List<String> localRooms() {
    return List.copyOf(local.keySet());
  }

  /** Replaces the members that another gateway has in a room. */
  public void reported(String node, Frame.Peers members, long now) {
    String room = Keys.key(members.type(), members.id());
    Report before;
    synchronized (this) {
      before =
          remote
              .computeIfAbsent(room, _ -> new TreeMap<>())
              .put(node, new Report(members.peers(), now));
    }
    if (before == null || !before.peers().equals(members.peers())) {
      notifyMembers(room, null);
    }
  }

  /** Returns the overtaken members whose last response has had a whole round to arrive. */
  private synchronized List<Seat> takeOvertaken() {
    List<Seat> due = new ArrayList<>();
    for (Seat seat : List.copyOf(overtaken)) {
      Member member = local.getOrDefault(seat.room(), Map.of()).get(seat.session());
      if (member == null || member.round() < round) {
        overtaken.remove(seat);
        if (member != null) {
          due.add(seat);
        }
      }
    }
    round++;
    return due;
  }

  /**
   * Drops the members of gateways that have stopped reporting, and repeats the lists that a
   * response may have replaced. Call it every few seconds.
   */
  public void expire(long now) {
    takeOvertaken().forEach(seat -> seat.session().state().roomChanged(seat.room()));
    List<String> changed = new ArrayList<>();
    synchronized (this) {
      remote.forEach((room, reports) -> {
        reports.values().removeIf(report -> report.peers().isEmpty());
        if (reports.values().removeIf(report -> now - report.at() > REPORT_TTL)) {
          changed.add(room);
        }
      });
      remote.values().removeIf(Map::isEmpty);
    }
    changed.forEach(room -> notifyMembers(room, null));
  }

  private static String name(Peer peer) {
    return peer.device() + '.' + peer.run();
  }

  private static Frame.Peers frame(String room, List<Peer> peers) {
    return new Frame.Peers(Keys.typeOf(room), Keys.idOf(room), peers);
  }
}
