package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.BuiltInTypes;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.pekko.EntityType;
import java.util.List;
import java.util.Map;

/**
 * The JSON forms of {@link TextType} and {@link ListType}. A state shows its runs beside its
 * content, so that a device can edit by ids while it is offline.
 *
 * @param <S> the CRDT
 * @param <C> the content of a run
 */
public abstract class SequenceType<S extends Crdt<S>, C>
    implements HostedType<SequenceCommand, SequenceDelta, S> {
  private final SequenceKind<S, C> kind;
  private final SequenceEntity<S, C> entity;
  private final EntityType<SequenceCommand, SequenceDelta, S> type;

  SequenceType(String name, SequenceKind<S, C> kind) {
    this.kind = kind;
    this.entity = new SequenceEntity<>(kind);
    this.type =
        BuiltInTypes.of(
            EntityType.<SequenceCommand, SequenceDelta, S>of(
                    name, SequenceDelta.class, id -> new SequenceEntity<>(kind))
                .withStates(new States<>(name, kind)));
  }

  /** {@code {"runs":{...},"deletions":{...}}}, as in an event. */
  private static final class States<S extends Crdt<S>> extends JsonStates<S> {
    private final SequenceKind<S, ?> kind;

    States(String name, SequenceKind<S, ?> kind) {
      super(name);
      this.kind = kind;
    }

    @Override
    public JsonNode form(S state) {
      return with(Json.object(), kind.delta(state));
    }

    @Override
    public S state(JsonNode form) {
      try {
        return kind.merge(
            kind.ofRuns(Json.object()),
            new SequenceDelta(part(form, "runs"), part(form, "deletions")));
      } catch (BadInputException e) {
        throw new IllegalArgumentException(e.getMessage(), e);
      }
    }
  }

  /**
   * Turns a {@code splice} into the {@code merge} that a device queues. O(size of the state).
   *
   * @param shown the state in which the positions count, as {@link #state} shows it
   * @throws IllegalArgumentException if the positions are beyond its end
   */
  public final JsonNode byIds(JsonNode shown, JsonNode splice) {
    SequenceCommand command = command("splice", Fields.of("the command", splice));
    return with(
        Json.object().put("command", "merge"),
        entity.delta(command, () -> kind.ofRuns(shown.path("runs"))));
  }

  private static JsonNode with(ObjectNode json, SequenceDelta delta) {
    json.set("runs", delta.runs());
    return json.set("deletions", delta.deletions());
  }

  @Override
  public final EntityType<SequenceCommand, SequenceDelta, S> type() {
    return type;
  }

  @Override
  public final SequenceCommand command(String name, Fields fields) {
    return switch (name) {
      case "splice" ->
          new SequenceCommand.Splice(
              SequenceKind.count(fields.notNegative("index")),
              fields.offers("delete", Schemas::integer)
                  ? SequenceKind.count(fields.notNegative("delete"))
                  : 0,
              kind.json(
                  fields.offers(kind.field, kind::schema)
                      ? kind.read(fields)
                      : kind.visible(entity.emptyState())),
              fields.offers("author", Schemas::text) ? author(fields.text("author")) : null);
      case "merge" -> new SequenceCommand.Merge(delta(fields));
      default -> throw HostedType.unknownCommand(type.name(), name, String.join(", ", commands()));
    };
  }

  private static String author(String name) {
    if (!ReplicaId.isValidName(name)) {
      throw new BadInputException(
          "an author name must be 1 to 64 characters of [A-Za-z0-9._-]", "author");
    }
    return name;
  }

  private SequenceDelta delta(Fields fields) {
    SequenceDelta delta = new SequenceDelta(object(fields, "runs"), object(fields, "deletions"));
    // A deleted run of any length takes a few bytes, and so would evade the limit of size.
    if (delta.runs().valueStream().anyMatch(run -> run.has("deleted"))) {
      throw new BadInputException(
          "a new run must have '" + kind.field + "' instead of 'deleted'", "runs");
    }
    try {
      kind.merge(entity.emptyState(), delta);
    } catch (IllegalArgumentException e) {
      throw new BadInputException(String.valueOf(e.getMessage()));
    }
    return delta;
  }

  private static JsonNode object(Fields fields, String name) {
    return fields.offers(name, () -> Schemas.map(Schemas.any()))
        ? Json.object().setAll(fields.object(name))
        : Json.object();
  }

  @Override
  public final List<String> commands() {
    return List.of("splice", "merge");
  }

  @Override
  public final ObjectNode stateSchema() {
    return Schemas.object(Map.of(kind.field, kind.schema(), "runs", Schemas.map(Schemas.any())));
  }

  @Override
  public final JsonNode state(S state) {
    ObjectNode json = Json.object().set(kind.field, kind.json(kind.visible(state)));
    return json.set("runs", kind.delta(state).runs());
  }

  @Override
  public final JsonNode event(SequenceDelta event) {
    return with(Json.object().put("event", "spliced"), event);
  }

  @Override
  public final SequenceDelta event(Fields fields) {
    fields.oneOf("event", "spliced");
    return delta(fields);
  }
}
