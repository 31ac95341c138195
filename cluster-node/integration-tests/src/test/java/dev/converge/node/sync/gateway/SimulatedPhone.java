package dev.converge.node.sync.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.DeviceSync;
import dev.converge.edge.client.internal.core.Effect;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.client.internal.store.MemoryStore;
import dev.converge.edge.client.internal.value.DeviceIdentity;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.node.json.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The machine of a device, with a disk in memory. */
final class SimulatedPhone {
  /** The network between a phone and the gateways. */
  interface Network {
    default Set<String> capabilities() {
      return Set.of();
    }

    void open(SimulatedPhone phone, long link, long gateway);

    void send(SimulatedPhone phone, long link, List<Frame> message);

    /** Returns time and randomness for a phone started at {@code started}. */
    Moment now(long started);
  }

  final String name;
  private final Network network;
  private final MemoryStore store;
  private final long started;
  private DeviceState state;

  /** Tags that have to be there in the end, with their entities. */
  final Map<String, EntityName> made = new TreeMap<>();

  /** Tags that must not be there in the end. */
  final Set<String> refused = new TreeSet<>();

  /** Goes on with the disk of {@code before}, or begins with an empty one. */
  SimulatedPhone(String name, Network network, long now, int run, @Nullable SimulatedPhone before) {
    this.name = name;
    this.network = network;
    this.started = now;
    this.store = before == null ? new MemoryStore(name) : before.store;
    if (before != null) {
      made.putAll(before.made);
      refused.addAll(before.refused);
    }
    DeviceIdentity self =
        new DeviceIdentity(
            name, "r" + run, "test", Map.of("tags", 1), new TreeSet<>(), network.capabilities());
    this.state = DeviceState.of(Settings.DEFAULT, self, store.load(), run, network.now(started));
  }

  DeviceState state() {
    return state;
  }

  /** Returns the time until the phone's next wake-up. */
  long sleeps() {
    return Math.max(0, state.wakeAt() - network.now(started).steady());
  }

  void write(EntityName entity, String command, String tag) {
    JsonNode json = command(entity, command, tag);
    take(new Input.Command(entity, 1, json.toString().length()), json);
  }

  /** Makes a batch with these commands by entity, and returns the tags that it adds. */
  Map<String, EntityName> batch(Map<EntityName, String> commands, String name) {
    Map<String, EntityName> tags = new TreeMap<>();
    List<Input.Command> parts = new ArrayList<>();
    ArrayNode wrappers = Json.array();
    commands.forEach((entity, command) -> {
      String tag = name + "." + parts.size();
      JsonNode wrapper =
          new BatchPart(parts.size(), commands.size(), command(entity, command, tag)).wrapper();
      wrappers.add(wrapper);
      parts.add(new Input.Command(entity, 1, wrapper.toString().length()));
      if (made.containsKey(tag)) {
        tags.put(tag, entity);
      }
    });
    take(new Input.Batch(parts), wrappers);
    return tags;
  }

  private String tagOf(Queued write) {
    return BatchPart.unwrapped(store.command(write.seq())).path("tag").asText();
  }

  private JsonNode command(EntityName entity, String command, String tag) {
    ObjectNode json =
        command.equals("nothing")
            ? Json.object().put("command", command)
            : Json.object().put("command", command).put("tag", tag);
    if (command.equals("malformed")) {
      json.put("unknown", true);
    }
    if (!command.equals("nothing")) {
      made.put(tag, entity);
    }
    return json;
  }

  void take(Input input) {
    take(input, null);
  }

  private void take(Input input, @Nullable JsonNode command) {
    Deque<Input> inputs = new ArrayDeque<>(List.of(input));
    while (!inputs.isEmpty()) {
      DeviceSync.Next step = DeviceSync.step(state, network.now(started), inputs.pop());
      state = step.state();
      for (Effect effect : step.effects()) {
        if (effect instanceof Effect.Save save) {
          store.save(save, command);
          save.writes().stream()
              .filter(write -> write.status() == Status.REFUSED)
              .map(this::tagOf)
              .forEach(tag -> {
                made.remove(tag);
                refused.add(tag);
              });
          inputs.add(new Input.Stored());
        } else if (effect instanceof Effect.Open open) {
          network.open(this, open.link(), open.gateway());
        } else if (effect instanceof Effect.Send send) {
          network.send(this, send.link(), List.of(send.frame()));
        } else if (effect instanceof Effect.SendWrites writes) {
          network.send(this, writes.link(), List.of(writes.frame(store::command)));
        }
      }
    }
  }

  /** Returns the displayed state: the confirmed one, plus the phone's writes that it lacks. */
  List<String> view(EntityName entity) {
    List<String> tags = new ArrayList<>();
    EntityState confirmed = store.state(entity);
    if (confirmed != null && confirmed.state() != null) {
      confirmed.state().forEach(tag -> tags.add(tag.asText()));
    }
    for (Queued write : state.queue().of(entity)) {
      String tag = tagOf(write);
      if (write.isOnTop() && !tag.isEmpty()) {
        tags.add(tag);
      }
    }
    return tags;
  }
}
