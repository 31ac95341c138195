package dev.converge.replica.region;

import static dev.converge.replica.remote.Wire.DOT;
import static dev.converge.replica.remote.Wire.NATURAL;
import static dev.converge.replica.remote.Wire.REPLICA;
import static dev.converge.replica.remote.Wire.TIME;
import static dev.converge.replica.remote.Wire.VECTOR;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.entity.FinalStates;
import dev.converge.replica.entity.Outcomes;
import dev.converge.replica.feed.FeedPageBuilder.Known;
import dev.converge.replica.feed.rows.FeedSlice;
import dev.converge.replica.feed.rows.FinalRows;
import dev.converge.replica.feed.rows.FinalRows.FinalRow;
import dev.converge.replica.remote.TypeWire;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The formats of the feed's values between workers. The components of the records given to {@link
 * Wire#of} define message formats.
 */
final class FeedWire {
  static final Wire<Status> STATUS = Wire.of(Status.class);
  static final Wire<FeedPlace> PLACE = Wire.of(FeedPlace.class, NATURAL.at("lsn"));
  static final Wire<FeedCursor> CURSOR = Wire.of(FeedCursor.class, PLACE.nullableAt("last"));
  static final Wire<FeedSlice> SLICE = Wire.of(FeedSlice.class, PLACE.list().at("places"));

  /** The row of an event, without the dependencies and the position, which no reader uses. */
  static final Wire<LogRow> ROW =
      new Wire<>(
          (out, it) -> {
            LogEntry.Event event = (LogEntry.Event) it.entry();
            REPLICA.write(out, it.origin()).writeVarint(it.lsn());
            out.writeString(event.key()).writeBytes(event.encoded());
          },
          in ->
              new LogRow(
                  REPLICA.read(in),
                  in.readNatural(),
                  VersionVector.empty(),
                  new LogEntry.Event(in.readString(), in.readBytes()),
                  0));

  private static final Wire<FinalRow> FINAL_ROW =
      Wire.of(FinalRow.class, PLACE.at("place"), ROW.at("row"), CURSOR.at("cursor"));

  static final Wire<FinalRows.Page> PAGE =
      Wire.of(FinalRows.Page.class, FINAL_ROW.list().at("rows"), CURSOR.at("next"));

  private static final List<FinalStates.Result> WITHOUT_STATE =
      List.of(
          new FinalStates.Absent(), new FinalStates.UnknownType(), new FinalStates.NeedsUpgrade());

  /** The progress of one partition; see {@link LowestFinalTime.Member}. */
  record Status(HybridTimestamp finalTime, HybridTimestamp newest, boolean hasFloor) {
    static final Status UNKNOWN = new Status(HybridTimestamp.ZERO, HybridTimestamp.ZERO, false);

    /** Responses can overtake each other, and a new host can begin with earlier times. */
    Status merge(Status other) {
      return new Status(
          finalTime.max(other.finalTime), newest.max(other.newest), hasFloor || other.hasFloor);
    }
  }

  private FeedWire() {}

  @SuppressWarnings("unchecked") // the events and states are of the wire's type
  static Wire<Known> known(TypeWire<Object, Object, Object> type) {
    Wire<Map<Dot, Folded<Object>>> outcomes = DOT.mapTo(type.outcomes());
    Wire<Map<Dot, Object>> states = DOT.mapTo(type.states());
    return new Wire<>(
        (out, it) -> {
          outcomes.write(out, ((Outcomes.Found<Object>) it.found()).outcomes());
          DOT.list().write(out, List.copyOf(it.found().parked()));
          states.write(out, (Map<Dot, Object>) it.states());
          out.writeVarint(it.stateBytes());
        },
        in ->
            new Known(
                new Outcomes.Found<>(outcomes.read(in), Set.copyOf(DOT.list().read(in))),
                states.read(in),
                in.readNatural()));
  }

  /** Returns the format of a state at a cut; {@code type} is asked only if there is a state. */
  static Wire<FinalStates.Result> state(Supplier<TypeWire<Object, Object, Object>> type) {
    return new Wire<>(
        (out, it) -> {
          Wire.INT.write(out, WITHOUT_STATE.indexOf(it));
          if (it instanceof FinalStates.Present present) {
            VECTOR.write(type.get().states().write(out, present.state()), present.version());
            TIME.write(out, present.time()).writeVarint(present.bytes());
          }
        },
        in -> {
          int kind = Wire.INT.read(in);
          return kind >= 0
              ? WITHOUT_STATE.get(kind)
              : new FinalStates.Present(
                  type.get().states().read(in), VECTOR.read(in), TIME.read(in), in.readNatural());
        });
  }
}
