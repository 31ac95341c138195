package dev.converge.edge.client.internal.core;

import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.core.NetworkQuality;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.SetAside;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.value.ClusterFacts;
import dev.converge.edge.client.internal.value.DeviceIdentity;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Parts;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of a device's sync state machine. Commands and entity states are in the store instead.
 *
 * @param settings its timeouts, intervals and batch sizes
 * @param self its identity
 * @param queue its writes
 * @param nextSeq the sequence number of the next write in the queue
 * @param nextNumber the number of the next write in this run
 * @param entities the entities that it stores or has subscribed to
 * @param ranges the ranges that it has subscribed to; true for those that are not fully loaded
 * @param checkpoint the sync cursor: the log positions that its states cover; null for none
 * @param finalTo the cluster time up to which its states are final: no missing event up to this
 *     time can still arrive
 * @param lastSync when the last sync completed, by the device's wall clock; 0 for never
 * @param phase what it is doing
 * @param due when its next timer expires, by the monotonic clock
 * @param failures the number of failures since a sync last made progress
 * @param gateway selects the gateway to connect to
 * @param link the number of the current connection; messages of others are ignored
 * @param counter the source of batch and request numbers
 * @param session its session with a gateway, or null
 * @param isStale whether its subscriptions have changed since it sent them to the gateway
 * @param startUntil the cluster time until which gateways may accept writes that earlier runs have
 *     sent; 0 before the first session
 * @param round the counts of the sync in progress, or null
 * @param asks the application's pending reads from a gateway
 * @param pacing the sizes of messages
 * @param transfers the progress of the sync in progress
 * @param rooms the rooms that it has joined, with its state there
 * @param facts what it has learned about the cluster
 * @param connection the properties of the current link
 * @param schedule the alternation of uploads and downloads
 * @param health its problems
 * @param batches whether its states contain whole batches
 */
public record DeviceState(
    Settings settings,
    DeviceIdentity self,
    PendingQueue queue,
    long nextSeq,
    long nextNumber,
    PersistentMap<EntityName, TrackedEntity> entities,
    PersistentMap<EntityRange, Boolean> ranges,
    @Nullable String checkpoint,
    long finalTo,
    long lastSync,
    Phase phase,
    long due,
    int failures,
    long gateway,
    long link,
    long counter,
    @Nullable Session session,
    boolean isStale,
    long startUntil,
    News.@Nullable Synced round,
    PersistentMap<Long, GatewayReads.Open> asks,
    Pacing pacing,
    Transfers transfers,
    PersistentMap<EntityName, Frame.Presence> rooms,
    ClusterFacts facts,
    Link connection,
    Schedule schedule,
    Health health,
    Batches.Progress batches) {
  /** The value of {@link #wakeAt} when no wake-up is due. */
  public static final long NEVER = Long.MAX_VALUE;

  /**
   * Restores a device from storage; it starts syncing when woken. The data may be a restored copy,
   * so writes that it records as unsent may have been sent since.
   *
   * @param gateway which gateway to begin with: any number
   */
  public static DeviceState of(
      Settings settings, DeviceIdentity self, Contents contents, long gateway, Moment now) {
    PendingQueue queue = PendingQueue.EMPTY;
    long last = 0;
    PersistentMap<EntityName, TrackedEntity> entities = PersistentMap.copyOf(contents.entities());
    PersistentMap<EntityRange, Boolean> ranges = PersistentMap.copyOf(contents.ranges());
    for (Queued write : contents.writes()) {
      if (isIn(ranges, write.entity())) {
        entities = entities.putIfAbsent(write.entity(), TrackedEntity.ABSENT);
      }
      boolean needsNoState = write.status() == Status.SAFE && !entities.containsKey(write.entity());
      queue = queue.put(needsNoState ? write.in(true) : write.old());
      last = Math.max(last, write.seq());
    }
    for (Map.Entry<Long, Batches.Position> part : contents.parts().entrySet()) {
      queue = queue.inBatch(part.getKey(), part.getValue());
    }
    return new DeviceState(
        settings,
        self,
        queue,
        last + 1,
        1,
        entities,
        ranges,
        contents.checkpoint(),
        contents.finalTo(),
        contents.lastSync(),
        Phase.IDLE,
        now.steady(),
        0,
        gateway,
        0,
        0,
        null,
        false,
        0,
        null,
        PersistentMap.empty(),
        Pacing.on(NetworkQuality.GOOD),
        Transfers.NONE,
        PersistentMap.empty(),
        contents.facts(),
        Link.NONE,
        Schedule.NONE,
        Health.NONE,
        Batches.Progress.NONE);
  }

  /** Returns when to give {@link Input.Wake}, by the monotonic clock, or {@link #NEVER}. */
  public long wakeAt() {
    long at = phase.isAtRest() ? NEVER : Math.min(due, Probe.dueAt(this));
    for (Map.Entry<Long, GatewayReads.Open> ask : asks) {
      at = Math.min(at, ask.getValue().deadline());
    }
    return at;
  }

  /**
   * Returns whether the next sync to end covers all that is wanted or written now, with states that
   * are requested from now on. If not, {@link Input.Wake} makes another one follow, which does.
   */
  public boolean isCoveredByNextSync() {
    return switch (phase) {
      case HANDSHAKE, RESOLVING -> !isStale;
      case SYNCING ->
          !isStale
              && schedule.horizon() == nextSeq
              && session != null
              && session.pendingRequest() == 0
              && !session.isComplete();
      case FINALIZING -> false;
      default -> true;
    };
  }

  /** Returns whether all that is wanted has arrived, and no list of changes is partly stored. */
  public boolean isLoaded() {
    return batches.isWhole()
        && ranges.findKey((range, isLacking) -> isLacking && !health.isUnknown(range.type()))
            == null
        && entities.findKey((name, tracked) -> tracked.isBehind() && !health.isDenied(name))
            == null;
  }

  /** Returns a number that changes whenever a batch enters or leaves the views. */
  public long batchesShown() {
    return batches.shown();
  }

  /** Returns the last failure; null once a sync has succeeded. */
  public @Nullable SyncError error() {
    return health.error();
  }

  /** Returns why an entity does not sync, or null. */
  public @Nullable SyncError error(EntityName name) {
    return health.of(name, self);
  }

  /** Lists what does not sync. */
  public List<SetAside> setAside() {
    List<SetAside> all =
        new ArrayList<>(
            health.setAside(
                self,
                type ->
                    ranges.findKey((range, isLacking) -> range.type().equals(type)) != null
                        || entities.findKey((name, tracked) -> name.type().equals(type)) != null));
    Set<EntityName> waiting = new HashSet<>();
    queue.forEachOpen((seq, write) -> {
      EntityName name = write.entity();
      if (write.isHeld() && write.place() == null && waiting.add(name)) {
        all.add(
            new SetAside(
                name.type(),
                name.id(),
                false,
                new SyncError(SyncError.WAITING, String.valueOf(write.why()))));
      }
    });
    return all;
  }

  /** Returns whether an entity lies in a subscribed range without conditions. */
  public boolean isInRange(EntityName name) {
    return isIn(ranges, name);
  }

  static boolean isIn(PersistentMap<EntityRange, Boolean> ranges, EntityName name) {
    return ranges.findKey((range, isLacking) -> range.where().isEmpty() && range.has(name)) != null;
  }

  /**
   * Returns whether the confirmed state of an entity is final: no event can still arrive that is
   * ordered before the events that it includes.
   */
  public boolean isFinal(EntityName name) {
    TrackedEntity tracked = entities.get(name);
    return isFetched(name) && (tracked == null || tracked.time() <= finalTo);
  }

  /**
   * Returns whether the sync cursor is valid for an entity: its state is stored, or it had none.
   */
  public boolean isFetched(EntityName name) {
    TrackedEntity tracked =
        entities.containsKey(name) || !isInRange(name) ? entities.get(name) : TrackedEntity.ABSENT;
    return tracked != null
        && !tracked.isBehind()
        && !health.isDenied(name)
        && (!tracked.equals(TrackedEntity.ABSENT)
            || ranges.findKey(
                    (range, isLacking) -> (isLacking || facts.isGrowing()) && range.has(name))
                == null);
  }

  /**
   * Finds the write into which a further command may be merged: never sent, and made from the same
   * state.
   */
  public @Nullable Queued coalescible(EntityName name, Handling handling) {
    Queued last = queue.last(name);
    TrackedEntity tracked = entities.get(name);
    return last != null
            && tracked != null
            && handling.coalesces()
            && last.handling().equals(handling)
            && last.status() == Status.PENDING
            && last.lastTry() == 0
            && last.size() < Parts.THRESHOLD
            && last.name().run().equals(self.run())
            && last.seen().equals(tracked.seen())
        ? last
        : null;
  }

  /** Returns whether a write to an entity was sent in this session and has no verdict yet. */
  public boolean awaitsVerdict(EntityName name) {
    return session != null
        && session
                .inFlight()
                .findKey((seq, tried) -> {
                  Queued write = queue.get(seq);
                  return write != null && write.entity().equals(name);
                })
            != null;
  }

  /**
   * Returns whether the device has a state of an entity, or the writes that create it. Writes whose
   * base has left the device would show as a fragment.
   */
  public boolean exists(EntityName name) {
    TrackedEntity tracked = entities.get(name);
    return (tracked != null && tracked.hasState())
        || queue.of(name).stream()
            .filter(Queued::isOnTop)
            .findFirst()
            .map(first -> !hasOtherBase(first))
            .orElse(false);
  }

  /**
   * Returns whether a write was made from something else than the present confirmed state and the
   * device's own writes. If the entity is missing now, its author did not know that.
   */
  public boolean hasOtherBase(Queued write) {
    TrackedEntity tracked = entities.get(write.entity());
    if (tracked == null || !tracked.hasState()) {
      Queued creation = queue.get(write.handling().needs());
      return !write.seen().equals(SessionToken.EMPTY)
          || (creation != null && creation.entity().equals(write.entity()) && creation.isIn());
    }
    SessionToken known = write.seen();
    for (Queued earlier : queue.of(write.entity())) {
      SessionToken place = earlier.place();
      known = earlier.seq() < write.seq() && place != null ? known.merge(place) : known;
    }
    return !known.covers(tracked.seen());
  }

  /** Returns the cluster's time, if there is a session. */
  public OptionalLong clusterTime(Moment now) {
    return session == null ? OptionalLong.empty() : OptionalLong.of(session.time(now));
  }

  /** Returns whether uploads are restricted to critical writes. */
  public boolean isCriticalOnly() {
    return pacing.isCriticalOnly();
  }
}
