package dev.converge.node.sync.gateway;

import dev.converge.edge.protocol.Frame;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.sync.rooms.Rooms;
import dev.converge.node.sync.session.OpenSession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The requests to join a room that were denied, kept to be tried again. A device joins the room of
 * an entity that it has just created before the gateway has that write. Thread-safe.
 */
final class DeniedJoins {
  /** A request, and the memory that it holds. */
  record Join(
      OpenSession session, String room, Frame.Presence presence, CallerQuota.Holding memory) {}

  private final Map<OpenSession, Map<String, Join>> joins = new HashMap<>();

  /** Keeps a request in place of the session's earlier one for that room, or of its oldest. */
  synchronized void add(Join join) {
    remove(join.session(), join.room());
    Map<String, Join> own = joins.computeIfAbsent(join.session(), _ -> new LinkedHashMap<>());
    own.put(join.room(), join);
    if (own.size() > Rooms.ROOMS_EACH) {
      remove(join.session(), own.keySet().iterator().next());
    }
  }

  synchronized void remove(OpenSession session, String room) {
    Join join = find(session, room);
    if (join != null) {
      join.memory().close();
      joins.computeIfPresent(
          session, (_, own) -> own.remove(room) != null && own.isEmpty() ? null : own);
    }
  }

  /** Runs {@code admit} unless the device has replaced or withdrawn the request. */
  synchronized void complete(Join join, Runnable admit) {
    if (find(join.session(), join.room()) == join) {
      remove(join.session(), join.room());
      admit.run();
    }
  }

  private @Nullable Join find(OpenSession session, String room) {
    return joins.getOrDefault(session, Map.of()).get(room);
  }

  /** Returns the requests of open sessions, and forgets the others. */
  synchronized List<Join> pending() {
    List<Join> all = new ArrayList<>();
    joins.values().forEach(own -> all.addAll(own.values()));
    List<Join> open = new ArrayList<>();
    for (Join join : all) {
      if (join.session().state().end() == null) {
        open.add(join);
      } else {
        remove(join.session(), join.room());
      }
    }
    return open;
  }
}
