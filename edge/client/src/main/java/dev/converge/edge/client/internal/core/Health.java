package dev.converge.edge.client.internal.core;

import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.SetAside;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.value.DeviceIdentity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Filter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The problems of a device. They are not stored, since each session finds them again.
 *
 * @param error the last failure; null once a sync has succeeded
 * @param welcome the last one, which says what is denied and which types the cluster has
 * @param entities the entities whose latest state could not be applied
 * @param isReloading whether the device was reset and has not completed a sync since
 * @param digestAt when the next digest is due, by the monotonic clock
 */
record Health(
    @Nullable SyncError error,
    Frame.@Nullable Welcome welcome,
    PersistentMap<EntityName, Trouble> entities,
    boolean isReloading,
    long digestAt) {
  static final Health NONE = new Health(null, null, PersistentMap.empty(), false, Long.MIN_VALUE);

  private static final SyncError DENIED =
      new SyncError(SyncError.NOT_ALLOWED, "the token does not grant read access");

  /**
   * The problem of one entity.
   *
   * @param link the connection on which the entity is not to be requested again; 0 for none
   */
  record Trouble(SyncError error, long link) {}

  Health failed(SyncError next) {
    return new Health(next, welcome, entities, isReloading, digestAt);
  }

  Health synced() {
    return new Health(null, welcome, entities, false, digestAt);
  }

  Health reloading() {
    return new Health(error, welcome, PersistentMap.empty(), true, digestAt);
  }

  Health digestAt(long next) {
    return new Health(error, welcome, entities, isReloading, next);
  }

  /** Records a welcome, which supersedes earlier denials. */
  Health welcomed(Frame.Welcome next) {
    PersistentMap<EntityName, Trouble> kept = entities;
    for (Map.Entry<EntityName, Trouble> entity : entities) {
      if (entity.getValue().error().code().equals(SyncError.NOT_ALLOWED)) {
        kept = kept.remove(entity.getKey());
      }
    }
    return new Health(error, next, kept, isReloading, digestAt);
  }

  Health with(EntityName name, SyncError problem, long link) {
    return new Health(
        error, welcome, entities.put(name, new Trouble(problem, link)), isReloading, digestAt);
  }

  Health without(EntityName name) {
    return entities.containsKey(name)
        ? new Health(error, welcome, entities.remove(name), isReloading, digestAt)
        : this;
  }

  boolean isDenied(EntityName name) {
    Trouble trouble = entities.get(name);
    return (trouble != null && trouble.error().code().equals(SyncError.NOT_ALLOWED))
        || (welcome != null && welcome.denies(name.type(), name.id()));
  }

  /** Returns whether a request for an entity's state on this connection could be of use. */
  boolean isWorthRequesting(EntityName name, long link) {
    Trouble trouble = entities.get(name);
    return (trouble == null || trouble.link() != link)
        && !isDenied(name)
        && !isUnknown(name.type());
  }

  boolean isUnknown(String type) {
    return welcome != null && !welcome.types().isEmpty() && !welcome.types().containsKey(type);
  }

  @Nullable SyncError of(EntityName name, DeviceIdentity self) {
    Trouble trouble = entities.get(name);
    return isDenied(name) ? DENIED : trouble != null ? trouble.error() : ofType(name.type(), self);
  }

  private @Nullable SyncError ofType(String type, DeviceIdentity self) {
    if (isUnknown(type)) {
      return new SyncError(
          SyncError.UNKNOWN_TYPE,
          "entity type '"
              + type
              + "' not found on the gateway; check the name, or add it to the nodes");
    }
    Frame.Versions read = welcome == null ? null : welcome.types().get(type);
    int own = self.types().getOrDefault(type, 1);
    return read == null || (own >= read.lowest() && own <= read.present())
        ? null
        : new SyncError(
            SyncError.SCHEMA,
            ("the gateway does not support version " + own + " of '" + type + "'; upgrade the ")
                + (own < read.lowest() ? "application" : "nodes"));
  }

  /** Lists all that does not sync; a type only if the device uses it. */
  List<SetAside> setAside(DeviceIdentity self, Predicate<String> isUsed) {
    List<SetAside> all = new ArrayList<>();
    for (String type : self.types().keySet()) {
      SyncError problem = ofType(type, self);
      if (problem != null && isUsed.test(type)) {
        all.add(new SetAside(type, "", true, problem));
      }
    }
    for (Filter filter : welcome == null ? List.<Filter>of() : welcome.denied()) {
      String prefix = filter.prefix();
      if (prefix != null) {
        all.add(new SetAside(filter.type(), prefix, true, DENIED));
      }
      filter.ids().forEach(id -> all.add(new SetAside(filter.type(), id, false, DENIED)));
    }
    entities.forEach(
        (name, trouble) -> all.add(new SetAside(name.type(), name.id(), false, trouble.error())));
    all.sort(Comparator.comparing(SetAside::type).thenComparing(SetAside::id));
    return all;
  }
}
