package dev.converge.edge.client.internal.store;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.internal.core.Batches;
import dev.converge.edge.client.internal.core.Contents;
import dev.converge.edge.client.internal.core.Effect;
import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.value.ClusterFacts;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.node.json.Json;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Remembers as long as the process lives: for tests, and for devices without a disk. */
public final class MemoryStore implements DeviceStore {
  private final String device;
  private final Map<Long, Queued> writes = new TreeMap<>();
  private final Map<Long, JsonNode> commands = new HashMap<>();
  private final Map<Long, Batches.Position> parts = new HashMap<>();
  private final Map<EntityName, TrackedEntity> entities = new HashMap<>();
  private final Map<EntityName, EntityState> states = new HashMap<>();
  private final Map<DraftKey, JsonNode> drafts = new HashMap<>();
  private Map<EntityRange, Boolean> ranges = Map.of();
  private @Nullable String checkpoint;
  private long finalTo;
  private long lastSync;
  private ClusterFacts facts = ClusterFacts.NONE;

  public MemoryStore(String device) {
    this.device = device;
  }

  /** Returns a copy of what is stored now, as of a disk. */
  public MemoryStore copy() {
    MemoryStore copy = new MemoryStore(device);
    copy.writes.putAll(writes);
    copy.commands.putAll(commands);
    copy.parts.putAll(parts);
    copy.entities.putAll(entities);
    copy.states.putAll(states);
    copy.drafts.putAll(drafts);
    copy.ranges = ranges;
    copy.checkpoint = checkpoint;
    copy.finalTo = finalTo;
    copy.lastSync = lastSync;
    copy.facts = facts;
    return copy;
  }

  @Override
  public Contents load() {
    return new Contents(
        device,
        new ArrayList<>(writes.values()),
        new HashMap<>(entities),
        ranges,
        checkpoint,
        finalTo,
        lastSync,
        facts,
        new HashMap<>(parts));
  }

  @Override
  public void save(Effect.Save what, @Nullable JsonNode command) {
    if (what.made() != null && command != null) {
      writes.put(what.made().seq(), what.made());
      commands.put(what.made().seq(), command);
    }
    for (int i = 0; command != null && i < what.batch().size(); i++) {
      Queued part = what.batch().get(i);
      writes.put(part.seq(), part);
      commands.put(part.seq(), command.get(i));
      parts.put(part.seq(), new Batches.Position(i, what.batch().size()));
    }
    what.writes().forEach(write -> writes.put(write.seq(), write));
    what.scrubbed().forEach(seq -> commands.put(seq, Json.object()));
    for (EntityName name : what.left()) {
      entities.remove(name);
      states.remove(name);
    }
    for (Queued write : what.forgotten()) {
      writes.remove(write.seq());
      commands.remove(write.seq());
      parts.remove(write.seq());
    }
    for (EntityState state : what.states()) {
      EntityName name = new EntityName(state.type(), state.id());
      states.put(name, state);
      entities.put(name, new TrackedEntity(SessionToken.parse(state.seen()), state.time(), false));
    }
    what.provisional().forEach(this::keepProvisionally);
    for (EntityName name : what.behind()) {
      TrackedEntity known =
          entities.getOrDefault(name, new TrackedEntity(SessionToken.EMPTY, 0, true));
      entities.put(name, known.behind());
    }
    what.matches()
        .forEach((name, is) -> entities.computeIfPresent(name, (same, known) -> known.match(is)));
    what.groups()
        .forEach((name, groups) ->
            entities.computeIfPresent(name, (same, known) -> known.withGroups(groups)));
    ranges = what.ranges() == null ? ranges : what.ranges();
    if (what.checkpoint() != null) {
      checkpoint = what.checkpoint().isEmpty() ? null : what.checkpoint();
    }
    facts = what.facts() == null ? facts : what.facts();
    finalTo = what.finalTo();
    lastSync = what.lastSync();
  }

  private void keepProvisionally(EntityName name, SessionToken kept) {
    entities.computeIfPresent(name, (same, known) -> known.provisional(kept));
    states.computeIfPresent(
        name,
        (same, it) ->
            new EntityState(
                it.type(),
                it.id(),
                kept.text(),
                TrackedEntity.PROVISIONAL_TIME,
                it.state(),
                it.form(),
                it.version(),
                it.erased()));
  }

  @Override
  public JsonNode command(long seq) {
    JsonNode command = commands.get(seq);
    if (command == null) {
      throw new IllegalArgumentException("write " + seq + " not found");
    }
    return command;
  }

  @Override
  public @Nullable EntityState state(EntityName name) {
    return states.get(name);
  }

  @Override
  public List<DraftKey> drafts() {
    return new ArrayList<>(drafts.keySet());
  }

  @Override
  public @Nullable JsonNode draft(DraftKey key) {
    return drafts.get(key);
  }

  @Override
  public void saveDrafts(Map<DraftKey, JsonNode> added, List<DraftKey> removed) {
    drafts.putAll(added);
    removed.forEach(drafts::remove);
  }

  @Override
  public void close() {}
}
