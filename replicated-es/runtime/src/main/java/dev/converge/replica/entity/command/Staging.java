package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.EntityAnswer;
import dev.converge.replica.wire.EventRecordCodec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the parts of one execution of a batch into the commands that store only its linearizable
 * part. The others are decided as usual, but their events go into a {@link PendingBatch}. A {@link
 * BatchDecider} calls the commands in the order of the methods here. Single-threaded, without I/O.
 */
public final class Staging {
  private final String name;
  private final String pendingId;
  private final OriginId unnamed;
  private final List<PendingBatch.Part> parts = new ArrayList<>();
  private final Map<String, Consumer<?>> sideEffects = new HashMap<>();
  private String decider = "";

  /** Null if the linearizable part has no events, so that nothing can wait for them. */
  private @Nullable Dot event;

  /**
   * Creates the commands of an execution.
   *
   * @param name see {@link PendingBatch.Execution#name}
   * @param unnamed the request id of the parts that have none
   */
  public Staging(String name, String pendingId, OriginId unnamed) {
    this.name = name;
    this.pendingId = pendingId;
    this.unnamed = unnamed;
  }

  /** Returns the command of the linearizable part. */
  public <S, E> BatchCommand<S, E> deciding(BatchCommand<S, E> part) {
    parts.clear();
    sideEffects.clear();
    event = null;
    decider = keyOf(part.live);
    return part.decidedBy(() -> {
      PreparedCommand<S, E> decided = part.decision.get();
      if (decided instanceof PreparedCommand.Persist<S, E>) {
        event = part.live.version().next(part.live.self());
      }
      return decided;
    });
  }

  /**
   * Returns the command of another part.
   *
   * @param hold reserves what the part spends; null if it spends nothing
   */
  @SuppressWarnings("unchecked") // the hold is a command of the same entity
  public <S, E> BatchCommand<S, E> waiting(BatchCommand<S, E> part, @Nullable Object hold) {
    LiveEntity<Object, E, S> live = (LiveEntity<Object, E, S>) part.live;
    PreparedCommand<S, E> nothing = new PreparedCommand.Unchanged<>(List.of(), null);
    return part.decidedBy(() -> {
      switch (event == null ? nothing : part.decision.get()) {
        case PreparedCommand.Unchanged<S, E> it -> postpone(live, it.sideEffects());
        case PreparedCommand.Persist<S, E> it -> {
          stage(live, it, hold != null);
          if (hold != null) {
            return live.decider().decide(hold, CommandRequest.PLAIN);
          }
        }
      }
      return nothing;
    });
  }

  /** Returns the command that stores the waiting parts. */
  @SuppressWarnings("unchecked") // it is the entity of that type
  public <S, E> BatchCommand<S, E> storing(BatchCommand<S, E> pending) {
    LiveEntity<Object, E, S> live = (LiveEntity<Object, E, S>) pending.live;
    return pending.decidedBy(() -> {
      if (parts.isEmpty()) {
        return new PreparedCommand.Unchanged<>(List.of(), null);
      }
      var execution = new PendingBatch.Execution(name, decider, String.valueOf(event), parts);
      return live.decider().decide(new PendingBatch.Staged(execution), CommandRequest.PLAIN);
    });
  }

  private <S, E> void stage(
      LiveEntity<?, E, S> live, PreparedCommand.Persist<S, E> command, boolean isHeld) {
    PreparedEvents<E> events = command.events();
    Dot dot = live.version().next(live.self());
    requireFit(live, command);
    List<String> records = new ArrayList<>();
    for (int i = 0; i < events.versions().length; i++) {
      // Only the first event's time, context and fields are used again.
      EventRecord record =
          new EventRecord(
              dot,
              events.time(),
              i == 0 ? events.context() : CausalContext.empty(),
              events.versions()[i],
              null,
              i == 0 ? PendingBatch.withId(events.fields(), pendingId) : EventFields.NONE,
              new byte[0],
              events.payloads().get(i));
      records.add(Base64.getEncoder().encodeToString(EventRecordCodec.encode(record)));
    }
    OriginId request = Objects.requireNonNullElse(events.name(), unnamed);
    parts.add(new PendingBatch.Part(keyOf(live), request.value(), records, isHeld));
    postpone(live, command.sideEffects());
  }

  /** Fails as the command by itself would, because nothing can refuse its events later. */
  private static <S, E> void requireFit(
      LiveEntity<?, E, S> live, PreparedCommand.Persist<S, E> command) {
    if (!live.entity().usesContext()
        || command.events().context().vector().covers(live.version())) {
      var _ = command.events().preview(live);
    } else {
      // Only the fold resolves conflicts, and it cannot take the events back.
      var _ = EventCreator.apply(live, command);
      live.spoil();
    }
  }

  private void postpone(LiveEntity<?, ?, ?> live, @Nullable Consumer<?> action) {
    if (action != null) {
      sideEffects.put(keyOf(live), action);
    }
  }

  private static String keyOf(LiveEntity<?, ?, ?> live) {
    return live.kind().type().key(live.id());
  }

  /** Returns the response of a part whose batch is settled, and runs its side effects. */
  @SuppressWarnings("unchecked") // they were noted for this entity
  public <S> EntityAnswer<S> respond(LiveEntity<?, ?, S> live, CommandRequest request) {
    OriginId stored = Objects.requireNonNullElse(RequestChecks.storedName(live, request), unnamed);
    List<Dot> written = live.replica().fold().standsFor(stored);
    EntityAnswer<S> answer =
        EntityResponses.afterCommit(
            live,
            new CommandResult<>(live.state(), live.version(), written, List.of(), null),
            request);
    Consumer<S> action = (Consumer<S>) sideEffects.get(keyOf(live));
    if (action != null && answer.lost() == null) {
      action.accept(answer.state());
    }
    return answer;
  }
}
