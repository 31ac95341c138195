package dev.converge.telemetry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.json.Numbers;
import dev.converge.entity.internal.telemetry.Segment;
import dev.converge.entity.internal.value.BuiltInCode;
import dev.converge.node.json.BadInputException;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.ReplicatedEntity;
import java.util.List;

/** The telemetry of one device. The readings stay in the events; the state only summarizes them. */
final class TelemetryEntity
    extends ReplicatedEntity<TelemetryCommand, TelemetryEvent, TelemetryState>
    implements BuiltInCode {
  private static final int MAX_GAPS = 10_000;

  /** Leaves room for the ids of a device that has lost its disk. */
  private static final int MAX_IDS = 2 * TelemetrySummary.MAX_IDS;

  private final String device;

  TelemetryEntity(String device) {
    this.device = device;
  }

  @Override
  public TelemetryState emptyState() {
    return TelemetryState.of(new TelemetrySummary());
  }

  @Override
  public Effect<TelemetryEvent> onCommand(TelemetryState state, TelemetryCommand command) {
    return onCommand(state, command, () -> state);
  }

  @Override
  public Effect<TelemetryEvent> onCommand(
      TelemetryState state, TelemetryCommand command, CommandAuthor<TelemetryState> author) {
    if (!TelemetryType.isDevice(device)) {
      return Effect.refuse(TelemetryType.DEVICE_RULE);
    }
    if (command instanceof TelemetryCommand.Remove remove) {
      ObjectNode tags = author.state().summary().tags(remove.id());
      return tags.isEmpty()
          ? Effect.none()
          : Effect.persist(new TelemetryEvent.Removed(remove.id(), tags));
    }
    try {
      return append(state.summary(), ((TelemetryCommand.Append) command).segment());
    } catch (BadInputException e) {
      return Effect.refuse(String.valueOf(e.getMessage()));
    }
  }

  /** A removal names its tags in the event, so no event is judged by its context. */
  @Override
  public boolean usesContext() {
    return false;
  }

  @Override
  public boolean usesContext(TelemetryCommand command) {
    return command instanceof TelemetryCommand.Remove;
  }

  private static Effect<TelemetryEvent> append(TelemetrySummary summary, Segment segment) {
    List<Reading> readings = segment.readings();
    if (summary.covers(readings)) {
      return Effect.none();
    }
    int gaps = summary.gaps();
    int ids = summary.activeIds().size();
    int bytes = 0;
    for (Reading reading : readings) {
      Numbers.check(reading.fields());
      bytes += reading.checkedSize();
      if (bytes > Segment.MAX_BYTES) {
        return Effect.refuse(
            "the readings of a segment are limited to " + Segment.MAX_BYTES + " bytes");
      }
      summary.add(reading);
    }
    if (summary.gaps() > Math.max(gaps, MAX_GAPS)) {
      return Effect.refuse(
          "the log has reached the limit of " + MAX_GAPS + " gaps; number readings consecutively");
    }
    if (summary.activeIds().size() > Math.max(ids, MAX_IDS)) {
      return Effect.refuse("a device is limited to " + MAX_IDS + " active ids; remove some");
    }
    return Effect.persist(new TelemetryEvent.Appended(segment));
  }

  @Override
  public TelemetryState onEvent(TelemetryState state, TelemetryEvent event, EventContext context) {
    TelemetrySummary summary = state.summary();
    summary.apply(event);
    return TelemetryState.of(summary);
  }
}
