package dev.converge.node.outcome;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.List;
import java.util.function.Consumer;

/** Counts payments, and reports each call of its code to a listener that can make it fail. */
final class Till extends ReplicatedEntity<Till.Pay, Till.Paid, Long> {
  /** Gets the name of the step that the type's code takes on a node. */
  static volatile Consumer<String> onStep = step -> {};

  static final EntityType<Pay, Paid, Long> PLAIN = type("till", true);
  static final EntityType<Pay, Paid, Long> LINEARIZABLE = type("safe", true).linearizable();

  /** A payment is two events, so that half of one would show. */
  record Pay(long halves) {}

  record Paid(long halves, boolean isOnNode) {
    @Override
    public long halves() {
      step(isOnNode, "event");
      return halves;
    }
  }

  private final boolean isOnNode;

  private Till(boolean isOnNode) {
    this.isOnNode = isOnNode;
    step(isOnNode, "factory");
  }

  static EntityType<Pay, Paid, Long> type(String name, boolean isOnNode) {
    return EntityType.of(name, Paid.class, id -> new Till(isOnNode)).withStates(Long.class);
  }

  private static void step(boolean isOnNode, String name) {
    if (isOnNode) {
      onStep.accept(name);
    }
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public Effect<Paid> onCommand(Long state, Pay command) {
    step(isOnNode, "command");
    Paid half = new Paid(Math.min(1, command.halves()), isOnNode);
    return command.halves() == 2 ? Effect.persist(List.of(half, half)) : Effect.persist(half);
  }

  @Override
  public Long onEvent(Long state, Paid event, EventContext context) {
    step(isOnNode, "apply");
    return state + event.halves;
  }

  /** Serves a till as JSON. */
  record Served(EntityType<Pay, Paid, Long> type, boolean isOnNode)
      implements HostedType<Pay, Paid, Long> {
    @Override
    public Pay command(String name, Fields fields) {
      return new Pay(2);
    }

    @Override
    public JsonNode state(Long state) {
      step(isOnNode, "render");
      return Json.object().put("halves", state);
    }

    @Override
    public Long parseState(JsonNode state) {
      return state.path("halves").asLong();
    }

    @Override
    public JsonNode event(Paid event) {
      return Json.object();
    }
  }
}
