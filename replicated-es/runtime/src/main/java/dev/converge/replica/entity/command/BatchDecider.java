package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.replica.wire.BatchMark;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides all parts of a batch, and creates their events only if none has failed. An instance
 * serves one attempt. Single-threaded, without I/O.
 */
public final class BatchDecider {
  /** The limit of a batch's payloads together; see {@link BatchMark#MAX_EVENTS}. */
  static final int MAX_BYTES = 8 << 20;

  private final List<BatchCommand<?, ?>> parts;
  private final List<PreparedCommand<?, ?>> prepared = new ArrayList<>();
  private int current;
  private int duplicates;
  private int events;

  /** The greatest distance of an event's time from the batch's start. */
  private int span;

  /** The times before the start that handlers see for events which share the start. */
  private int lead;

  private long bytes;

  public BatchDecider(List<BatchCommand<?, ?>> parts) {
    this.parts = parts;
  }

  /**
   * Decides all parts without changing an entity, or throws the failure of the {@linkplain #current
   * current} one.
   */
  public void decide() {
    for (current = 0; current < parts.size(); current++) {
      List<Dot> earlier = parts.get(current).earlier.get();
      duplicates += earlier.isEmpty() ? 0 : 1;
      prepared.add(new PreparedCommand.Unchanged<>(earlier, null));
    }
    // A part that changed nothing has left no trace, so one duplicate speaks for the whole batch.
    for (current = 0; duplicates == 0 && current < parts.size(); current++) {
      prepared.set(current, counted(parts.get(current).decision.get()));
    }
  }

  /**
   * Creates the events, and returns the result of each part. If the {@linkplain #current current}
   * one fails, the entities that have changed are {@linkplain LiveEntity#isSpoiled spoiled}.
   */
  public List<CommandResult<?>> apply() {
    HybridTimestamp start =
        HybridTimestamp.ofPacked(parts.get(0).live.clock().now(lead + 1 + span).packed() + lead);
    List<CommandResult<?>> results = new ArrayList<>();
    try {
      for (current = 0; current < parts.size(); current++) {
        BatchCommand<?, ?> part = parts.get(current);
        results.add(create(part, start));
        if (part.attempt != null) {
          part.attempt.created(part.live, results.getLast().events().size());
        }
      }
    } finally {
      for (int i = 0; results.size() < parts.size() && i < results.size(); i++) {
        if (!results.get(i).events().isEmpty()) {
          parts.get(i).live.spoil();
        }
      }
    }
    return results;
  }

  /** Returns the position of the part that has failed. */
  public int current() {
    return current;
  }

  /** Returns whether only some of the entities know the batch from an earlier execution. */
  public boolean isPartlyDuplicate() {
    return duplicates > 0 && duplicates < parts.size();
  }

  private PreparedCommand<?, ?> counted(PreparedCommand<?, ?> command) {
    if (command instanceof PreparedCommand.Persist<?, ?> persist) {
      List<byte[]> payloads = persist.events().payloads();
      events += payloads.size();
      span = Math.max(span, persist.events().ticksTo(payloads.size() - 1));
      lead = Math.max(lead, persist.events().fields().eventsAfter());
      payloads.forEach(payload -> bytes += payload.length);
    }
    if (!parts.get(current).isRecovered && (events > BatchMark.MAX_EVENTS || bytes > MAX_BYTES)) {
      throw new CommandRefusedException(
          "the batch would write more than %s events or %s MiB; split it into smaller batches"
              .formatted(BatchMark.MAX_EVENTS, MAX_BYTES >> 20));
    }
    return command;
  }

  @SuppressWarnings("unchecked") // the part has prepared this command
  private <S, E> CommandResult<S> create(BatchCommand<S, E> part, HybridTimestamp start) {
    PreparedCommand<S, E> command = (PreparedCommand<S, E>) prepared.get(current);
    if (!(command instanceof PreparedCommand.Persist<S, E> it)) {
      List<Dot> written = ((PreparedCommand.Unchanged<S, E>) command).written();
      return part.isRecovered
          ? EventRecovery.result(part.live, written, List.of())
          : EventCreator.apply(part.live, command);
    }
    PreparedEvents<E> marked =
        it.events().inBatch(start, new BatchMark(events - 1, 0, span), it.request().notAfter());
    events -= marked.payloads().size();
    return part.isRecovered
        ? EventRecovery.create(part.live, marked)
        : EventCreator.apply(
            part.live,
            new PreparedCommand.Persist<>(
                it.request(),
                marked,
                it.author(),
                it.seen(),
                it.resolvedCheck(),
                it.sideEffects()));
  }
}
