package dev.converge.edge.client.view;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Decision;
import dev.converge.edge.protocol.EntityState;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.FoldCheckpoint;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.FoldOptions;
import dev.converge.engine.fold.UserCode;
import dev.converge.engine.replica.EntityReplica;
import dev.converge.engine.sync.SyncLimits;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EventCodec;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.StateCodec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shows entities of a type as a node would if it had the device's writes: by the same code, over
 * the same fold. The events that come of it never leave the device. Thread-safe.
 *
 * @param <C> commands
 * @param <E> events
 * @param <S> states
 */
public final class EngineView<C, E, S> {
  /** No node has this incarnation, whatever its name. */
  private static final ReplicaId SELF = new ReplicaId("device", (1L << 40) + 1);

  private final HostedType<C, E, S> type;

  /** Creates a view for entities of this type. */
  public EngineView(HostedType<C, E, S> type) {
    this.type = type;
  }

  /**
   * An entity as its user sees it.
   *
   * @param value as HTTP shows it
   * @param refusals for each command why it leads to nothing now, or null
   */
  public record Look(JsonNode value, List<@Nullable String> refusals) {}

  /** Returns the version of the type that this code writes. */
  public int schema() {
    return type.type().factory().apply("x").schemaVersion();
  }

  /**
   * Puts commands on top of a state. Costs some 40 µs each.
   *
   * @param confirmed what a gateway has sent, or null
   * @param commands as HTTP takes them, in their order
   * @throws dev.converge.node.json.BadInputException if one is no command of this type
   */
  public Look look(String id, @Nullable EntityState confirmed, List<JsonNode> commands) {
    Stack stack = stack(id, confirmed);
    List<@Nullable String> refusals = new ArrayList<>();
    commands.forEach(command -> refusals.add(stack.add(command)));
    return new Look(stack.value(), refusals);
  }

  /** Returns a state to put commands on, one by one. */
  public Stack stack(String id, @Nullable EntityState confirmed) {
    return UserCode.call(code("creating an entity"), () -> new Stack(id, confirmed));
  }

  /** A state with commands on top. Not thread-safe. */
  public final class Stack {
    private final ReplicatedEntity<C, E, S> entity;
    private final @Nullable EntityState confirmed;

    /** The events on top of the confirmed state, to rebuild the fold after a failure. */
    private final List<ReplicatedEvent<E>> events = new ArrayList<>();

    private EntityReplica<S, E> replica;

    private Stack(String id, @Nullable EntityState confirmed) {
      this.entity = type.type().factory().apply(id);
      this.confirmed = confirmed;
      this.replica = replica(entity.model(), confirmed);
    }

    /** Returns the state as HTTP shows it. */
    public JsonNode value() {
      return UserCode.call(code("rendering a state"), () -> type.state(replica.state()));
    }

    /**
     * Puts a command on top. If that throws, the state is unchanged.
     *
     * @return why it leads to nothing, or null
     * @throws dev.converge.node.json.BadInputException if it is no command of this type
     * @throws dev.converge.engine.fold.UserCodeException if its events cannot be folded, or the
     *     type's code threw an error
     */
    public @Nullable String add(JsonNode json) {
      if (Decision.is(json)) {
        return null; // what comes of it depends on what others wrote
      }
      Effect<E> effect = UserCode.call(code("a command"), () -> decide(command(json)));
      if (effect instanceof Effect.Persist<E> persist) {
        try {
          events.addAll(fold(persist.events()));
        } catch (Throwable e) {
          UserCode.rethrowIfFatal(e);
          replica = replica(entity.model(), confirmed);
          replica.load(events);
          Throwable cause = e instanceof FoldException ? e.getCause() : null;
          throw UserCode.failure(code("folding an event"), cause == null ? e : cause);
        }
      }
      return effect instanceof Effect.Refuse<E> refuse ? refuse.reason() : null;
    }

    private Effect<E> decide(C command) {
      S state = replica.state();
      try {
        return entity.onCommand(state, command, () -> state);
      } catch (IllegalArgumentException e) {
        return Effect.refuse(String.valueOf(e.getMessage()));
      }
    }

    /** Folds events as a node will: decoded from their bytes. */
    private List<ReplicatedEvent<E>> fold(List<E> decided) {
      EventCodec<E> codec = type.type().events();
      EventFields fields = EventFields.NONE.withRevision(type.type().revision());
      List<ReplicatedEvent<E>> folded = new ArrayList<>(decided.size());
      for (E event : decided) {
        byte[] bytes = codec.encode(event);
        HybridTimestamp time = replica.latestTime().next();
        ReplicatedEvent<E> made =
            replica.mint(
                codec.decode(bytes),
                bytes,
                time,
                entity.schemaVersion(),
                null,
                fields,
                replica.context());
        replica.applied(List.of(made));
        folded.add(made);
      }
      var unused = replica.state(); // throws if the fold failed
      return folded;
    }
  }

  private String code(String step) {
    return step + " of type '" + type.type().name() + "'";
  }

  private C command(JsonNode json) {
    Fields fields = Fields.of("the command", json);
    C command = type.command(fields.text("command"), fields);
    fields.end();
    return command;
  }

  private EntityReplica<S, E> replica(EntityModel<S, E> model, @Nullable EntityState confirmed) {
    StateCodec<S> codec = type.type().states();
    FoldCheckpoint<S, E> start = FoldCheckpoint.empty(model);
    if (confirmed != null && confirmed.state() != null) {
      if (codec == null || confirmed.form() == 0 || confirmed.version() == null) {
        throw new IllegalStateException(
            "the state of " + confirmed.type() + "/" + confirmed.id() + " came without its codec");
      }
      byte[] bytes = Base64.getDecoder().decode(confirmed.state().asText());
      VersionVector vector = SessionToken.parse(confirmed.version()).positions();
      start =
          new FoldCheckpoint<>(
              codec.decode(bytes, confirmed.form()),
              0,
              new HybridTimestamp(confirmed.time(), HybridTimestamp.MAX_COUNTER),
              null,
              vector,
              vector,
              List.of(),
              List.of(),
              List.of());
    }
    return new EntityReplica<>(
        SELF, model, 1, SyncLimits.events(1), new FoldOptions(type.type().name(), false), start);
  }
}
