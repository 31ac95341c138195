package dev.converge.edge.client.core;

import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.edge.client.core.value.ClusterFacts;
import dev.converge.edge.client.core.value.Known;
import dev.converge.edge.client.core.value.Moment;
import dev.converge.edge.client.core.value.Self;
import dev.converge.edge.client.core.value.Tokens;
import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Frame;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One step of the state machine in progress: a mutable copy of the state, and the effects so far.
 * All changes of a step are stored together, before anything is sent.
 */
final class Turn {
  final Settings settings;
  final Self self;
  final Moment now;
  final Tokens tokens = new Tokens();

  PendingQueue queue;
  long nextSeq;
  long nextNumber;
  PersistentMap<EntityName, Known> entities;
  PersistentMap<Area, Boolean> areas;
  @Nullable String checkpoint;
  long finalTo;
  long lastSync;
  Phase phase;
  long due;
  int failures;
  long gateway;
  long link;
  long counter;
  @Nullable Session session;
  boolean isStale;
  long startUntil;
  News.@Nullable Synced round;
  PersistentMap<Long, Asks.Open> asks;
  Pacing pacing;
  Transfers transfers;
  PersistentMap<EntityName, Frame.Presence> rooms;
  ClusterFacts facts;
  Link connection;
  Schedule schedule;
  Health health;

  /** See {@link Effect.Save#mustScrub}. */
  boolean mustScrub;

  final DeviceState before;
  private final List<Long> scrubbed = new ArrayList<>();
  private final Set<EntityName> announced = new HashSet<>();
  private final Map<Long, Queued> changed = new LinkedHashMap<>();
  private final List<Queued> forgotten = new ArrayList<>();
  private final Map<EntityName, EntityState> states = new LinkedHashMap<>();
  private final SortedSet<EntityName> behind = new TreeSet<>();
  private final SortedSet<EntityName> left = new TreeSet<>();
  private final Map<EntityName, Boolean> matches = new TreeMap<>();
  private final Map<EntityName, List<String>> groups = new TreeMap<>();
  private final List<Effect> sends = new ArrayList<>();
  private final List<Effect> news = new ArrayList<>();
  private @Nullable Queued made;

  Turn(DeviceState before, Moment now) {
    this.before = before;
    this.now = now;
    settings = before.settings();
    self = before.self();
    queue = before.queue();
    nextSeq = before.nextSeq();
    nextNumber = before.nextNumber();
    entities = before.entities();
    areas = before.areas();
    checkpoint = before.checkpoint();
    finalTo = before.finalTo();
    lastSync = before.lastSync();
    phase = before.phase();
    due = before.due();
    failures = before.failures();
    gateway = before.gateway();
    link = before.link();
    counter = before.counter();
    session = before.session();
    isStale = before.isStale();
    startUntil = before.startUntil();
    pacing = before.pacing();
    transfers = before.transfers();
    rooms = before.rooms();
    round = before.round();
    asks = before.asks();
    facts = before.facts();
    connection = before.connection();
    schedule = before.schedule();
    health = before.health();
  }

  /** Copies the fields that are not stored from the state before the store was reloaded. */
  void continueFrom(DeviceState earlier) {
    nextSeq = Math.max(nextSeq, earlier.nextSeq());
    phase = earlier.phase();
    due = earlier.due();
    failures = earlier.failures();
    gateway = earlier.gateway();
    link = earlier.link();
    counter = earlier.counter();
    session = earlier.session();
    pacing = earlier.pacing();
    rooms = earlier.rooms();
    round = earlier.round();
    asks = earlier.asks();
    schedule = earlier.schedule();
    health = earlier.health();
  }

  void go(Phase next) {
    if (phase != next) {
      phase = next;
      tell(new News.Now(next));
    }
  }

  /** Returns whether the gateway has reported a write's log position in this session. */
  boolean isVerified(Queued write) {
    return session != null && session.verified().contains(write.seq());
  }

  void add(Queued write) {
    made = write;
    queue = queue.put(write);
    tell(new News.Moved(write));
    tell(new News.Changed(write.entity()));
  }

  /** Records a changed write, which may change the displayed state. */
  void put(Queued write) {
    Queued old = queue.get(write.seq());
    if (write.equals(old)) {
      return;
    }
    queue = queue.put(write);
    changed.put(write.seq(), write);
    if (old == null || old.status() != write.status()) {
      tell(new News.Moved(write));
    }
    if (old != null && old.isOnTop() != write.isOnTop()) {
      tell(new News.Changed(write.entity()));
    }
  }

  /** Records a finished write, and removes its command from the store. */
  void scrub(Queued write) {
    if (!write.isScrubbed()) {
      put(write.scrubbed());
      scrubbed.add(write.seq());
      mustScrub = true;
    }
  }

  void forget(Queued write) {
    queue = queue.remove(write);
    changed.remove(write.seq());
    forgotten.add(write);
    session = session == null ? null : session.unverified(write.seq());
  }

  void take(EntityName name, EntityState state, Known known) {
    Known old = entities.get(name);
    if (!known.groups().isEmpty() || (old != null && !old.groups().isEmpty())) {
      groups.put(name, known.groups());
    }
    entities = entities.put(name, known);
    behind.remove(name);
    states.put(name, state);
    health = health.without(name);
    if (known.isMatch()) {
      matches.put(name, true);
    }
    tell(new News.Changed(name));
  }

  /** Replaces the groups of a state that stays. */
  void regroup(EntityName name, List<String> next) {
    Known known = entities.get(name);
    if (known != null && !known.groups().equals(next)) {
      entities = entities.put(name, known.withGroups(next));
      groups.put(name, next);
    }
  }

  /** Marks an entity as outdated or newly wanted. */
  void behind(EntityName name, Known known) {
    Known old = entities.get(name);
    if (known.isMatch() || (old != null && old.isMatch())) {
      matches.put(name, known.isMatch());
    }
    entities = entities.put(name, known.behind());
    behind.add(name);
  }

  /** Returns whether an entity lies in a subscribed range without conditions. */
  boolean isInArea(EntityName name) {
    return DeviceState.isIn(areas, name);
  }

  boolean isWanted(EntityName name) {
    return entities.containsKey(name) || isInArea(name);
  }

  /** Marks these ranges to be loaded again, regardless of the sync cursor. */
  void reloadAreas(Predicate<Area> which) {
    areas.forEach(
        (area, isLacking) -> {
          if (!isLacking && which.test(area)) {
            areas = areas.put(area, true);
          }
        });
  }

  /** Returns whether an entity is wanted if its state meets some conditions. */
  boolean mayMatch(EntityName name) {
    return areas.findKey((area, isLacking) -> !area.where().isEmpty() && area.has(name)) != null;
  }

  boolean hasChanged(Queued write) {
    return changed.containsKey(write.seq());
  }

  /** Restarts the response timeout. */
  void expect() {
    due = now.steady() + settings.answer();
  }

  /** Forgets an entity. Its safe writes no longer wait for a state. */
  void leave(EntityName name) {
    delete(name);
    for (Queued write : queue.of(name)) {
      if (write.status() == Status.SAFE) {
        put(write.in(true));
      }
    }
  }

  /**
   * Deletes the state of an entity. One that was opened stays wanted; others return with ranges.
   */
  void discard(EntityName name) {
    Known known = entities.get(name);
    if (known == null || (known.isMatch() && !isInArea(name))) {
      leave(name);
      return;
    }
    delete(name);
    if (!isInArea(name)) {
      behind(name, Known.NOTHING);
    } else if (queue.last(name) != null) {
      entities = entities.put(name, Known.ABSENT);
    }
    showOwnWrites(name);
  }

  /** Puts the writes to an entity without a state on top again. */
  void showOwnWrites(EntityName name) {
    for (Queued write : queue.of(name)) {
      if (write.place() != null) {
        put(write.in(false));
      }
    }
  }

  private void delete(EntityName name) {
    regroup(name, List.of());
    entities = entities.remove(name);
    health = health.without(name);
    states.remove(name);
    behind.remove(name);
    matches.remove(name);
    left.add(name);
    tell(new News.Changed(name));
  }

  void send(Effect effect) {
    sends.add(effect);
  }

  void tell(News what) {
    if (!(what instanceof News.Changed change) || announced.add(change.entity())) {
      news.add(new Effect.Tell(what));
    }
  }

  DeviceSync.Next end() {
    List<Effect> effects = new ArrayList<>();
    boolean isPlaceNew = !Objects.equals(checkpoint, before.checkpoint());
    boolean areFactsNew = !facts.equals(before.facts());
    if (made != null
        || !changed.isEmpty()
        || !forgotten.isEmpty()
        || !states.isEmpty()
        || !behind.isEmpty()
        || !left.isEmpty()
        || !groups.isEmpty()
        || areas != before.areas()
        || isPlaceNew
        || areFactsNew
        || lastSync != before.lastSync()
        || phase == Phase.FINALIZING) {
      effects.add(
          new Effect.Save(
              made,
              new ArrayList<>(changed.values()),
              forgotten,
              new ArrayList<>(states.values()),
              behind,
              left,
              areas == before.areas() ? null : map(areas),
              isPlaceNew ? Objects.toString(checkpoint, "") : null,
              finalTo,
              lastSync,
              matches,
              areFactsNew ? facts : null,
              scrubbed,
              mustScrub,
              groups));
    }
    effects.addAll(sends);
    effects.addAll(news);
    return new DeviceSync.Next(
        new DeviceState(
            settings,
            self,
            queue,
            nextSeq,
            nextNumber,
            entities,
            areas,
            checkpoint,
            finalTo,
            lastSync,
            phase,
            due,
            failures,
            gateway,
            link,
            counter,
            session,
            isStale,
            startUntil,
            round,
            asks,
            pacing,
            transfers,
            rooms,
            facts,
            connection,
            schedule,
            health),
        effects);
  }

  private static Map<Area, Boolean> map(PersistentMap<Area, Boolean> areas) {
    Map<Area, Boolean> all = new TreeMap<>();
    areas.forEach(all::put);
    return all;
  }
}
