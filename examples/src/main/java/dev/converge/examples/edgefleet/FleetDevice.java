package dev.converge.examples.edgefleet;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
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
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A simulated device: the {@code EdgeClient} state machine with its own queue, entity states and
 * connection. It has no dedicated threads and keeps its data in memory, so that thousands fit in
 * one JVM. Thread-safe.
 */
final class FleetDevice {
  /** The resources that all devices share. */
  record Shared(List<URI> nodes, HttpClient http, ScheduledExecutorService thread, Tally tally) {}

  private final Shared shared;
  private final MemoryStore store;

  /** The creation time of each write that a majority of nodes has not stored yet. */
  private final Map<Long, Long> unconfirmed = new HashMap<>();

  private final long start = System.nanoTime();
  private DeviceState state;
  private @Nullable FleetSocket socket;
  private @Nullable ScheduledFuture<?> alarm;
  private boolean isOnline;

  FleetDevice(String name, int firstNode, Map<String, Integer> types, Shared shared) {
    this.shared = shared;
    this.store = new MemoryStore(name);
    DeviceIdentity self =
        new DeviceIdentity(
            name, "1", "edge-fleet", types, new TreeSet<>(), Set.of(Capabilities.GZIP));
    this.state = DeviceState.of(Settings.DEFAULT, self, store.load(), firstNode, now());
  }

  private Moment now() {
    return new Moment(
        System.currentTimeMillis(),
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start),
        ThreadLocalRandom.current().nextDouble());
  }

  synchronized void write(EntityName entity, JsonNode command) {
    unconfirmed.put(state.nextSeq(), now().steady());
    shared.tally().written.incrementAndGet();
    step(new Input.Command(entity, 1, command.toString().length()), command);
  }

  /** Returns the state confirmed by a gateway, excluding the device's pending writes. */
  synchronized Optional<JsonNode> confirmed(EntityName entity) {
    return Optional.ofNullable(store.state(entity)).map(EntityState::state);
  }

  synchronized void take(Input input) {
    step(input, null);
  }

  private void step(Input input, @Nullable JsonNode command) {
    long due = state.wakeAt();
    Deque<Input> inputs = new ArrayDeque<>(List.of(input));
    while (!inputs.isEmpty()) {
      DeviceSync.Next next = DeviceSync.step(state, now(), inputs.pop());
      state = next.state();
      for (Effect effect : next.effects()) {
        if (effect instanceof Effect.Save save) {
          store.save(save, command);
          save.writes().forEach(this::count);
          inputs.add(new Input.Stored());
        } else {
          carryOut(effect);
        }
      }
    }
    if (state.wakeAt() != due || input instanceof Input.Wake) {
      if (alarm != null) {
        alarm.cancel(false);
      }
      alarm =
          shared
              .thread()
              .schedule(
                  () -> take(new Input.Wake(false)),
                  state.wakeAt() - now().steady(),
                  TimeUnit.MILLISECONDS);
    }
  }

  private void carryOut(Effect effect) {
    if (effect instanceof Effect.Open open) {
      URI node = shared.nodes().get(Math.floorMod(open.gateway(), shared.nodes().size()));
      socket =
          new FleetSocket(
              shared.http(),
              node,
              open.link(),
              input -> shared.thread().execute(() -> take(input)),
              shared.tally());
    } else if (effect instanceof Effect.Publish tell && tell.news() instanceof News.Synced synced) {
      online(synced.error() == null);
      if (synced.error() != null) {
        shared.tally().error(synced.error());
      }
    } else if (socket != null && effect instanceof Effect.Close) {
      shared.tally().lost.incrementAndGet();
      socket.close();
    } else if (socket != null && effect instanceof Effect.Send send) {
      socket.send(send.frame());
    } else if (socket != null && effect instanceof Effect.SendWrites writes) {
      socket.send(writes.frame(store::command));
    }
  }

  private void online(boolean is) {
    shared.tally().online.addAndGet(Boolean.compare(is, isOnline));
    isOnline = is;
  }

  private void count(Queued write) {
    if (write.status().isLeft()) {
      shared.tally().error("write rejected: " + write.why());
    }
    Long made = write.status() == Status.SAFE ? unconfirmed.remove(write.seq()) : null;
    if (made != null) {
      shared.tally().confirmed(now().steady() - made);
    }
  }
}
