package dev.converge.edge.client.core;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Three gateways with access rules, for one device. The folder {@code TEAM-N} belongs to a team,
 * and the card {@code TEAM-N/M} to that folder. Node 0 can be isolated, and then suspended.
 */
final class RuledModel {
  private record Event(EntityName entity, @Nullable WriteName name, VersionVector at, long time) {}

  private static final Set<String> CAN =
      Set.of(
          Capabilities.GROUPS,
          Capabilities.GRANTS,
          Capabilities.grants("folder"),
          Capabilities.BATCHES,
          Capabilities.HISTORY,
          Capabilities.PARTS,
          Capabilities.PRESENCE,
          Capabilities.RUNS);

  /** Whether the gateways are those of 0.5.0, which refuse although they lag. */
  final boolean isOld;

  final Set<String> groups = new TreeSet<>(Set.of("home", "guest"));
  boolean isIsolated;
  boolean isSuspended;

  private final List<Event> events = new ArrayList<>();
  private final VersionVector[] held = new VersionVector[3];
  private final Map<WriteName, VersionVector> unsafe = new HashMap<>();
  private int gateway;
  private VersionVector history = VersionVector.empty();
  private boolean hasReset;
  private long completeTo;
  private long now;

  RuledModel(boolean isOld) {
    this.isOld = isOld;
    Arrays.fill(held, VersionVector.empty());
  }

  static String team(EntityName entity) {
    return entity.id().split("-")[0];
  }

  private static EntityName folder(EntityName entity) {
    return new EntityName("folder", entity.id().split("/")[0]);
  }

  private static String text(VersionVector positions) {
    return SessionToken.of(positions).text();
  }

  private static VersionVector positions(String token) {
    return token.isEmpty() ? VersionVector.empty() : SessionToken.parse(token).positions();
  }

  void replicate(long time) {
    now = time;
    held[1] = held[2] = held[1].merge(held[2]);
    if (!isIsolated) {
      Arrays.fill(held, held[0].merge(held[1]));
      completeTo = now - 1;
      isSuspended = hasReset = false;
    }
  }

  VersionVector add(int node, EntityName entity, @Nullable WriteName name) {
    ReplicaId origin = ReplicaId.of("node-" + node);
    VersionVector at = VersionVector.empty().with(origin, held[node].get(origin) + 1);
    held[node] = held[node].merge(at);
    events.add(new Event(entity, name, at, now));
    return at;
  }

  private List<Event> eventsOf(EntityName entity) {
    return events.stream()
        .filter(event -> event.entity().equals(entity) && held[gateway].covers(event.at()))
        .toList();
  }

  private boolean mayRead(EntityName entity) {
    return groups.contains(team(entity)) && !eventsOf(folder(entity)).isEmpty();
  }

  /** Returns the tokens of all that the user may read at the device's gateway. */
  Map<EntityName, SessionToken> readable() {
    Map<EntityName, SessionToken> all = new HashMap<>();
    for (Event event : events) {
      if (held[gateway].covers(event.at()) && groups.contains(team(event.entity()))) {
        all.merge(event.entity(), SessionToken.of(event.at()), SessionToken::merge);
      }
    }
    return all;
  }

  Frame hello(int node, Frame.Hello hello, String session) {
    gateway = node;
    unsafe.clear();
    history = positions(hello.history() == null ? "" : hello.history());
    if (isSuspended && node != 0 && !hasReset && !held[node].covers(history)) {
      hasReset = true;
      return new Frame.Reset(text(history), null, false);
    }
    Map<String, Frame.Versions> types =
        Map.of("folder", new Frame.Versions(1, 1), "card", new Frame.Versions(1, 1));
    return new Frame.Welcome(
        1, "node-" + node, session, now, types, hello.want(), Limits.DEFAULT, 1L << 40, CAN);
  }

  List<Frame> write(Frame.Write write) {
    List<Verdict> verdicts = new ArrayList<>();
    Set<WriteName> refused = new HashSet<>();
    for (WriteItem item : write.items()) {
      Verdict verdict = decide(write, item, refused);
      verdicts.add(verdict);
      if (verdict.is() == Verdict.Is.REFUSED) {
        refused.add(item.name());
      }
    }
    return List.of(mark(), new Frame.Verdicts(write.batch(), verdicts, List.of()));
  }

  private Verdict decide(Frame.Write write, WriteItem item, Set<WriteName> refused) {
    EntityName entity = new EntityName(item.type(), item.id());
    Map<WriteName, VersionVector> stored = new HashMap<>();
    eventsOf(entity).forEach(event -> stored.putIfAbsent(event.name(), event.at()));
    VersionVector at = stored.get(item.name());
    if (at == null) {
      boolean mayWrite =
          entity.type().equals("folder") ? groups.contains(team(entity)) : mayRead(entity);
      boolean mayRefuse = item.tried() <= completeTo && (isOld || held[gateway].covers(history));
      if (!held[gateway].covers(positions(item.seen())) || (!mayWrite && !mayRefuse)) {
        return Verdict.waits(item.name(), "waiting for other nodes", 500);
      }
      if (!mayWrite) {
        return Verdict.refused(item.name(), Frame.Problem.NOT_ALLOWED, "no");
      }
      if (write.own(item).stream()
          .anyMatch(own -> !stored.containsKey(own) && !refused.contains(own))) {
        return Verdict.again(item.name(), "own", "an earlier write is missing", 0);
      }
      at = add(gateway, entity, item.name());
    }
    unsafe.put(item.name(), at);
    history = history.merge(at);
    return Verdict.applied(item.name(), text(at));
  }

  private Frame mark() {
    return new Frame.Mark(text(history), 0);
  }

  /** Returns the response to a request for states; null if it may wait, and there is nothing. */
  @Nullable List<Frame> got(Frame.Got got, boolean mayWait) {
    String[] cursor = (got.from() == null ? "~?" : got.from()).split("~", -1);
    boolean hasNewGroups = !cursor[1].equals(groups.toString());
    Set<EntityName> names = new TreeSet<>();
    for (Filter filter : got.behind()) {
      filter.ids().forEach(id -> names.add(new EntityName(filter.type(), id)));
    }
    Map<EntityName, SessionToken> readable = readable();
    VersionVector from = positions(cursor[0]);
    readable.forEach((entity, seen) -> {
      if (!from.covers(seen.positions()) || !cursor[1].contains(team(entity))) {
        names.add(entity);
      }
    });
    List<WriteName> safe = new ArrayList<>(unsafe.keySet());
    safe.removeIf(name -> !held[1].covers(unsafe.get(name)) || (gateway == 0 && isIsolated));
    if (mayWait && names.isEmpty() && safe.isEmpty() && !hasNewGroups) {
      return null;
    }
    safe.forEach(unsafe::remove);
    List<EntityState> items = names.stream().map(name -> item(name, readable.get(name))).toList();
    return List.of(
        mark(),
        new Frame.Verdicts(0, List.of(), safe),
        new Frame.Changes(
            got.ask(),
            items,
            text(held[gateway]) + "~" + groups,
            isSuspended && gateway != 0 ? now - 1 : completeTo,
            false,
            hasNewGroups ? new Frame.Access(List.copyOf(groups), "token") : null,
            null));
  }

  private EntityState item(EntityName entity, @Nullable SessionToken seen) {
    if (seen == null) {
      return EntityState.gone(entity.type(), entity.id(), text(held[gateway]));
    }
    history = history.merge(seen.positions());
    long time = eventsOf(entity).stream().mapToLong(Event::time).max().orElseThrow();
    return EntityState.shown(entity.type(), entity.id(), seen.text(), time, DrivenDevice.COMMAND)
        .withGroups(List.of(team(entity)));
  }
}
