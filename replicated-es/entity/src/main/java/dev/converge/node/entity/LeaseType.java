package dev.converge.node.entity;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.BuiltInTypes;
import dev.converge.entity.internal.builtin.JsonStates;
import dev.converge.entity.internal.types.AuthorOnNode;
import dev.converge.entity.internal.types.ReplaceableStates;
import dev.converge.entity.internal.value.BuiltInCode;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * {@code lease}: a lock that expires unless its holder renews it, after Gray and Cheriton (1989),
 * with a fencing token like the sequencers of Chubby (Burrows, 2006). The type is linearizable, so
 * each acquisition has a greater token than the one before, whatever the clocks show. Clocks decide
 * only when a lease may be taken from its holder: it lasts from the latest time that a majority of
 * them allows, and has expired only by the earliest.
 */
public final class LeaseType
    implements HostedType<LeaseType.Command, LeaseType.State, LeaseType.State> {
  private static final int MAX_CHARACTERS = 1_024;
  private static final long MIN_MILLIS = 1_000;
  private static final long MAX_MILLIS = 24 * 60 * 60 * 1_000L;

  /** The type, for {@code Entities.get}. */
  public static final EntityType<Command, State, State> TYPE =
      BuiltInTypes.of(
          EntityType.<Command, State, State>of("lease", State.class, id -> new Lease())
              .withStates(new States())
              .linearizable());

  /** The code of the refusal to acquire a lease that has not expired. */
  public static final String HELD = "held";

  /** The code of the refusal of a token that no longer holds the lease. */
  public static final String LOST = "lost";

  /** A command. It can be refused with the code {@link #HELD} or {@link #LOST}. */
  public sealed interface Command {}

  /**
   * Takes a lease that is free or has expired. It is refused to the present owner too, because two
   * processes may use one name.
   *
   * @param owner 1 to 1,024 characters
   * @param durationMillis from a second to a day
   */
  public record Acquire(
      @JsonProperty("owner") String owner, @JsonProperty("durationMillis") long durationMillis)
      implements Command {
    public Acquire {
      Objects.requireNonNull(owner, "owner");
    }
  }

  /** Extends a lease by its duration, also after its expiry, unless it has a new holder. */
  public record Renew(@JsonProperty("token") long token) implements Command {}

  /** Frees a lease, unless it has a new holder. */
  public record Release(@JsonProperty("token") long token) implements Command {}

  /**
   * Lets a lease expire sooner, unless it has a new holder. It is for a holder that will not be
   * able to release the lease once its job has stopped.
   *
   * @param remainingMillis the longest time until the expiry
   */
  public record Shorten(
      @JsonProperty("token") long token, @JsonProperty("remainingMillis") long remainingMillis)
      implements Command {}

  /**
   * A lease, and the event that leads to it.
   *
   * @param owner the latest holder, also after the expiry; null once it has released the lease
   * @param token the fencing token of the latest acquisition; 0 if there was none
   * @param expiresAt in milliseconds since 1970; 0 without an owner
   */
  public record State(
      @JsonProperty("owner") @Nullable String owner,
      @JsonProperty("token") long token,
      @JsonProperty("durationMillis") long durationMillis,
      @JsonProperty("expiresAt") long expiresAt) {
    /** Returns whether the lease is held at a time, in milliseconds since 1970. */
    public boolean isHeldAt(long millis) {
      return owner != null && millis < expiresAt;
    }
  }

  private static final class Lease extends ReplicatedEntity<Command, State, State>
      implements BuiltInCode {
    @Override
    public State emptyState() {
      return free(0);
    }

    @Override
    public Effect<State> onCommand(State state, Command command) {
      return Effect.refuse(
          "a lease needs the clock of a node; send the command to one, or use ClusterTestKit");
    }

    @Override
    public Effect<State> onCommand(State state, Command command, CommandAuthor<State> author) {
      return author instanceof AuthorOnNode node
          ? decide(state, command, node)
          : onCommand(state, command);
    }

    private static Effect<State> decide(State state, Command command, AuthorOnNode node) {
      if (command instanceof Acquire acquire) {
        return acquire(state, acquire, node.now());
      }
      long token =
          command instanceof Renew renew
              ? renew.token()
              : command instanceof Shorten shorten ? shorten.token() : ((Release) command).token();
      if (token != state.token() || (state.owner() == null && command instanceof Renew)) {
        return Effect.refuse(
            LOST, "lost: the lease is no longer held with token " + token + "; acquire it again");
      } else if (command instanceof Release) {
        return state.owner() == null ? Effect.none() : Effect.persist(free(token));
      } else if (command instanceof Shorten shorten) {
        return shorten(state, Math.max(0, shorten.remainingMillis()), node.now().latest());
      }
      long expiresAt = Math.max(state.expiresAt(), node.now().latest() + state.durationMillis());
      return Effect.persist(new State(state.owner(), token, state.durationMillis(), expiresAt));
    }

    private static Effect<State> shorten(State state, long millis, long now) {
      return state.expiresAt() - now <= millis
          ? Effect.none()
          : Effect.persist(
              new State(state.owner(), state.token(), state.durationMillis(), now + millis));
    }

    private static Effect<State> acquire(State state, Acquire acquire, AuthorOnNode.Now now) {
      long millis = acquire.durationMillis();
      if (acquire.owner().isEmpty() || acquire.owner().length() > MAX_CHARACTERS) {
        return Effect.refuse("a lease needs an owner of 1 to " + MAX_CHARACTERS + " characters");
      } else if (millis < MIN_MILLIS || millis > MAX_MILLIS) {
        return Effect.refuse(
            "the duration of a lease must be from " + MIN_MILLIS + " to " + MAX_MILLIS + " ms");
      } else if (state.isHeldAt(now.earliest())) {
        return Effect.refuse(
            HELD,
            "held: the lease expires in "
                + (state.expiresAt() - now.earliest())
                + " ms unless its holder renews it; retry later");
      }
      // With the time, tokens also keep growing after the restore of an older backup.
      long token = Math.max(state.token() + 1, now.latest());
      return Effect.persist(new State(acquire.owner(), token, millis, now.latest() + millis));
    }

    @Override
    public State onEvent(State state, State next, EventContext context) {
      return next;
    }
  }

  private static State free(long token) {
    return new State(null, token, 0, 0);
  }

  private static ObjectNode json(ObjectNode node, State state) {
    node.put("token", BigInteger.valueOf(state.token()));
    return state.owner() == null
        ? node
        : node.put("owner", state.owner())
            .put("durationMillis", BigInteger.valueOf(state.durationMillis()))
            .put("expiresAt", BigInteger.valueOf(state.expiresAt()));
  }

  private static final class States extends JsonStates<State> implements ReplaceableStates {
    States() {
      super("lease");
    }

    @Override
    public JsonNode form(State state) {
      return json(Json.object(), state);
    }

    @Override
    public State state(JsonNode form) {
      return new State(
          form.path("owner").textValue(),
          part(form, "token").longValue(),
          form.path("durationMillis").longValue(),
          form.path("expiresAt").longValue());
    }
  }

  @Override
  public EntityType<Command, State, State> type() {
    return TYPE;
  }

  @Override
  public Command command(String name, Fields fields) {
    return switch (name) {
      case "acquire" -> new Acquire(fields.nonEmptyText("owner"), number(fields, "durationMillis"));
      case "renew" -> new Renew(number(fields, "token"));
      case "release" -> new Release(number(fields, "token"));
      case "shorten" -> new Shorten(number(fields, "token"), number(fields, "remainingMillis"));
      default -> throw HostedType.unknownCommand("lease", name, String.join(", ", commands()));
    };
  }

  private static long number(Fields fields, String field) {
    BigInteger value = fields.positive(field);
    if (value.bitLength() >= Long.SIZE) {
      throw new BadInputException("'" + field + "' must be at most " + Long.MAX_VALUE, field);
    }
    return value.longValue();
  }

  @Override
  public List<String> commands() {
    return List.of("acquire", "renew", "release", "shorten");
  }

  @Override
  public ObjectNode stateSchema() {
    ObjectNode schema =
        Schemas.object(
            Map.of(
                "owner", Schemas.text(),
                "held", Schemas.flag(),
                "token", Schemas.integer(),
                "durationMillis", Schemas.integer(),
                "expiresAt", Schemas.integer()));
    schema.putArray("required").add("token");
    return schema;
  }

  @Override
  public JsonNode state(State state) {
    return json(Json.object(), state);
  }

  @Override
  public JsonNode event(State event) {
    return json(Json.object().put("event", event.owner() == null ? "released" : "granted"), event);
  }
}
