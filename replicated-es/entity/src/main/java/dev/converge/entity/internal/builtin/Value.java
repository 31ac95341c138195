package dev.converge.entity.internal.builtin;

import static dev.converge.crdt.internal.Backports.listOf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Rival;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.value.BuiltInCode;
import dev.converge.node.json.Json;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.ReplicatedEntity;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A CRDT value as an entity. The dot of an event is the tag of its operation, and the event's
 * context says which tags it overrides. So an add wins over a removal that had not seen it, and no
 * device is named in any state.
 */
public final class Value extends ReplicatedEntity<ValueOperation, ValueOperation, Value.State>
    implements BuiltInCode {
  private static final Comparator<JsonNode> NUMBERS_FIRST =
      Comparator.comparing(JsonNode::isTextual)
          .thenComparing(JsonNode::decimalValue)
          .thenComparing(key -> key.asText());

  /**
   * An operation that none has overridden.
   *
   * @param dot its event
   * @param value its value; of a counter the sum
   * @param removes true for a removal that wins over concurrent adds
   */
  public record Tag(Dot dot, JsonNode value, boolean removes) {}

  /**
   * A value.
   *
   * @param type the CRDT, which the first operation chooses; empty before that
   * @param tags by element or field, in the order of the fold; other types have the one key null
   */
  public record State(String type, PersistentMap<JsonNode, List<Tag>> tags) {
    /** Returns the value as {@code /v1/data} shows one of this type. */
    public JsonNode value() {
      JsonNode only = NullNode.instance;
      return switch (type) {
        case "gset", "orset", "rwset" ->
            Json.array().addAll(listOf(keys().stream().filter(this::has)));
        case "ewflag", "dwflag" -> BooleanNode.valueOf(has(only));
        case "mvregister" ->
            Json.array().addAll(listOf(at(only).stream().map(Tag::value).distinct()));
        case "lwwmap" -> {
          ObjectNode map = Json.object();
          keys().forEach(key -> map.set(key.asText(), at(key).get(0).value()));
          yield map;
        }
        default -> has(only) ? at(only).get(0).value() : NullNode.instance;
      };
    }

    List<JsonNode> keys() {
      List<JsonNode> keys = new ArrayList<>();
      tags.forEach((key, ignored) -> keys.add(key));
      keys.sort(NUMBERS_FIRST);
      return keys;
    }

    List<Tag> at(JsonNode key) {
      List<Tag> found = tags.get(key);
      return found == null ? List.of() : found;
    }

    private boolean has(JsonNode key) {
      return !at(key).isEmpty() && at(key).stream().noneMatch(Tag::removes);
    }

    private boolean takes(ValueOperation operation) {
      return type.isEmpty() || type.equals(operation.type());
    }
  }

  @Override
  public State emptyState() {
    return new State("", PersistentMap.empty());
  }

  @Override
  public Effect<ValueOperation> onCommand(State state, ValueOperation operation) {
    if (!state.takes(operation)) {
      return Effect.refuse("wrong-type", mismatch(state, operation));
    }
    long characters = characters(operation.key(), operation.value());
    for (Map.Entry<JsonNode, List<Tag>> entry : state.tags()) {
      if (!entry.getKey().equals(operation.key()) && state.has(entry.getKey())) {
        characters += characters(entry.getKey(), entry.getValue().get(0).value());
      }
    }
    return characters > Document.MAX_CHARACTERS && !operation.removes()
        ? Effect.refuse("a value is limited to " + Document.MAX_CHARACTERS + " characters")
        : Effect.persist(operation);
  }

  @Override
  public Effect<ValueOperation> onCommand(
      State state, ValueOperation operation, CommandAuthor<State> author) {
    return !author.hasLoaded()
            && state.takes(operation)
            && isOutweighed(state, operation)
            && author.state().at(operation.key()).isEmpty()
        ? NotLoaded.refusal("the value already exists", "value", "change it")
        : onCommand(state, operation);
  }

  /** Returns whether an operation has no effect unless its author has seen the opposite one. */
  private static boolean isOutweighed(State state, ValueOperation operation) {
    return switch (operation.type()) {
      case "orset", "ewflag" -> operation.removes() && state.has(operation.key());
      case "rwset", "dwflag" ->
          !operation.removes() && state.at(operation.key()).stream().anyMatch(Tag::removes);
      default -> false;
    };
  }

  @Override
  public boolean usesContext(ValueOperation operation) {
    return !operation.type().equals("pncounter") && !operation.type().equals("gset");
  }

  private static long characters(JsonNode key, JsonNode value) {
    return (long) key.asText().length() + (value.isNull() ? 0 : value.toString().length());
  }

  @Override
  public State onEvent(State state, ValueOperation operation, EventContext context) {
    if (!state.takes(operation)) {
      return state;
    }
    String type = operation.type();
    boolean removalWins = type.equals("rwset") || type.equals("dwflag");
    List<Tag> tags = new ArrayList<>();
    if (removalWins || type.equals("orset") || type.equals("ewflag") || type.equals("mvregister")) {
      tags.addAll(state.at(operation.key()));
      tags.removeIf(tag -> context.dependencies().contains(tag.dot()));
    }
    JsonNode value = operation.value();
    if (type.equals("pncounter")) {
      BigInteger by = value.bigIntegerValue();
      value =
          BigIntegerNode.valueOf(
              state
                  .value()
                  .bigIntegerValue()
                  .add(operation.op().equals("increment") ? by : by.negate()));
    }
    if (removalWins || !operation.removes()) {
      tags.add(new Tag(context.dot(), value, operation.removes()));
    }
    return new State(
        type,
        tags.isEmpty()
            ? state.tags().remove(operation.key())
            : state.tags().put(operation.key(), List.copyOf(tags)));
  }

  /**
   * Discards operations of another type than a concurrent first one chose, and recovered
   * assignments that a newer one has replaced.
   */
  @Override
  public ConflictResolver<State, ValueOperation> conflicts() {
    return new ConflictResolver<>() {
      @Override
      public Set<String> conflictKeys(ValueOperation event) {
        return Set.of("type");
      }

      @Override
      public Decision<ValueOperation> decide(Conflict<State, ValueOperation> conflict) {
        ValueOperation operation = conflict.event().payload();
        if (operation.type().equals("lwwregister") || operation.type().equals("lwwmap")) {
          Optional<Rival<ValueOperation>> newer =
              conflict
                  .among()
                  .newerThan(conflict.event(), other -> other.key().equals(operation.key()));
          if (newer.isPresent()) {
            return Decision.discard(RecoveredChange.superseded(newer.get()));
          }
        }
        return conflict.state().takes(operation)
            ? Decision.apply("merged as " + operation.type())
            : Decision.discard("first-type-wins: " + mismatch(conflict.state(), operation));
      }
    };
  }

  private static String mismatch(State state, ValueOperation operation) {
    return "this value has the type " + state.type() + ", not " + operation.type();
  }
}
