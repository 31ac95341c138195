package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.entity.internal.BuiltInTypes;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.pekko.EntityType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * {@code value}: counters, sets, registers, flags and maps that devices write; see {@link Value}.
 */
public final class ValueType implements HostedType<ValueOperation, ValueOperation, Value.State> {
  private static final EntityType<ValueOperation, ValueOperation, Value.State> TYPE =
      BuiltInTypes.of(
          EntityType.<ValueOperation, ValueOperation, Value.State>of(
                  "value", ValueOperation.class, id -> new Value())
              .withStates(new States()));

  /** {@code {"type":T,"tags":[[KEY,DOT,VALUE,REMOVES],...]}}. */
  private static final class States extends JsonStates<Value.State> {
    States() {
      super("value");
    }

    @Override
    public JsonNode form(Value.State state) {
      ArrayNode rows = Json.array();
      for (JsonNode key : state.keys()) {
        for (Value.Tag tag : state.at(key)) {
          rows.addArray().add(key).add(tag.dot().toString()).add(tag.value()).add(tag.removes());
        }
      }
      return Json.object().put("type", state.type()).set("tags", rows);
    }

    @Override
    public Value.State state(JsonNode form) {
      Value.State state = new Value.State(text(part(form, "type")), PersistentMap.empty());
      for (JsonNode row : JsonValues.canonical(part(form, "tags"))) {
        List<Value.Tag> tags = new ArrayList<>(state.at(row.path(0)));
        tags.add(
            new Value.Tag(Dot.parse(text(row.path(1))), row.path(2), row.path(3).booleanValue()));
        state = new Value.State(state.type(), state.tags().put(row.path(0), List.copyOf(tags)));
      }
      return state;
    }
  }

  @Override
  public EntityType<ValueOperation, ValueOperation, Value.State> type() {
    return TYPE;
  }

  @Override
  public ValueOperation command(String name, Fields fields) {
    if (!name.equals("do")) {
      throw HostedType.unknownCommand("value", name, "do");
    }
    return ValueOperation.read(fields);
  }

  @Override
  public List<String> commands() {
    return List.of("do");
  }

  @Override
  public ObjectNode stateSchema() {
    return Schemas.object(Map.of("type", Schemas.text(), "value", Schemas.any()));
  }

  @Override
  public JsonNode state(Value.State state) {
    return Json.object().put("type", state.type()).set("value", state.value());
  }

  @Override
  public JsonNode event(ValueOperation event) {
    return event.json();
  }

  @Override
  public ValueOperation event(Fields fields) {
    fields.oneOf("event", "operated");
    return ValueOperation.read(fields);
  }
}
