package dev.converge.edge.client.internal.core;

import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.internal.value.ClusterFacts;
import dev.converge.edge.client.internal.value.DeviceIdentity;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.client.internal.value.Tokens;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.pekko.SessionToken;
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
public final class SyncStep {
  final Settings settings;
  final DeviceIdentity self;
  final Moment now;
  final Tokens tokens = new Tokens();

  public PendingQueue queue;
  long nextSeq;
  long nextNumber;
  public PersistentMap<EntityName, TrackedEntity> entities;
  PersistentMap<EntityRange, Boolean> ranges;
  @Nullable String checkpoint;
  long finalTo;
  long lastSync;
  Phase phase;
  public long due;
  int failures;
  long gateway;
  long link;
  long counter;
  public @Nullable Session session;
  boolean isStale;
  long startUntil;
  News.@Nullable Synced round;
  PersistentMap<Long, GatewayReads.Open> asks;
  Pacing pacing;
  Transfers transfers;
  PersistentMap<EntityName, Frame.Presence> rooms;
  ClusterFacts facts;
  Link connection;
  Schedule schedule;
  Health health;
  Batches.Progress batches;

  /** See {@link Effect.Save#mustScrub}. */
  boolean mustScrub;

  /** The entities about which the message of this step has had a notice of a lost write. */
  final Set<EntityName> noticed = new HashSet<>();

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
  private final Map<EntityName, SessionToken> provisional = new TreeMap<>();
  private final List<Effect> sends = new ArrayList<>();
  private final List<Effect> news = new ArrayList<>();
  private @Nullable Queued made;
  private final List<Queued> madeParts = new ArrayList<>();

  public SyncStep(DeviceState before, Moment now) {
    this.before = before;
    this.now = now;
    settings = before.settings();
    self = before.self();
    queue = before.queue();
    nextSeq = before.nextSeq();
    nextNumber = before.nextNumber();
    entities = before.entities();
    ranges = before.ranges();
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
    batches = before.batches();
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
    batches = earlier.batches().showing(); // the failed step may have been committed
  }

  void go(Phase next) {
    if (phase != next) {
      phase = next;
      publish(new News.Now(next));
    }
  }

  /** Returns whether the gateway has reported a write's log position in this session. */
  boolean isVerified(Queued write) {
    return session != null && session.verified().contains(write.seq());
  }

  void add(Queued write) {
    made = write;
    queue = queue.put(write);
    publish(new News.Moved(write));
    publish(new News.Changed(write.entity()));
  }

  /** Adds the next part of a new batch. */
  void addPart(Queued write, int count) {
    queue = queue.put(write).inBatch(write.seq(), new Batches.Position(madeParts.size(), count));
    madeParts.add(write);
    batches = batches.showing();
    publish(new News.Moved(write));
    publish(new News.Changed(write.entity()));
  }

  List<Queued> changedWrites() {
    return new ArrayList<>(changed.values());
  }

  /** Records a changed write, which may change the displayed state. */
  void put(Queued write) {
    Queued old = queue.get(write.seq());
    if (write.equals(old)) {
      return;
    }
    queue = queue.put(write);
    changed.put(write.seq(), write);
    if (old == null || old.status() != write.status() || old.isLost() != write.isLost()) {
      publish(new News.Moved(write));
    }
    if (old != null && old.hasLoss() != write.hasLoss()) {
      publish(new News.Changed(write.entity())); // for its files
    }
    if (old != null && old.isOnTop() != write.isOnTop()) {
      batches = queue.position(write) == null ? batches : batches.showing();
      publish(new News.Changed(write.entity()));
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

  void take(EntityName name, EntityState state, TrackedEntity tracked) {
    TrackedEntity old = entities.get(name);
    if (!tracked.groups().isEmpty() || (old != null && !old.groups().isEmpty())) {
      groups.put(name, tracked.groups());
    }
    mustScrub |= isProvisional(name); // it may have had events that an operator has removed
    entities = entities.put(name, tracked);
    behind.remove(name);
    states.put(name, state);
    health = health.without(name);
    if (tracked.isMatch()) {
      matches.put(name, true);
    }
    publish(new News.Changed(name));
  }

  /** Keeps showing a state until its replacement arrives. */
  void keepProvisionally(EntityName name, TrackedEntity tracked, SessionToken kept) {
    behind(name, tracked.provisional(kept));
    provisional.put(name, kept);
    publish(new News.Changed(name));
  }

  boolean isProvisional(EntityName name) {
    TrackedEntity tracked = entities.get(name);
    return tracked != null && tracked.isProvisional();
  }

  /** Replaces the groups of a state that stays. */
  void regroup(EntityName name, List<String> next) {
    TrackedEntity tracked = entities.get(name);
    if (tracked != null && !tracked.groups().equals(next)) {
      entities = entities.put(name, tracked.withGroups(next));
      groups.put(name, next);
    }
  }

  /** Marks an entity as outdated or newly wanted. */
  void behind(EntityName name, TrackedEntity tracked) {
    TrackedEntity old = entities.get(name);
    if (tracked.isMatch() || (old != null && old.isMatch())) {
      matches.put(name, tracked.isMatch());
    }
    entities = entities.put(name, tracked.behind());
    behind.add(name);
  }

  /** Returns whether an entity lies in a subscribed range without conditions. */
  boolean isInRange(EntityName name) {
    return DeviceState.isIn(ranges, name);
  }

  boolean isWanted(EntityName name) {
    return entities.containsKey(name) || isInRange(name);
  }

  /** Marks these ranges to be loaded again, regardless of the sync cursor. */
  void reloadRanges(Predicate<EntityRange> which) {
    ranges.forEach((range, isLacking) -> {
      if (!isLacking && which.test(range)) {
        ranges = ranges.put(range, true);
      }
    });
  }

  /** Returns whether an entity is wanted if its state meets some conditions. */
  boolean mayMatch(EntityName name) {
    return ranges.findKey((range, isLacking) -> !range.where().isEmpty() && range.has(name))
        != null;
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
    TrackedEntity tracked = entities.get(name);
    if (tracked == null || (tracked.isMatch() && !isInRange(name))) {
      leave(name);
      return;
    }
    delete(name);
    if (!isInRange(name)) {
      behind(name, TrackedEntity.NOTHING);
    } else if (queue.last(name) != null) {
      entities = entities.put(name, TrackedEntity.ABSENT);
    }
    showOwnWrites(name);
  }

  /** Puts the writes to an entity without a state on top again. */
  void showOwnWrites(EntityName name) {
    for (Queued write : queue.of(name)) {
      if (write.place() != null || write.isUnsure()) {
        put(write.in(false));
      }
    }
  }

  private void delete(EntityName name) {
    mustScrub |= isProvisional(name);
    regroup(name, List.of());
    entities = entities.remove(name);
    health = health.without(name);
    states.remove(name);
    behind.remove(name);
    matches.remove(name);
    left.add(name);
    publish(new News.Changed(name));
  }

  void send(Effect effect) {
    sends.add(effect);
  }

  void publish(News what) {
    if (!(what instanceof News.Changed change) || announced.add(change.entity())) {
      news.add(new Effect.Publish(what));
    }
  }

  public DeviceSync.Next end() {
    if (queue.hasBatches()) {
      Batches.failTogether(this);
    }
    List<Effect> effects = new ArrayList<>();
    boolean isCursorNew = !Objects.equals(checkpoint, before.checkpoint());
    boolean areFactsNew = !facts.equals(before.facts());
    if (made != null
        || !madeParts.isEmpty()
        || !changed.isEmpty()
        || !forgotten.isEmpty()
        || !states.isEmpty()
        || !behind.isEmpty()
        || !left.isEmpty()
        || !groups.isEmpty()
        || ranges != before.ranges()
        || isCursorNew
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
              ranges == before.ranges() ? null : map(ranges),
              isCursorNew ? Objects.toString(checkpoint, "") : null,
              finalTo,
              lastSync,
              matches,
              areFactsNew ? facts : null,
              scrubbed,
              mustScrub,
              groups,
              madeParts,
              provisional));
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
            ranges,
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
            health,
            batches),
        effects);
  }

  private static Map<EntityRange, Boolean> map(PersistentMap<EntityRange, Boolean> ranges) {
    Map<EntityRange, Boolean> all = new TreeMap<>();
    ranges.forEach(all::put);
    return all;
  }
}
