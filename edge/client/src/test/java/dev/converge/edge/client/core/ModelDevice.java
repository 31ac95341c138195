package dev.converge.edge.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.edge.client.store.MemoryStore;
import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Frame;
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
    boots++;
    bootedAt = world.now - world.random.nextInt(1_000);
    killAfter = -1;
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
            new Self(name, run, "model", Map.of(), new TreeSet<>()),
            new Contents(
                name,
                writes,
                contents.entities(),
                contents.areas(),
                contents.checkpoint(),
                contents.finalTo(),
                contents.lastSync()),
            world.random.nextInt(10),
            now());
    return faults.contains(Fault.DEVICE_TRUSTS_ITS_DISK) ? trusting(started, writes) : started;
  }

  private static DeviceState trusting(DeviceState state, List<Queued> writes) {
    PendingQueue queue = PendingQueue.EMPTY;
    for (Queued write : writes) {
      queue = queue.put(write);
    }
    Turn turn = new Turn(state, new Moment(0, 0, 0));
    turn.queue = queue;
    return turn.end().state();
  }

  void restart() {
    state = boot();
    world.wake(this);
  }

  /** The disk as it was some time ago is put back. */
  void putBack(MemoryStore older) {
    Set<String> there = new TreeSet<>();
    for (Queued write : older.load().writes()) {
      there.add(older.command(write.seq()).get("tag").asText());
    }
    for (Made write : List.copyOf(made)) {
      if (!there.contains(write.tag())) {
        lost.add(write.tag());
        made.remove(write);
      }
    }
    store = older.copy();
    refused.clear();
    for (Queued write : older.load().writes()) {
      if (write.status() == Status.REFUSED) {
        refused.add(store.command(write.seq()).get("tag").asText());
      }
    }
    restart();
  }

  void write(EntityName entity, String tag, String command) {
    List<String> seen = view(entity);
    JsonNode json = JsonNodeFactory.instance.objectNode().put("command", command).put("tag", tag);
    pending = json;
    pendingTag = new Made(tag, entity, seen, command.equals("nothing"));
    take(
        new Input.Command(
            entity,
            1,
            json.toString().length(),
            new Handling(
                List.of(Priority.values()).get(Math.floorMod(tag.hashCode(), 4)), false, 0)));
    pending = null;
  }

  private @Nullable JsonNode pending;
  private @Nullable Made pendingTag;

  void take(Input input) {
    Deque<Input> inputs = new ArrayDeque<>(List.of(input));
    while (!inputs.isEmpty()) {
      Input next = inputs.pop();
      DeviceSync.Next step = DeviceSync.step(spoilt(state), now(), next);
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

  /** The machine's state with a mistake in it, where one is planted. */
  private DeviceState spoilt(DeviceState right) {
    PersistentMap<EntityName, Known> entities = right.entities();
    Session session = right.session();
    long due = right.due();
    if (faults.contains(Fault.DEVICE_TAKES_OLDER_STATES)) {
      for (Map.Entry<EntityName, Known> each : right.entities()) {
        entities = entities.put(each.getKey(), Known.NOTHING);
      }
    }
    if (faults.contains(Fault.DEVICE_TAKES_STATES_WHILE_UNSURE) && session != null) {
      for (Queued write : right.queue().open()) {
        if (write.notBefore() > 0) {
          session = session.answered(write.seq(), true);
        }
      }
    }
    if (faults.contains(Fault.DEVICE_SLEEPS) && right.phase() == Phase.OFFLINE) {
      due = DeviceState.NEVER;
    }
    Turn turn = new Turn(right, new Moment(0, 0, 0));
    turn.entities = entities;
    turn.session = session;
    turn.due = due;
    return turn.end().state();
  }

  private void carryOut(Effect effect, Deque<Input> inputs) {
    if (effect instanceof Effect.Save save) {
      store.save(save, pending);
      if (save.made() != null && pendingTag != null) {
        made.add(pendingTag);
      }
      for (Queued write : save.writes()) {
        if (write.status() == Status.REFUSED) {
          refused.add(store.command(write.seq()).get("tag").asText());
        }
      }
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
        drafts.add(new Effect.Draft(draft.write(), List.of(), draft.at(), draft.how(), false));
      }
      return new Effect.SendWrites(writes.link(), writes.batch(), writes.until(), drafts)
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
