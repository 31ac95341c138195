package dev.converge.replica.entity.memory;

import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.fold.FoldRules;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.WireException;
import dev.converge.entity.internal.value.Copies;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.Upcaster;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.snapshot.SnapshotCodec;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The versioned encoding of a type's payloads. Immutable.
 *
 * @param <E> the events
 */
public final class Schema<E> implements SnapshotCodec.Payloads<E> {
  private static final Logger LOG = Loggers.of(Schema.class);

  /** The types for which an unknown property has been logged. */
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private final EntityType<?, E, ?> type;
  private final int version;

  /**
   * A decoded journal row.
   *
   * @param event null if it has a newer schema version or newer fold rules than this node knows, or
   *     an unknown subtype or enum constant
   * @param isPartial whether the event lacks a property that the row has
   */
  public record Read<E>(
      EventRecord record, @Nullable ReplicatedEvent<E> event, LoggedEvent row, boolean isPartial) {}

  /**
   * Creates the schema of a type.
   *
   * @param version the newest that this code knows, and the one that it writes
   */
  Schema(EntityType<?, E, ?> type, int version) {
    this.type = type;
    this.version = version;
  }

  @Override
  public int schemaVersion() {
    return version;
  }

  /** Returns the version under which an event is written. */
  public int versionOf(E event) {
    return Math.max(version, type.events().versionOf(event));
  }

  public boolean reads(int written) {
    return written <= Math.max(version, type.events().newestVersion());
  }

  @Override
  public byte[] encode(E payload) {
    return type.events().encode(payload);
  }

  @Override
  public E decode(byte[] bytes, int from) {
    return decode(bytes, from, _ -> {});
  }

  private E decode(byte[] bytes, int from, Consumer<String> skipped) {
    byte[] present = bytes;
    for (int step = from; step < version; step++) {
      Upcaster upcaster = type.upcasters().get(step);
      if (upcaster != null) {
        present = upcaster.upcast(present);
      }
    }
    byte[] upcast = present;
    return Copies.decoded(() -> type.events().decode(upcast, skipped));
  }

  /** Returns the payloads of snapshots that this code could have written: it skips nothing. */
  SnapshotCodec.Payloads<E> complete() {
    return new SnapshotCodec.Payloads<>() {
      @Override
      public int schemaVersion() {
        return version;
      }

      @Override
      public byte[] encode(E payload) {
        return Schema.this.encode(payload);
      }

      @Override
      public E decode(byte[] bytes, int from) {
        List<String> skipped = new ArrayList<>(0);
        E event = Schema.this.decode(bytes, from, skipped::add);
        if (!skipped.isEmpty()) {
          throw new WireException("a stored event has the unknown property " + skipped, null);
        }
        return event;
      }
    };
  }

  /**
   * Decodes a row and verifies its hash.
   *
   * @param entity names the entity in errors
   * @throws UnreadableException if it is not what was written; or, caused by an {@link
   *     IncompatibleDataException}, if it is intact and this code rejects it
   */
  public Read<E> read(String entity, LoggedEvent row) {
    try {
      EventRecord record = row.record();
      if (!row.matchesHash() && !record.hasItsHash()) {
        throw new WireException("event " + record.dot() + " does not match its hash", null);
      }
      if (!reads(record.schemaVersion()) || record.fields().rules() > FoldRules.NEWEST) {
        return new Read<>(record, null, row, false);
      }
      List<String> skipped = new ArrayList<>(0);
      E payload = payload(entity, record, skipped::add);
      if (!skipped.isEmpty() && WARNED.add(type.name())) {
        LOG.warn(
            "an event of {} has the property {}, which is unknown to this code."
                + " Entities of its type are not snapshotted past such events. If the"
                + " property was removed deliberately, list it in @JsonIgnoreProperties; if it"
                + " was renamed, keep its stored name with @JsonProperty. See docs/changing-types.md",
            Keys.shown(entity),
            skipped.get(0));
      }
      return new Read<>(
          record, payload == null ? null : record.event(payload), row, !skipped.isEmpty());
    } catch (WireException | IllegalArgumentException e) {
      throw new UnreadableException(
          row.where() + " of " + entity + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Decodes the payload of an intact row; returns null if it is of a kind that is new here. */
  private @Nullable E payload(String entity, EventRecord record, Consumer<String> skipped) {
    try {
      return decode(record.payload(), record.schemaVersion(), skipped);
    } catch (WireException | IllegalArgumentException e) {
      // Under an older schema version it cannot be new: its class was removed or renamed.
      if (isUnknownKind(e) && record.schemaVersion() >= version) {
        return null;
      }
      String why =
          "event "
              + record.dot()
              + " of "
              + Keys.shown(entity)
              + " is intact, but the deployed code rejects it: "
              + e.getMessage()
              + ". Deploy code that can read it: keep the stored name of a renamed field with"
              + " @JsonProperty, convert old events with an upcaster, and validate new input in"
              + " onCommand instead of the event's constructor; see docs/changing-types.md. During"
              + " development, you can instead delete the node's data directory"
              + " (converge.node.data-dir)";
      throw new UnreadableException(why, new IncompatibleDataException(why, e));
    }
  }

  private static boolean isUnknownKind(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if ((cause instanceof InvalidTypeIdException subtype && subtype.getTypeId() != null)
          || (cause instanceof InvalidFormatException format
              && format.getTargetType() != null
              && format.getTargetType().isEnum())) {
        return true;
      }
    }
    return false;
  }
}
