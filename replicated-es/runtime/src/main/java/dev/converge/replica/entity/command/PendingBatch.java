package dev.converge.replica.entity.command;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.BuiltInTypes;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.wire.EventRecordCodec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a batch that wait for the outcome of its linearizable part. There is one such entity
 * for each request. It is replicated like any other, so that any node can finish the batch, but it
 * is neither served nor in the feed. See rule 21 of replicated-es/PROOFS.md.
 */
public final class PendingBatch
    extends ReplicatedEntity<PendingBatch.Change, PendingBatch.Change, PendingBatch.State> {
  public static final EntityType<Change, Change, State> TYPE =
      BuiltInTypes.of(
          EntityType.<Change, Change, State>of(
                  "converge.batch", Change.class, _ -> new PendingBatch())
              .withStates(State.class)
              .compactWhenIdle());

  /** The event field that names the entity in which an event has waited. */
  private static final int FIELD = 12;

  /**
   * A part that is decided, but not written to its entity yet.
   *
   * @param request the id by which its events are deduplicated
   * @param events their records, in Base64
   * @param isHeld whether its entity holds units for it; ending that hold replaces the events
   */
  public record Part(String key, String request, List<String> events, boolean isHeld) {
    public Part {
      events = List.copyOf(events);
    }

    /** Decodes the events. */
    public List<EventRecord> records() {
      return events.stream()
          .map(Base64.getDecoder()::decode)
          .map(EventRecordCodec::decode)
          .toList();
    }
  }

  /**
   * One execution of the batch.
   *
   * @param name unique; also the name of its holds
   * @param decider the key of the linearizable entity
   * @param event the dot of the first event there, whose outcome is that of all parts
   */
  public record Execution(String name, String decider, String event, List<Part> parts) {
    public Execution {
      parts = List.copyOf(parts);
    }
  }

  /** A command, and its event. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "event")
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Staged.class, name = "staged"),
    @JsonSubTypes.Type(value = Settled.class, name = "settled")
  })
  public sealed interface Change {}

  /** An execution has stored its linearizable part. */
  public record Staged(Execution execution) implements Change {}

  /** The other parts of an execution are written or dropped. */
  public record Settled(String name) implements Change {}

  /**
   * An execution that is not settled.
   *
   * @param time the packed time of its linearizable part
   */
  public record Open(Execution execution, long time) {}

  /** The open executions, of which at most one is applied. */
  public record State(List<Open> open) {
    public State {
      open = List.copyOf(open);
    }

    public boolean isOpen(String name) {
      return open.stream().anyMatch(it -> it.execution().name().equals(name));
    }
  }

  private PendingBatch() {}

  /** Returns whether a command to a type decides its batch. A lease has no such commands. */
  public static boolean isDecidedBy(EntityType<?, ?, ?> type) {
    return type.isLinearizable() && !(type.options().isBuiltIn() && type.name().equals("lease"));
  }

  /** Returns the id of the entity in which an event has waited; null if there is none. */
  public static @Nullable String idIn(EventFields fields) {
    byte[] value = fields.values().get(FIELD);
    return value == null ? null : new String(value, StandardCharsets.UTF_8);
  }

  static EventFields withId(EventFields fields, String id) {
    Map<Integer, byte[]> values = new TreeMap<>(fields.values());
    values.put(FIELD, id.getBytes(StandardCharsets.UTF_8));
    return EventFields.of(values);
  }

  @Override
  public State emptyState() {
    return new State(List.of());
  }

  @Override
  public Effect<Change> onCommand(State state, Change command) {
    return command instanceof Settled(String name) && !state.isOpen(name)
        ? Effect.refuse("the batch is settled already")
        : Effect.persist(command);
  }

  @Override
  public State onEvent(State state, Change event, EventContext context) {
    List<Open> open = new ArrayList<>(state.open());
    switch (event) {
      case Staged(Execution execution) -> open.add(new Open(execution, context.time().packed()));
      case Settled(String name) -> open.removeIf(it -> it.execution().name().equals(name));
    }
    return new State(open);
  }

  @Override
  public boolean usesContext() {
    return false;
  }
}
