package dev.converge.examples.edgefleet;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * A team of vans that connect to different nodes and subscribe to each other's data. Each van
 * reports its position in its own document. Every fifth write instead increments the team's
 * delivery counter, which reveals lost or duplicated writes.
 */
final class Team {
  static final int SIZE = 3;

  private static final String VAN = "profile";
  private static final String COUNTER = "counter";
  private static final int DELIVERY_EVERY = 5;

  private final String name;
  private final List<FleetDevice> vans = new ArrayList<>();
  private final Map<EntityName, JsonNode> positions = new HashMap<>();
  private long deliveries;

  /** Connects the team's devices. */
  Team(String name, int size, FleetDevice.Shared shared) {
    this.name = name;
    for (int i = 0; i < size; i++) {
      FleetDevice van = new FleetDevice(name + "-" + i, i, Map.of(VAN, 1, COUNTER, 1), shared);
      van.take(new Input.WantAll(new EntityRange(VAN, name + "/")));
      van.take(new Input.Want(Set.of(counter())));
      van.take(new Input.Wake(true));
      vans.add(van);
    }
  }

  private EntityName counter() {
    return new EntityName(COUNTER, name);
  }

  void write(int writesEach, Random random) {
    for (int i = 0; i < vans.size(); i++) {
      EntityName own = new EntityName(VAN, name + "/" + i);
      for (int stop = 1; stop <= writesEach; stop++) {
        if (stop % DELIVERY_EVERY == 0) {
          vans.get(i).write(counter(), Json.object().put("command", "increment"));
          deliveries++;
        } else {
          JsonNode position =
              Json.object()
                  .put("stop", stop)
                  .put("x", random.nextInt(1_000))
                  .put("y", random.nextInt(1_000));
          vans.get(i).write(own, Json.object().put("command", "patch").set("fields", position));
          positions.put(own, position);
        }
      }
    }
  }

  /** Counts the vans whose confirmed states match the team's writes exactly. */
  long equal() {
    return vans.stream().filter(this::hasAll).count();
  }

  private boolean hasAll(FleetDevice van) {
    return van.confirmed(counter())
            .filter(state -> state.path("value").asLong() == deliveries)
            .isPresent()
        && positions.entrySet().stream()
            .allMatch(last ->
                van.confirmed(last.getKey())
                    .filter(state -> state.path("fields").equals(last.getValue()))
                    .isPresent());
  }

  void disconnect() {
    vans.forEach(van -> van.take(new Input.Pause()));
  }
}
