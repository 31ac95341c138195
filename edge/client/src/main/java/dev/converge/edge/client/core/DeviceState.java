package dev.converge.edge.client.core;

import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.pekko.SessionToken;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All that a device knows, but for commands and states, which are in its store.
 *
 * @param settings the numbers that it goes by
 * @param self who it is
 * @param queue its writes
 * @param nextSeq the place of the next write in the queue
 * @param nextNumber the number of the next write in this run
 * @param entities what it has, or wants to have
 * @param areas what it wants to have of entities that it need not know; true where not all of that
 *     has come
 * @param checkpoint what of the cluster's logs its states cover; null for nothing
 * @param finalTo no event up to this time, by the cluster's clock, can come any more that is not in
 *     its states
 * @param lastSync when a sync was last through, by the device's clock; 0 for never
 * @param phase what it is doing
 * @param due when it will do something by itself, by the steady clock
 * @param failures how often it has failed since something came of a sync
 * @param gateway which of the gateways it turns to
 * @param link the connection that counts; messages of others are passed over
 * @param counter numbers batches and questions
 * @param session the gateway that it talks to; null if there is none
 * @param isStale whether it wants other entities than it has told the gateway
 * @param isNew whether it has met no gateway since it was started
 * @param round what has come of the sync under way; null if there is none
 * @param asks what the application wants to read from a gateway
 */
public record DeviceState(
    Settings settings,
    Self self,
    PendingQueue queue,
    long nextSeq,
    long nextNumber,
    PersistentMap<EntityName, Known> entities,
    PersistentMap<Area, Boolean> areas,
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
    boolean isNew,
    News.@Nullable Synced round,
    PersistentMap<Long, Input.Ask> asks) {
  /** Of {@link #wakeAt}: never by itself. */
  public static final long NEVER = Long.MAX_VALUE;

  /**
   * A device as it was stored. It begins to sync as soon as it is woken. The data may be a copy
   * that was put back, so what was never sent by them may have been sent since.
   *
   * @param gateway which gateway to begin with: any number
   */
  public static DeviceState of(
      Settings settings, Self self, Contents contents, long gateway, Moment now) {
    PendingQueue queue = PendingQueue.EMPTY;
    long last = 0;
    for (Queued write : contents.writes()) {
      queue = queue.put(write.old());
      last = Math.max(last, write.seq());
    }
    return new DeviceState(
        settings,
        self,
        queue,
        last + 1,
        1,
        PersistentMap.copyOf(contents.entities()),
        PersistentMap.copyOf(contents.areas()),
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
        true,
        null,
        PersistentMap.empty());
  }

  /** When to give {@link Input.Wake}, by the steady clock, or {@link #NEVER}. */
  public long wakeAt() {
    return phase.isAtRest() ? NEVER : due;
  }

  /** Whether the device wants an entity as one of many. */
  public boolean isInArea(EntityName name) {
    return isIn(areas, name);
  }

  static boolean isIn(PersistentMap<Area, Boolean> areas, EntityName name) {
    for (Map.Entry<Area, Boolean> area : areas) {
      if (area.getKey().has(name)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether the confirmed state of an entity is in its last form: only events to come can change
   * it, and none of those is ordered before what is in it.
   */
  public boolean isFinal(EntityName name) {
    Known known = entities.get(name);
    return known != null && !known.isBehind() && known.time() <= finalTo;
  }

  /** Tells whether anybody is known to have written an entity. */
  public boolean exists(EntityName name) {
    Known known = entities.get(name);
    return (known != null && !known.seen().equals(SessionToken.EMPTY))
        || queue.of(name).stream().anyMatch(Queued::isOnTop);
  }
}
