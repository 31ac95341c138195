package dev.converge.node.sync.rooms;

import dev.converge.edge.protocol.Frame;
import dev.converge.entity.internal.types.Keys;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The members that gateways have reported to the host of a room's entity. Thread-safe. */
final class HostedRooms {
  /** A worker of this region, or another region. */
  record Source(String name, boolean isWorker) {}

  private record Members(List<Frame.Peer> peers, long at) {}

  private final Map<String, Map<Source, Members>> rooms = new HashMap<>();

  /** Replaces the members of a source; returns whether they differ from its last ones. */
  synchronized boolean put(String room, Source source, List<Frame.Peer> peers, long now) {
    Map<Source, Members> sources = rooms.computeIfAbsent(room, _ -> new LinkedHashMap<>());
    Members before =
        peers.isEmpty() ? sources.remove(source) : sources.put(source, new Members(peers, now));
    if (sources.isEmpty()) {
      rooms.remove(room);
    }
    return !peers.equals(before == null ? List.of() : before.peers());
  }

  /** Returns the workers that have members in a room. */
  synchronized List<String> workers(String room) {
    return rooms.getOrDefault(room, Map.of()).keySet().stream()
        .filter(Source::isWorker)
        .map(Source::name)
        .toList();
  }

  /** Returns up to {@link Rooms#SHOWN} members of some sources, the earliest sources first. */
  synchronized Frame.Peers members(String room, Predicate<Source> which) {
    List<Frame.Peer> peers =
        rooms.getOrDefault(room, Map.of()).entrySet().stream()
            .filter(source -> which.test(source.getKey()))
            .flatMap(source -> source.getValue().peers().stream())
            .limit(Rooms.SHOWN)
            .toList();
    return new Frame.Peers(Keys.typeOf(room), Keys.idOf(room), peers);
  }

  /** Drops the members of sources that have stopped reporting here. */
  synchronized void expire(long now) {
    for (Map<Source, Members> sources : rooms.values()) {
      sources.values().removeIf(members -> now - members.at() > Rooms.REPORT_TTL);
    }
    rooms.values().removeIf(Map::isEmpty);
  }
}
