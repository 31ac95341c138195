package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.Effect;
import dev.converge.edge.client.internal.core.PendingQueue;
import dev.converge.edge.client.internal.store.DeviceStore;
import dev.converge.edge.client.internal.store.DraftKey;
import dev.converge.edge.client.internal.view.EngineView;
import dev.converge.edge.client.store.StoreException;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.edge.protocol.internal.EntityState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Keeps the view of an entity as its author saw it, for as long as one of the writes in it may need
 * the application. A command alone, such as a keystroke, means little without that. To be used
 * under the lock of the loop.
 */
final class Drafts {
  private final DeviceStore store;
  private final DeviceTypes types;
  private final Map<EntityName, NavigableMap<Long, DraftKey>> stored = new HashMap<>();

  Drafts(DeviceStore store, DeviceTypes types, PendingQueue queue) {
    this.store = store;
    this.types = types;
    store.drafts().forEach(this::add);
    prune(new HashSet<>(stored.keySet()), queue);
  }

  private void add(DraftKey key) {
    stored.computeIfAbsent(key.entity(), name -> new TreeMap<>()).put(key.seq(), key);
  }

  /** Returns the draft of a write, with its sealed fields encrypted; null if there is none. */
  @Nullable JsonNode of(Queued write) {
    DraftKey key = keyOf(write);
    return key == null ? null : store.draft(key);
  }

  private @Nullable DraftKey keyOf(Queued write) {
    Map.Entry<Long, DraftKey> next = keysOf(write.entity()).ceilingEntry(write.seq());
    return next != null && next.getValue().has(write) ? next.getValue() : null;
  }

  private NavigableMap<Long, DraftKey> keysOf(EntityName name) {
    return stored.getOrDefault(name, new TreeMap<>());
  }

  /** Stores the views that a step is about to take from their authors. */
  void before(Effect.Save save, DeviceState state) {
    Set<EntityName> names = new HashSet<>();
    for (Queued write : save.writes()) {
      Queued old = state.queue().get(write.seq());
      if (hasFailed(write) && old != null && !hasFailed(old) && lacksDraft(write)) {
        names.add(write.entity());
      }
    }
    for (EntityName name : save.left()) {
      if (state.queue().of(name).stream().anyMatch(write -> !write.isDone() && lacksDraft(write))) {
        names.add(name);
      }
    }
    for (EntityState next : save.states()) {
      EntityName name = new EntityName(next.type(), next.id());
      EngineView<?, ?, ?> type = types.find(next.type());
      boolean isGone = next.state() == null;
      if (type != null
          && (isGone || type.isDocument())
          && state.queue().of(name).stream()
              .anyMatch(write ->
                  !write.isDone() && (isGone || write.place() == null) && lacksDraft(write))
          && (isGone || type.stack(next.id(), next).lacksDocument())) {
        names.add(name);
      }
    }
    Map<DraftKey, JsonNode> added = new HashMap<>();
    names.forEach(name -> capture(name, state.queue().of(name), added));
    if (!added.isEmpty()) {
      store.saveDrafts(added, List.of());
      added.keySet().forEach(this::add);
    }
  }

  private static boolean hasFailed(Queued write) {
    return write.status().isLeft() || write.hasLoss();
  }

  private boolean lacksDraft(Queued write) {
    return !write.isScrubbed() && keyOf(write) == null;
  }

  private void capture(EntityName name, List<Queued> writes, Map<DraftKey, JsonNode> into) {
    EntityState confirmed = store.state(name);
    if (confirmed == null && writes.stream().noneMatch(Queued::isOnTop)) {
      return;
    }
    try {
      EngineView<?, ?, ?>.Stack view = types.get(name.type()).stack(name.id(), confirmed);
      long newest = Long.MIN_VALUE;
      for (Queued write : writes) {
        newest = Math.max(newest, write.at());
        if (write.isOnTop()) {
          var unused = view.replay(BatchPart.unwrapped(store.command(write.seq())));
        }
      }
      into.put(new DraftKey(name, writes.get(writes.size() - 1).seq(), newest), view.value());
    } catch (StoreException e) {
      throw e;
    } catch (RuntimeException e) {
      // The type's code must not stop the sync, and the write keeps its command.
      LoggerFactory.getLogger(EdgeClient.class).debug("cannot keep a draft of {}", name, e);
    }
  }

  /** Deletes the drafts that a stored step has made unnecessary. */
  void after(Effect.Save save, PendingQueue queue) {
    if (!stored.isEmpty()) {
      Set<EntityName> names = new HashSet<>();
      save.writes().forEach(write -> names.add(write.entity()));
      save.forgotten().forEach(write -> names.add(write.entity()));
      names.retainAll(stored.keySet());
      prune(names, queue);
    }
  }

  private void prune(Set<EntityName> names, PendingQueue queue) {
    List<DraftKey> unused = new ArrayList<>();
    for (EntityName name : names) {
      Set<DraftKey> keys = new HashSet<>(keysOf(name).values());
      for (Queued write : queue.of(name)) {
        if (!write.isSettled() && !write.isScrubbed()) {
          keys.remove(keyOf(write));
        }
      }
      unused.addAll(keys);
    }
    if (!unused.isEmpty()) {
      store.saveDrafts(Map.of(), unused);
      unused.forEach(key -> keysOf(key.entity()).remove(key.seq()));
      stored.values().removeIf(Map::isEmpty);
    }
  }
}
