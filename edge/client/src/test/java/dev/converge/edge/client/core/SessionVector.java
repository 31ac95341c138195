package dev.converge.edge.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.DeviceSync;
import dev.converge.edge.client.internal.core.Effect;
import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.client.internal.store.MemoryStore;
import dev.converge.edge.client.internal.value.DeviceIdentity;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A whole session: what happens to a device, and what it has to say. Its name is {@code phone}, its
 * runs are {@code r1}, {@code r2} …, its clock begins at 1,000,000 and chance is always a half.
 */
final class SessionVector {
  private final MemoryStore store = new MemoryStore("phone");
  private final List<Frame> said = new ArrayList<>();
  private final long poll;
  private long time = 1_000_000;
  private int runs;
  private DeviceState state;

  /** A new device, which lets the gateway tell what is new only if the vector says so. */
  SessionVector(JsonNode vector) {
    this.poll = vector.path("poll").asLong();
    this.state = start();
  }

  private DeviceState start() {
    DeviceIdentity self =
        new DeviceIdentity("phone", "r" + ++runs, "vectors", Map.of("note", 1), new TreeSet<>());
    Settings usual = Settings.DEFAULT;
    Settings settings =
        new Settings(
            usual.firstBackoff(),
            usual.longestBackoff(),
            usual.jitter(),
            usual.every(),
            usual.debounce(),
            poll,
            usual.answer(),
            usual.batch(),
            usual.batchSize(),
            usual.maxTries(),
            usual.keepSynced());
    return DeviceState.of(settings, self, store.load(), 0, now());
  }

  private Moment now() {
    return new Moment(time, time, 0.5);
  }

  void play(JsonNode vector) {
    for (JsonNode step : vector.get("steps")) {
      step(step);
    }
    assertThat(said).as("said and not expected").isEmpty();
  }

  private void step(JsonNode step) {
    if (step.has("write")) {
      EntityName note = new EntityName("note", step.get("write").asText());
      take(
          new Input.Command(note, 1, step.get("command").toString().length()), step.get("command"));
    } else if (step.has("want")) {
      take(new Input.Want(Set.of(new EntityName("note", step.get("want").asText()))), null);
    } else if (step.has("wantAll")) {
      take(new Input.WantAll(new EntityRange("note", step.get("wantAll").asText())), null);
    } else if (step.has("pass")) {
      time += step.get("pass").asLong();
      take(new Input.Wake(false), null);
    } else if (step.has("connected")) {
      take(new Input.Opened(state.link()), null);
    } else if (step.has("lost")) {
      take(new Input.Lost(state.link(), step.get("lost").asText(), 0), null);
    } else if (step.has("restart")) {
      state = start();
    } else if (step.has("in")) {
      byte[] message = FrameCodec.bytes(step.get("in"));
      take(new Input.Received(state.link(), FrameCodec.read(message, Limits.DEFAULT)), null);
    } else if (step.has("out")) {
      JsonNode message = FrameCodec.json(FrameCodec.write(said));
      said.clear();
      // Each client decides itself when to send one.
      message.forEach(frame -> ((ObjectNode) frame).remove("digest"));

      assertThat(message).hasToString(step.get("out").toString());
    } else if (step.has("phase")) {
      assertThat(state.phase().name().toLowerCase(java.util.Locale.ROOT))
          .isEqualTo(step.get("phase").asText());
    } else {
      ArrayNode queue = JsonNodeFactory.instance.arrayNode();
      for (Queued write : store.load().writes()) {
        queue.add(write.name() + " " + write.status().word());
      }
      assertThat(queue).hasToString(step.get("queue").toString());
    }
  }

  private void take(Input input, @Nullable JsonNode command) {
    Deque<Input> inputs = new ArrayDeque<>(List.of(input));
    while (!inputs.isEmpty()) {
      DeviceSync.Next next = DeviceSync.step(state, now(), inputs.pop());
      state = next.state();
      for (Effect effect : next.effects()) {
        if (effect instanceof Effect.Save save) {
          store.save(save, command);
          inputs.add(new Input.Stored());
        } else if (effect instanceof Effect.Send send) {
          said.add(send.frame());
        } else if (effect instanceof Effect.SendWrites writes) {
          said.add(writes.frame(store::command));
        }
      }
    }
  }
}
