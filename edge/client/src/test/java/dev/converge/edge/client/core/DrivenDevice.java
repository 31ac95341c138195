package dev.converge.edge.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.DeviceSync;
import dev.converge.edge.client.internal.core.Effect;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.client.internal.store.MemoryStore;
import dev.converge.edge.client.internal.value.DeviceIdentity;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A device's machine that a test drives step by step, in the place of clock and gateway. */
public abstract class DrivenDevice {
  public static final String PLACE = "AQEGbm9kZS0xAAE";
  public static final JsonNode COMMAND = Json.object().put("command", "delete");
  public final MemoryStore store = new MemoryStore("phone");
  public final List<Frame> sent = new ArrayList<>();
  final List<Phase> phases = new ArrayList<>();
  final List<News.Synced> results = new ArrayList<>();
  public long time = 1_000;
  long clockError;
  int probes;
  public DeviceState state = start("r1");

  public final DeviceState start(String run) {
    return DeviceState.of(
        Settings.DEFAULT,
        new DeviceIdentity("phone", run, "test", Map.of(), new TreeSet<>(), Set.of()),
        store.load(),
        0,
        new Moment(time + clockError, time, 0.5));
  }

  public void take(Input input) {
    DeviceSync.Next next = DeviceSync.step(state, new Moment(time + clockError, time, 0.5), input);
    state = next.state();
    for (Effect effect : next.effects()) {
      if (effect instanceof Effect.Save save) {
        ArrayNode parts = Json.array();
        save.batch().forEach(part -> parts.add(COMMAND));
        store.save(save, parts.isEmpty() ? COMMAND : parts);
      } else if (effect instanceof Effect.Send send) {
        sent.add(send.frame());
      } else if (effect instanceof Effect.SendEmpty) {
        probes++;
      } else if (effect instanceof Effect.SendWrites writes) {
        sent.add(writes.frame(store::command));
      } else if (effect instanceof Effect.SendPart part) {
        sent.add(part.frame(store::command));
      } else if (effect instanceof Effect.Publish tell && tell.news() instanceof News.Now now) {
        phases.add(now.phase());
      } else if (effect instanceof Effect.Publish tell && tell.news() instanceof News.Synced end) {
        results.add(end);
      }
    }
    if (next.effects().stream().anyMatch(Effect.Save.class::isInstance)) {
      take(new Input.Stored());
    }
  }

  public static EntityName note(String id) {
    return new EntityName("note", id);
  }

  public void write(String id, Priority priority, long needs) {
    take(new Input.Command(note(id), 1, 128, new Handling(priority, false, needs)));
  }

  public void writeMany(int count) {
    for (int i = 0; i < count; i++) {
      write("n" + i, Priority.NORMAL, 0);
    }
  }

  public void hear(Frame... frames) {
    take(new Input.Received(state.link(), List.of(frames)));
  }

  public void hello() {
    take(new Input.Wake(true));
    take(new Input.Opened(state.link()));
  }

  void welcome() {
    hear(
        new Frame.Welcome(
            1,
            "node-1",
            "s",
            time,
            Map.of(),
            List.of(),
            Limits.DEFAULT,
            1L << 40,
            Capabilities.GATEWAY));
  }

  /** Answers a hello as a gateway with these further capabilities, denials and user. */
  public void welcome(Set<String> can, List<Filter> denied, @Nullable String user) {
    List<Filter> granted = new ArrayList<>(last(Frame.Hello.class).want());
    granted.removeAll(denied);
    Set<String> all = new HashSet<>(Capabilities.GATEWAY);
    all.addAll(can);
    hear(
        new Frame.Welcome(
            1,
            "node-1",
            "s",
            time,
            Map.of(),
            granted,
            Limits.DEFAULT,
            1L << 40,
            all,
            denied,
            user));
  }

  public void wakeWhenDue() {
    time = Math.max(time, state.wakeAt());
    take(new Input.Wake(false));
  }

  public void connect() {
    hello();
    welcome();
  }

  public <F> F last(Class<F> kind) {
    return kind.cast(sent.get(sent.size() - 1));
  }

  public List<Long> batch() {
    return last(Frame.Write.class).items().stream().map(item -> item.name().number()).toList();
  }

  public void answer(Function<WriteName, Verdict> verdict) {
    Frame.Write write = last(Frame.Write.class);
    hear(
        new Frame.Verdicts(
            write.batch(),
            write.items().stream().map(WriteItem::name).map(verdict).toList(),
            List.of()));
  }

  public void applyAfter(long millis) {
    time += millis;
    answer(name -> Verdict.applied(name, PLACE));
  }

  public void states(EntityState... items) {
    hear(new Frame.Changes(last(Frame.Got.class).ask(), List.of(items), PLACE, 0, false));
  }
}
