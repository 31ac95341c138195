package dev.converge.node.history;

import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import dev.converge.node.json.BadInputException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Upcaster;
import dev.converge.replica.snapshot.SnapshotCodec;

/**
 * A reader of exported events, which brings older payloads to the present schema.
 *
 * @param schemaVersion the version that this program's entity has
 * @param <E> events
 */
public record EventDecoder<E>(EntityType<?, E, ?> type, int schemaVersion)
    implements SnapshotCodec.Payloads<E> {
  /**
   * Reads an event.
   *
   * @throws BadInputException if it is damaged, or of a newer schema
   */
  public ReplicatedEvent<E> event(EventRecord record) {
    requireKnownSchema(record);
    try {
      ReplicatedEvent<E> event = record.event(decode(record.payload(), record.schemaVersion()));
      if (!event.hasContent(record.payload())) {
        throw new BadInputException(
            "event " + record.dot() + " does not match its hash: the file was modified");
      }
      return event;
    } catch (WireException | IllegalArgumentException e) {
      throw new BadInputException(
          "event " + record.dot() + " cannot be decoded: " + e.getMessage());
    }
  }

  void requireKnownSchema(EventRecord record) {
    if (record.schemaVersion() > Math.max(schemaVersion, type.events().newestVersion())) {
      throw new BadInputException(
          "event "
              + record.dot()
              + " has schema version "
              + record.schemaVersion()
              + ", but this program supports only up to version "
              + schemaVersion
              + "; use a newer version");
    }
  }

  @Override
  public byte[] encode(E payload) {
    return type.events().encode(payload);
  }

  @Override
  public E decode(byte[] bytes, int from) {
    byte[] payload = bytes;
    for (int version = from; version < schemaVersion; version++) {
      Upcaster upcaster = type.upcasters().get(version);
      payload = upcaster == null ? payload : upcaster.upcast(payload);
    }
    return type.events().decode(payload);
  }
}
