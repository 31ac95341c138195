package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.EventFields.Ruling;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.internal.fold.Lineage;
import dev.converge.engine.internal.fold.TailNeeded;
import dev.converge.entity.internal.StoredEvents;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.CommandTooLateException;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.memory.RefoldNeed;
import dev.converge.replica.entity.memory.RefoldNeededException;
import dev.converge.replica.entity.memory.Schema;
import dev.converge.replica.wire.BatchMark;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The events of one command, encoded and timed, before the entity has them.
 *
 * @param decoded the events as peers, and this node after a restart, will read them
 * @param versions the schema version of each
 * @param fields those of the first event
 * @param time the time of the first event; the others follow without a gap, or share it if they are
 *     {@link #together}
 * @param context the context of the first event
 * @param mark the place of the first event in its batch; null outside a batch
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record PreparedEvents<E>(
    List<E> decoded,
    List<byte[]> payloads,
    int[] versions,
    @Nullable OriginId name,
    EventFields fields,
    HybridTimestamp time,
    CausalContext context,
    @Nullable BatchMark mark) {

  /**
   * Prepares the next events of an entity, which does not change.
   *
   * @param seen their context; null for all events
   * @param notAfter the latest time that they may have, in epoch milliseconds
   * @throws RefoldNeededException if conflicting events that they need have left memory
   */
  static <E> PreparedEvents<E> of(
      LiveEntity<?, E, ?> live,
      List<E> events,
      @Nullable OriginId name,
      EventFields fields,
      @Nullable CausalContext seen,
      @Nullable Long notAfter) {
    RefoldNeed conflictingEvents =
        seen == null ? null : live.memory().trimmer().wantedBy(seen, FoldLimits.END_OF_TIME);
    if (conflictingEvents != null) {
      throw new RefoldNeededException(conflictingEvents);
    }
    Schema<E> schema = live.kind().schema();
    List<byte[]> payloads = new ArrayList<>(events.size());
    try {
      for (int i = 0; i < events.size(); i++) {
        payloads.add(schema.encode(events.get(i)));
      }
    } catch (Throwable e) {
      throw live.notStored("encoding", e);
    }
    int[] versions = new int[events.size()];
    List<E> decoded = new ArrayList<>(events.size());
    for (int i = 0; i < versions.length; i++) {
      versions[i] = schema.versionOf(events.get(i));
      try {
        E read = schema.decode(payloads.get(i), versions[i]);
        decoded.add(
            StoredEvents.verified(live.kind().type(), events.get(i), read, live.kind().warnings()));
      } catch (Throwable e) {
        throw live.notStored("decoding", e);
      }
    }
    live.clock().observe(live.replica().latestTime());
    CausalContext context = seen == null ? live.replica().context() : seen;
    HybridTimestamp time = live.clock().now(events.size());
    requireInTime(time, events.size(), notAfter);
    return new PreparedEvents<>(decoded, payloads, versions, name, fields, time, context, null);
  }

  /**
   * Asks for the fold that creating these events would need. By then, a batch has changed its
   * earlier entities, and each of them would have to be loaded again.
   *
   * @throws RefoldNeededException if they may conflict with events that were dropped from memory
   */
  void requireTail(LiveEntity<?, E, ?> live) {
    if (!live.replica().needsTail(context)) {
      return;
    }
    Dot dot = live.version().next(live.self());
    ReplicatedEvent<E> first =
        ReplicatedEvent.of(
            dot, time, context, versions[0], name, fields, decoded.get(0), payloads.get(0));
    RefoldNeed need = RefoldNeed.of(new TailNeeded(dot, time, context));
    // Creation also counts the floor, so it alone decides that a write is stale.
    if (live.replica().fold().needsTail(first, VersionVector.empty())
        && !live.memory().cannotMeet(need)) {
      throw new RefoldNeededException(need);
    }
  }

  private static void requireInTime(HybridTimestamp first, int count, @Nullable Long notAfter) {
    long last = HybridTimestamp.ofPacked(first.packed() + count - 1).millis();
    if (notAfter != null && last > notAfter) {
      throw new CommandTooLateException(last - notAfter);
    }
  }

  /** Returns these events as a part of the batch that begins at a later time. */
  PreparedEvents<E> inBatch(HybridTimestamp start, BatchMark first, @Nullable Long notAfter) {
    requireInTime(start, ticksTo(versions.length - 1) + 1, notAfter);
    return new PreparedEvents<>(decoded, payloads, versions, name, fields, start, context, first);
  }

  /**
   * Returns these events as a batch of their own, if there are several. No replica then has only
   * some of them, so no event that has seen the first can be ordered before the last.
   */
  PreparedEvents<E> indivisible() {
    int last = versions.length - 1;
    if (last <= 0) {
      return this;
    }
    if (!fitsBatch()) {
      throw new CommandRefusedException(
          "a linearizable command can write at most %s events or %s MiB; split it into several"
              .formatted(BatchMark.MAX_EVENTS, BatchDecider.MAX_BYTES >> 20));
    }
    return inBatch(time, new BatchMark(last, 0, ticksTo(last)), null);
  }

  private boolean fitsBatch() {
    return versions.length <= BatchMark.MAX_EVENTS
        && payloads.stream().mapToLong(it -> it.length).sum() <= BatchDecider.MAX_BYTES;
  }

  /**
   * Returns these events with the mark that sets them aside together, if there are several and they
   * fit into a batch. They share the last of their times, so that no other event and no final time
   * can fall between them. They are also {@link #indivisible}, so that the end of a log cannot.
   */
  PreparedEvents<E> together(LiveEntity<?, E, ?> live) {
    int count = versions.length;
    if (count <= 1) {
      return this;
    }
    if (!fitsBatch()) {
      live.kind()
          .warnings()
          .accept(
              "a command wrote more than %s events or %s MiB. If one of these events is set aside, the others still take effect; split such commands"
                  .formatted(BatchMark.MAX_EVENTS, BatchDecider.MAX_BYTES >> 20));
      return this;
    }
    HybridTimestamp last = HybridTimestamp.ofPacked(time.packed() + count - 1);
    return new PreparedEvents<>(
            decoded, payloads, versions, name, fields.inCommand(0, count), last, context, null)
        .indivisible();
  }

  boolean isTogether() {
    return fields.eventsAfter() > 0;
  }

  /** Returns how much later than the first event another one is. */
  int ticksTo(int index) {
    return isTogether() ? 0 : index;
  }

  HybridTimestamp timeOf(int index) {
    return index == 0 ? time : HybridTimestamp.ofPacked(time.packed() + ticksTo(index));
  }

  /** Returns the fields of one of the events. */
  EventFields fieldsOf(int index) {
    if (mark == null) {
      return fields;
    }
    int ticks = ticksTo(index);
    EventFields own = isTogether() ? fields.inCommand(index, versions.length) : fields;
    HybridTimestamp original = fields.originalTime();
    return mark.plus(index, ticks)
        .addedTo(
            original == null
                ? own
                : own.withOriginalTime(HybridTimestamp.ofPacked(original.packed() + ticks)));
  }

  /**
   * Returns the caller's exception if the event handler or the resolver throws for these events.
   */
  RuntimeException unfolded(LiveEntity<?, E, ?> live, Throwable thrown) {
    Ruling ruling = fields.ruling();
    return ruling == null || !(thrown instanceof Exception)
        ? live.notStored("folding", thrown)
        : new CommandRefusedException(
            "event %s still does not fit the state (%s); change the entity first, or keep its state as it is"
                .formatted(ruling.event(), thrown.getClass().getName()));
  }

  /** Returns the entity's state with these events on top, before conflicts are resolved. */
  <S> S preview(LiveEntity<?, E, S> live) {
    Lineage<S, E> trial = live.replica().fold().trial();
    Ruling ruling = fields.ruling();
    if (ruling != null && !ruling.applies()) {
      return trial.finish();
    }
    Dot dot = live.version().next(live.self());
    CausalContext after = context;
    for (int i = 0; i < versions.length; i++) {
      // The bytes only feed the event's hash, which an event handler cannot read.
      ReplicatedEvent<E> event =
          ReplicatedEvent.of(
              dot, timeOf(i), after, versions[i], name, fieldsOf(i), decoded.get(i), new byte[0]);
      try {
        EventContext applied =
            EventContext.of(
                event, Decision.apply(), List.of(), !context.vector().covers(live.version()));
        trial.apply(event.payload(), applied);
      } catch (Throwable e) {
        throw unfolded(live, e);
      }
      after = after.with(dot);
      dot = new Dot(dot.replica(), dot.sequence() + 1);
    }
    return trial.finish();
  }
}
