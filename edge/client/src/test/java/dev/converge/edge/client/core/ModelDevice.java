package dev.converge.edge.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.edge.client.internal.core.Contents;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.DeviceSync;
import dev.converge.edge.client.internal.core.Effect;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.client.internal.core.PendingQueue;
import dev.converge.edge.client.internal.core.Session;
import dev.converge.edge.client.internal.core.SyncStep;
import dev.converge.edge.client.internal.store.MemoryStore;
import dev.converge.edge.client.internal.value.DeviceIdentity;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A phone: the machine with a shell that can be killed between any two effects. */
final class ModelDevice {
  /** What was written, and what its author saw. */
  record Made(String tag, EntityName entity, List<String> seen, boolean isNothing) {}

  final String name;
  private final World world;
  private final Set<Fault> faults;
  MemoryStore store;
  DeviceState state;

  /** The device's clock is off by that. */
  long wallLead;

  /** Everything that was stored, unless it was lost with the disk. */
  final List<Made> made = new ArrayList<>();

  final Set<String> lost = new TreeSet<>();
  final Set<String> refused = new TreeSet<>();

  /** The writes whose commands it no longer has, and so cannot send again. */
  final Set<String> forgotten = new TreeSet<>();

  /**
   * The writes that were offered back after a rollback, until they have a verdict again. Each may
   * have a second event in the state, whose verdict was lost.
   */
  final Set<String> offered = new TreeSet<>();

  /** The entities whose states it has had to delete at some time. */
  final Set<EntityName> reloaded = new TreeSet<>();

  /** The version of the entity type in its application; it cannot read states of a higher one. */
  int typeVersion = 1;

  boolean isDiskFull;

  /** What happens while the process is suspended; null while it runs. */
  private @Nullable List<Input> frozen;

  private long bootedAt;
  private int boots;

  /** After so many effects the process ends; below 0: it lives. */
  int killAfter = -1;

  ModelDevice(String name, World world, Set<Fault> faults) {
    this.name = name;
    this.world = world;
    this.faults = faults;
    this.store = new MemoryStore(name);
    this.state = boot();
  }

  Moment now() {
    return new Moment(
        Math.max(0, world.now + wallLead), world.now - bootedAt, world.random.nextDouble());
  }

  /** The process starts with what is on the disk. */
  private DeviceState boot() {
    bootedAt = world.now - world.random.nextInt(1_000);
    killAfter = -1;
    return load();
  }

  private DeviceState load() {
    boots++;
    Contents contents = store.load();
    String run = faults.contains(Fault.DEVICE_KEEPS_ITS_RUN) ? "r" : "r" + boots;
    List<Queued> writes = new ArrayList<>();
    for (Queued write : contents.writes()) {
      writes.add(
          write.isUnsure() && faults.contains(Fault.DEVICE_RENAMES_WHAT_IS_UNSURE)
              ? write.renamed(new dev.converge.edge.protocol.WriteName("x" + run, write.seq()))
              : write);
    }
    DeviceState started =
        DeviceState.of(
            Settings.DEFAULT,
            new DeviceIdentity(
                name, run, "model", Map.of("note", typeVersion), new TreeSet<>(), Set.of()),
            new Contents(
                name,
                writes,
                contents.entities(),
                contents.ranges(),
                contents.checkpoint(),
                contents.finalTo(),
                contents.lastSync(),
                contents.facts(),
                contents.parts()),
            world.random.nextInt(10),
            now());
    return faults.contains(Fault.DEVICE_TRUSTS_ITS_DISK) ? trusting(started, writes) : started;
  }

  private static DeviceState trusting(DeviceState state, List<Queued> writes) {
    PendingQueue queue = PendingQueue.EMPTY;
    for (Queued write : writes) {
      queue = queue.put(write);
    }
    SyncStep turn = new SyncStep(state, new Moment(0, 0, 0));
    turn.queue = queue;
    return turn.end().state();
  }

  void restart() {
    state = boot();
    world.wake(this);
  }

  /** The process and its steady clock stand still, while its connection survives. */
  void suspend(long millis) {
    List<Input> missed = new ArrayList<>();
    frozen = missed;
    world.later(
        millis,
        () -> {
          frozen = null;
          bootedAt += millis;
          String run = state.self().run();
          missed.stream().filter(input -> state.self().run().equals(run)).forEach(this::take);
        });
  }

  /** The disk as it was some time ago is put back. */
  void putBack(MemoryStore older) {
    Set<String> there = new TreeSet<>();
    for (Queued write : older.load().writes()) {
      there.add(older.command(write.seq()).path("tag").asText());
    }
    for (Made write : List.copyOf(made)) {
      if (!there.contains(write.tag())) {
        lost.add(write.tag());
        made.remove(write);
      }
    }
    store = older.copy();
    refused.clear();
    forgotten.clear();
    older.load().writes().forEach(this::noteStatus);
    restart();
  }

  private void noteStatus(Queued write) {
    if (SyncError.ROLLED_BACK.equals(write.rule())) {
      offered.add(tag(write.seq()));
    } else if (write.place() != null) {
      offered.remove(tag(write.seq()));
    }
    if (write.status().isLeft()) {
      refused.add(tag(write.seq()));
    } else {
      refused.remove(tag(write.seq()));
    }
  }

  private String tag(long seq) {
    return store.command(seq).path("tag").asText();
  }

  /** The user sends again what an operator has rolled back. Returns whether there was any. */
  boolean retryRolledBack() {
    List<Queued> writes = state.queue().done();
    writes.removeIf(write -> !SyncError.ROLLED_BACK.equals(write.rule()));
    writes.forEach(write -> take(new Input.Again(write.seq())));
    return !writes.isEmpty();
  }

  void write(EntityName entity, String tag, String command) {
    List<String> seen = view(entity);
    JsonNode json = JsonNodeFactory.instance.objectNode().put("command", command).put("tag", tag);
    pending = json;
    pendingTag = new Made(tag, entity, seen, command.equals("nothing"));
    take(
        new Input.Command(
            entity,
            typeVersion,
            json.toString().length(),
            new Handling(
                List.of(Priority.values()).get(Math.floorMod(tag.hashCode(), 4)), false, 0)));
    pending = null;
  }

  private @Nullable JsonNode pending;
  private @Nullable Made pendingTag;

  void take(Input input) {
    if (frozen != null) {
      frozen.add(input);
      return;
    }
    Deque<Input> inputs = new ArrayDeque<>(List.of(decoded(input)));
    while (!inputs.isEmpty()) {
      Input next = inputs.pop();
      DeviceSync.Next step = DeviceSync.step(spoilt(state), now(), next);
      if (isDiskFull && step.effects().stream().anyMatch(Effect.Save.class::isInstance)) {
        step = DeviceSync.recover(state, load(), now(), new SyncError(SyncError.STORAGE_FULL, ""));
      }
      state = step.state();
      List<Effect> effects = new ArrayList<>(step.effects());
      for (Effect effect : effects) {
        if (killAfter == 0) {
          restart();
          return;
        }
        killAfter--;
        carryOut(effect, inputs);
      }
    }
    world.check(this);
    world.wake(this);
  }

  /** Puts a problem in place of each state that the application cannot read, as the shell does. */
  private Input decoded(Input input) {
    if (!(input instanceof Input.Received received)) {
      return input;
    }
    List<Frame> frames = new ArrayList<>(received.frames());
    frames.replaceAll(frame -> frame instanceof Frame.Changes changes ? decoded(changes) : frame);
    return new Input.Received(received.link(), frames);
  }

  private Frame decoded(Frame.Changes changes) {
    Frame.Problem unreadable = Frame.Problem.of(SyncError.UNREADABLE, "a newer version");
    List<EntityState> items = new ArrayList<>(changes.items());
    items.replaceAll(item ->
        item.form() > typeVersion ? EntityState.failed(item.type(), item.id(), unreadable) : item);
    return new Frame.Changes(
        changes.ask(), items, changes.from(), changes.finalTo(), changes.more());
  }

  /** The machine's state with a mistake in it, where one is planted. */
  private DeviceState spoilt(DeviceState right) {
    PersistentMap<EntityName, TrackedEntity> entities = right.entities();
    Session session = right.session();
    long due = right.due();
    if (faults.contains(Fault.DEVICE_TAKES_OLDER_STATES)) {
      for (Map.Entry<EntityName, TrackedEntity> each : right.entities()) {
        entities = entities.put(each.getKey(), TrackedEntity.NOTHING);
      }
    }
    if (faults.contains(Fault.DEVICE_TAKES_STATES_WHILE_UNSURE) && session != null) {
      for (Queued write : right.queue().open()) {
        if (write.notBefore() > 0) {
          session = session.responded(write.seq(), true, false);
        }
      }
    }
    if (faults.contains(Fault.DEVICE_SLEEPS) && right.phase() == Phase.OFFLINE) {
      due = DeviceState.NEVER;
    }
    SyncStep turn = new SyncStep(right, new Moment(0, 0, 0));
    turn.entities = entities;
    turn.session = session;
    turn.due = due;
    return turn.end().state();
  }

  private void carryOut(Effect effect, Deque<Input> inputs) {
    if (effect instanceof Effect.Save save) {
      save.forgotten().forEach(write -> forgotten.add(tag(write.seq())));
      save.scrubbed().forEach(seq -> forgotten.add(tag(seq)));
      reloaded.addAll(save.left());
      reloaded.addAll(save.provisional().keySet());
      store.save(save, pending);
      if (save.made() != null && pendingTag != null) {
        made.add(pendingTag);
      }
      save.writes().forEach(this::noteStatus);
      inputs.add(new Input.Stored());
    } else if (effect instanceof Effect.Open open) {
      world.open(this, open.link(), open.gateway());
    } else if (effect instanceof Effect.Send send) {
      world.send(this, send.link(), List.of(send.frame()));
    } else if (effect instanceof Effect.SendWrites writes) {
      world.send(this, writes.link(), List.of(frame(writes)));
    }
  }

  private Frame frame(Effect.SendWrites writes) {
    if (faults.contains(Fault.DEVICE_FORGETS_ITS_OWN)) {
      List<Effect.Draft> drafts = new ArrayList<>();
      for (Effect.Draft draft : writes.writes()) {
        drafts.add(
            new Effect.Draft(draft.write(), List.of(), draft.at(), draft.how(), false, null));
      }
      return new Effect.SendWrites(writes.link(), writes.batch(), writes.until(), drafts, null)
          .frame(store::command);
    }
    return writes.frame(store::command);
  }

  /** What is shown: the confirmed state, with own writes on top that are not in it. */
  List<String> view(EntityName entity) {
    List<String> tags = new ArrayList<>();
    EntityState confirmed = store.state(entity);
    if (confirmed != null && confirmed.state() != null) {
      confirmed.state().forEach(tag -> tags.add(tag.asText()));
    }
    for (Queued write : state.queue().of(entity)) {
      if (write.isOnTop()) {
        JsonNode command = store.command(write.seq());
        if (!command.get("command").asText().equals("nothing")) {
          tags.add(command.get("tag").asText());
        }
      }
    }
    return tags;
  }
}
