package dev.converge.edge.client.internal.view;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.crdt.sequence.Text;
import dev.converge.edge.protocol.internal.Decision;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.internal.fold.CopyingModel;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.engine.internal.replica.EntityReplica;
import dev.converge.engine.internal.sync.SyncLimits;
import dev.converge.entity.internal.StoredEvents;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.entity.internal.builtin.SequenceType;
import dev.converge.entity.internal.builtin.TextType;
import dev.converge.entity.internal.escrow.HolderCommand;
import dev.converge.entity.internal.types.WireException;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowCommand;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EventCodec;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.StateCodec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the local view of an entity by applying the device's pending writes to its confirmed
 * state, with the same code and fold as a node. The resulting events never leave the device.
 * Thread-safe.
 *
 * @param <C> commands
 * @param <E> events
 * @param <S> states
 */
public final class EngineView<C, E, S> {
  /** No node has this incarnation, whatever its name. */
  private static final ReplicaId SELF = new ReplicaId("device", (1L << 40) + 1);

  /** The most events that a stack keeps; its memory does not grow with the queue. */
  private static final int MOST_EVENTS = 256;

  private final HostedType<C, E, S> type;
  private final Supplier<String> device;

  /** Creates a view for entities of this type. */
  public EngineView(HostedType<C, E, S> type) {
    this(type, () -> "");
  }

  /** Creates a view for the device of a name, which an escrow needs. */
  public EngineView(HostedType<C, E, S> type, Supplier<String> device) {
    this.type = type;
    this.device = device;
  }

  /**
   * An entity as its user sees it.
   *
   * @param value the state in the JSON format of the HTTP API
   * @param refusals for each command, the reason why it is refused now, or null
   */
  public record Look(JsonNode value, List<@Nullable String> refusals) {}

  /** Returns the version of the type that this code writes. */
  public int schema() {
    return type.type().factory().apply("x").schemaVersion();
  }

  /** Returns the type that the device was given. */
  public HostedType<C, E, S> type() {
    return type;
  }

  /** Returns whether this is a document type. */
  public boolean isDocument() {
    return type instanceof DocumentType;
  }

  /** Returns whether this is the built-in type {@code escrow}. */
  public boolean isEscrow() {
    return Escrow.is(type.type());
  }

  /** Returns whether this is a text or a list, whose events have the same effect in any order. */
  public boolean isSequence() {
    return type instanceof SequenceType;
  }

  /**
   * Applies commands on top of a state. Each costs about 40 µs.
   *
   * @param confirmed what a gateway has sent, or null
   * @param commands the commands in order, in the format of the HTTP API
   * @throws dev.converge.node.json.BadInputException if one is not a command of this type
   */
  public Look look(String id, @Nullable EntityState confirmed, List<JsonNode> commands) {
    Stack stack = stack(id, confirmed);
    List<@Nullable String> refusals = new ArrayList<>();
    for (JsonNode command : commands) {
      Effect.Refuse<?> refusal = stack.add(command);
      refusals.add(refusal == null ? null : refusal.reason());
    }
    return new Look(stack.value(), refusals);
  }

  /**
   * Returns a state to put commands on, one by one.
   *
   * @throws WireException if the confirmed state is {@linkplain #unreadable unreadable}
   */
  public Stack stack(String id, @Nullable EntityState confirmed) {
    return UserCode.call(code("creating an entity"), () -> new Stack(id, confirmed));
  }

  /** A state with commands on top. Not thread-safe. */
  public final class Stack {
    private final ReplicatedEntity<C, E, S> entity;
    private final boolean isOutdated;

    /** The events on top of {@link #start}, to rebuild the fold after a failure. */
    private final List<ReplicatedEvent<E>> events = new ArrayList<>();

    private FoldCheckpoint<S, E> start;
    private EntityReplica<S, E> replica;
    private boolean awaitsFields;

    private Stack(String id, @Nullable EntityState confirmed) {
      this.entity = type.type().factory().apply(id);
      if (confirmed == null || confirmed.state() == null) {
        this.start = FoldCheckpoint.empty(entity.model());
        this.isOutdated = false;
      } else {
        Decoded<S> decoded = decode(confirmed, entity::emptyState);
        HybridTimestamp time = new HybridTimestamp(confirmed.time(), HybridTimestamp.MAX_COUNTER);
        this.start = checkpoint(decoded.state(), time, decoded.vector());
        this.isOutdated = decoded.isOutdated();
      }
      this.replica = replica(entity.model(), start);
    }

    private Stack(Stack other) {
      this.entity = other.entity;
      this.isOutdated = other.isOutdated;
      this.awaitsFields = other.awaitsFields;
      this.start = other.start;
      this.replica = other.replica;
      this.events.addAll(other.events);
      restart(!replica.fold().isOpaque());
    }

    /** Replaces the fold. An opaque state cannot be a start, so all its events are retained. */
    private void restart(boolean fromPresentState) {
      if (fromPresentState) {
        start = checkpoint(replica.state(), replica.latestTime(), replica.vector());
        events.clear();
      }
      replica = replica(entity.model(), start);
      replica.load(events);
    }

    /** Returns a stack with the same state, on which commands can be tried. */
    public Stack fork() {
      return new Stack(this);
    }

    /** Returns whether an older version of the type wrote the confirmed state. */
    public boolean isOutdated() {
      return isOutdated;
    }

    /** Returns whether the state lacks the fields that a pending {@code restore} brings back. */
    public boolean awaitsFields() {
      return awaitsFields;
    }

    /** Returns whether the entity is a document that is absent or deleted. */
    public boolean lacksDocument() {
      return isDocument()
          && replica.state() instanceof Document.State document
          && document.status() != Document.Status.LIVE;
    }

    /** Returns the state in the JSON format of the HTTP API. */
    public JsonNode value() {
      S state = replica.state();
      if (type instanceof TextType && state instanceof Text text) {
        // An editor reads the string alone, which must not cost the rendering of all runs.
        return LazyFields.of(() -> type.state(state), "text", () -> Json.text(text.toString()));
      }
      if (isSequence()) {
        // Each keystroke returns a view, and must not cost the length of the text.
        return LazyFields.of(() -> type.state(state));
      }
      return UserCode.call(code("rendering a state"), () -> type.state(state));
    }

    /**
     * Returns the events that a command would lead to, in the JSON format of the HTTP API.
     *
     * @throws CommandRefusedException if the type refuses it
     */
    public List<JsonNode> preview(JsonNode json) {
      S state = CopyingModel.copy(entity.model(), replica.state());
      Effect<E> effect = entity.onCommand(state, command(json, true), () -> state);
      if (effect instanceof Effect.Refuse<E> refuse) {
        throw new CommandRefusedException(refuse.code(), refuse.reason());
      }
      List<JsonNode> shown = new ArrayList<>();
      if (effect instanceof Effect.Persist<E> persist) {
        persist.events().forEach(event -> shown.add(type.event(event)));
      }
      return shown;
    }

    /**
     * Puts a command on top. If that throws, the state is unchanged.
     *
     * @return why it is refused, or null
     * @throws dev.converge.node.json.BadInputException if it is not a command of this type
     * @throws dev.converge.engine.fold.UserCodeException if its events cannot be folded, or the
     *     type's code threw an error
     */
    public Effect.@Nullable Refuse<?> add(JsonNode json) {
      return add(json, true);
    }

    /** Works like {@link #add}, for a command that is in the queue already. */
    public Effect.@Nullable Refuse<?> replay(JsonNode json) {
      return add(json, false);
    }

    private Effect.@Nullable Refuse<?> add(JsonNode json, boolean isNew) {
      if (Decision.is(json)) {
        return null; // its effect depends on concurrent writes
      }
      Effect<E> effect = UserCode.call(code("a command"), () -> decide(command(json, isNew)));
      if (effect instanceof Effect.Persist<E> persist) {
        try {
          events.addAll(fold(persist.events()));
        } catch (Throwable e) {
          UserCode.rethrowIfFatal(e);
          restart(false);
          Throwable cause = e instanceof FoldException ? e.getCause() : null;
          throw UserCode.failure(code("folding an event"), cause == null ? e : cause);
        }
        if (events.size() >= MOST_EVENTS && !replica.fold().isOpaque()) {
          restart(true);
        }
      }
      if (effect instanceof Effect.Refuse<E> refuse) {
        return refuse;
      }
      String name = json.path("command").asText();
      awaitsFields =
          (awaitsFields && !name.equals("replace")) || (name.equals("restore") && lacksDocument());
      return null;
    }

    private Effect<E> decide(C command) {
      S state = CopyingModel.copy(entity.model(), replica.state());
      if (command instanceof Document.Command.Restore
          && state instanceof Document.State document
          && document.fields().isEmpty()) {
        return Effect.none(); // under access rules, only nodes have the last fields
      }
      try {
        return entity.onCommand(state, command, () -> state);
      } catch (IllegalArgumentException e) {
        return Effect.refuse(String.valueOf(e.getMessage()));
      } catch (CommandRefusedException e) {
        return Effect.refuse(e.code(), String.valueOf(e.getMessage()));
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
                StoredEvents.readBack(type.type(), event, bytes, loss -> {}),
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

  @SuppressWarnings("unchecked") // the commands of an escrow are of that interface
  private C command(JsonNode json, boolean isNew) {
    C command = type.parseCommand(Fields.of("the command", json));
    return command instanceof EscrowCommand it
        ? (C) new HolderCommand.OnDevice(Escrow.device(device.get()), isNew, it)
        : command;
  }

  /** Returns why this code cannot decode a state, or null if it can. */
  public @Nullable String unreadable(EntityState state) {
    try {
      if (state.state() != null) {
        decode(state, () -> type.type().factory().apply(state.id()).emptyState());
      }
      return null;
    } catch (WireException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private record Decoded<S>(S state, VersionVector vector, boolean isOutdated) {}

  /** Decodes a state that this, an older or a newer version of the type has written. */
  private Decoded<S> decode(EntityState confirmed, Supplier<S> empty) {
    StateCodec<S> codec = type.type().states();
    JsonNode state = confirmed.state();
    int form = confirmed.form();
    if (codec == null || state == null || form == 0 || confirmed.version() == null) {
      throw new WireException(
          "the state of "
              + confirmed.type()
              + "/"
              + confirmed.id()
              + " is not in the format of its state codec",
          null);
    }
    byte[] bytes;
    VersionVector vector;
    try {
      bytes = Base64.getDecoder().decode(state.asText());
      vector = SessionToken.parse(confirmed.version()).positions();
    } catch (IllegalArgumentException e) {
      throw new WireException("the state is corrupt: " + e.getMessage(), e);
    }
    try {
      return new Decoded<>(StoredStates.current(codec).decode(bytes, form), vector, false);
    } catch (WireException otherVersion) {
      try {
        S converted = StoredStates.converting(codec, empty).decode(bytes, form);
        return new Decoded<>(converted, vector, true);
      } catch (WireException notOlder) {
        S known = StoredStates.ignoringUnknown(codec).decode(bytes, form);
        return new Decoded<>(known, vector, form < codec.version());
      }
    }
  }

  private static <S, E> FoldCheckpoint<S, E> checkpoint(
      S state, HybridTimestamp time, VersionVector vector) {
    return new FoldCheckpoint<>(
        state, 0, time, null, vector, vector, List.of(), List.of(), List.of());
  }

  private EntityReplica<S, E> replica(EntityModel<S, E> model, FoldCheckpoint<S, E> start) {
    return new EntityReplica<>(
        SELF, model, 1, SyncLimits.events(1), new FoldOptions(type.type().name(), false), start);
  }
}
