package dev.converge.node.entity;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.BuiltInTypes;
import dev.converge.entity.internal.DefaultLevels;
import dev.converge.entity.internal.builtin.JsonStates;
import dev.converge.entity.internal.types.BatchRestrictions;
import dev.converge.entity.internal.value.BuiltInCode;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.CommandUser;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * {@code claim}: an id that at most one owner holds, such as an e-mail address or a seat. Every
 * command stores an event, and the order of the events decides. Commands are final writes, unless
 * they ask for the local level. A caller has won if the response names it as the owner.
 */
public final class ClaimType
    implements HostedType<ClaimType.Request, ClaimType.Request, ClaimType.State> {
  /** The type, for {@code Entities.get}. */
  public static final EntityType<Request, Request, State> TYPE =
      BuiltInTypes.of(
          EntityType.<Request, Request, State>of("claim", Request.class, id -> new Claim())
              .withStates(new States()));

  /** Starts an owner of the form {@code group:GROUP#DOCUMENT}, for which all members may act. */
  private static final String GROUP = "group:";

  private static final int MAX_CHARACTERS = 1_024;
  private static final State FREE = new State(null, null);

  /**
   * A command, and the event that records it.
   *
   * @param takes true to take the claim if it is free, false to release it if the owner holds it
   * @param owner 1 to 1,024 characters
   * @param value what the claim stands for, in at most 1,024 characters; null for nothing
   */
  public record Request(
      @JsonProperty("takes") boolean takes,
      @JsonProperty("owner") String owner,
      @JsonProperty("value") @Nullable String value) {
    public Request {
      Objects.requireNonNull(owner, "owner");
    }
  }

  /**
   * A claim.
   *
   * @param owner null while the claim is free
   * @param value the value with which the owner took it, if any
   */
  public record State(@Nullable String owner, @Nullable String value) {}

  /** Returns the command that takes a claim if it is free. */
  public static Request take(String owner) {
    return new Request(true, owner, null);
  }

  /** Returns the command that frees a claim if this owner holds it. */
  public static Request release(String owner) {
    return new Request(false, owner, null);
  }

  private static final class Claim extends ReplicatedEntity<Request, Request, State>
      implements BatchRestrictions<Request>, BuiltInCode {
    /** A batch is stored before the order of events decides who has won a claim. */
    @Override
    public void requireFitForBatch(Request request) {
      if (request.takes()) {
        throw new CommandRefusedException(
            "a claim cannot be taken in a batch, because the other commands would take effect"
                + " even if it loses; take it first, and then run the batch");
      }
    }

    @Override
    public State emptyState() {
      return FREE;
    }

    @Override
    public Effect<Request> onCommand(State state, Request request) {
      String value = request.value();
      if (request.owner().isEmpty()
          || request.owner().length() > MAX_CHARACTERS
          || (value != null && value.length() > MAX_CHARACTERS)) {
        return Effect.refuse(
            "a claim needs an owner, and its owner and value are limited to "
                + MAX_CHARACTERS
                + " characters each");
      }
      // The local state may be stale, so even a command that seems futile must be ordered.
      return Effect.persist(request);
    }

    // Rules cannot check this: they see no change where a command has no effect on the local state,
    // although it may have one in the final order.
    @Override
    public Effect<Request> onCommand(State state, Request request, CommandAuthor<State> author) {
      CommandUser user = author.user().orElse(null);
      return user != null && !user.groups().isEmpty() && !actsFor(user, request.owner())
          ? Effect.refuse(
              "not-owner",
              "a user can take and release claims only as their owner; set 'owner' to '"
                  + user.id()
                  + "', or to 'group:GROUP#DOCUMENT' with one of the user's groups")
          : onCommand(state, request);
    }

    private static boolean actsFor(CommandUser user, String owner) {
      int end = owner.lastIndexOf('#');
      return owner.equals(user.id())
          || (owner.startsWith(GROUP)
              && end > 0
              && user.groups().contains(owner.substring(GROUP.length(), end)));
    }

    @Override
    public State onEvent(State state, Request request, EventContext context) {
      if (request.takes()) {
        return state.owner() == null ? new State(request.owner(), request.value()) : state;
      }
      return request.owner().equals(state.owner()) ? FREE : state;
    }

    /**
     * No command is stale. The entity as a whole uses contexts, so that compaction keeps the events
     * that a recovered one may have missed.
     */
    @Override
    public boolean usesContext(Request request) {
      return false;
    }

    @Override
    public ConflictResolver<State, Request> conflicts() {
      return new Rules();
    }
  }

  /**
   * Discards a recovered command that had missed another of the same owner, who relies on the
   * outcome of that one: an old release would free a claim that was taken again.
   */
  private static final class Rules implements ConflictResolver<State, Request> {
    @Override
    public Set<String> conflictKeys(Request request) {
      return Set.of(request.owner());
    }

    @Override
    public boolean readsState() {
      return false;
    }

    @Override
    public Decision<Request> decide(Conflict<State, Request> conflict) {
      return conflict.event().isRecovered()
          ? Decision.discard(
              "recovered: concurrent with the same owner's command " + conflict.latestRival().dot())
          : Decision.apply();
    }
  }

  /** {@code {"owner":"ada","value":"b1"}}, without the fields that are null. */
  private static final class States extends JsonStates<State>
      implements DefaultLevels.FinalCommands {
    States() {
      super("claim");
    }

    @Override
    public JsonNode form(State state) {
      return json(Json.object(), state.owner(), state.value());
    }

    @Override
    public State state(JsonNode form) {
      return new State(form.path("owner").textValue(), form.path("value").textValue());
    }
  }

  private static ObjectNode json(ObjectNode node, @Nullable String owner, @Nullable String value) {
    if (owner != null) {
      node.put("owner", owner);
    }
    return value == null ? node : node.put("value", value);
  }

  @Override
  public EntityType<Request, Request, State> type() {
    return TYPE;
  }

  @Override
  public Request command(String name, Fields fields) {
    return switch (name) {
      case "take" ->
          new Request(
              true,
              fields.nonEmptyText("owner"),
              fields.offers("value", Schemas::text) ? fields.text("value") : null);
      case "release" -> release(fields.nonEmptyText("owner"));
      default -> throw HostedType.unknownCommand("claim", name, String.join(", ", commands()));
    };
  }

  @Override
  public List<String> commands() {
    return List.of("take", "release");
  }

  @Override
  public ObjectNode stateSchema() {
    return Schemas.object(Map.of("owner", Schemas.text(), "value", Schemas.text()))
        .without("required");
  }

  @Override
  public JsonNode state(State state) {
    return json(Json.object(), state.owner(), state.value());
  }

  @Override
  public JsonNode event(Request event) {
    ObjectNode node = Json.object().put("event", event.takes() ? "take" : "release");
    return json(node, event.owner(), event.value());
  }

  @Override
  public Request event(Fields fields) {
    return command(fields.oneOf("event", "take", "release"), fields);
  }
}
