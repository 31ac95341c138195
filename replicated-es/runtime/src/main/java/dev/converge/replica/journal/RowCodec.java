package dev.converge.replica.journal;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.row.Row;
import dev.converge.replica.journal.row.Serialized;
import dev.converge.replica.wire.ConvergeSerializer;
import dev.converge.replica.wire.LoggedEvent;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.OptionConverters;

/**
 * A converter between Pekko's persistent messages and rows. Replicated events have a form of their
 * own; any other event goes through the serializer that is configured for its class. Thread-safe.
 */
final class RowCodec {
  private final Serialization serialization;

  public RowCodec(ExtendedActorSystem system) {
    this.serialization = SerializationExtension.get(system);
  }

  /**
   * Returns the row of a message.
   *
   * @throws RuntimeException if the event or its metadata cannot be serialized
   */
  public Row row(PersistentRepr message) {
    Object payload = message.payload();
    Object metadata = OptionConverters.toJava(message.metadata()).orElse(null);
    if (payload instanceof LoggedEvent event) {
      if (metadata != null) {
        throw new IllegalArgumentException("the event of a replicated entity cannot have metadata");
      }
      return row(
          message, event, ConvergeSerializer.IDENTIFIER, ConvergeSerializer.EVENT, event.encoded());
    }
    Serialized stored = Serialized.of(serialization, payload, metadata);
    return row(message, null, stored.serializer(), stored.manifest(), stored.bytes());
  }

  private static Row row(
      PersistentRepr message,
      @Nullable LoggedEvent event,
      int serializer,
      String manifest,
      byte[] bytes) {
    EventRecord record = event == null ? null : event.record();
    return new Row(
        message.sequenceNr(),
        record,
        serializer,
        manifest,
        bytes,
        message.manifest(),
        message.writerUuid(),
        message.timestamp());
  }

  /**
   * Returns the message of a row.
   *
   * @throws DamagedRowException if the row is not what was written
   * @throws RuntimeException if its bytes cannot be read
   */
  public PersistentRepr message(StoredRow row) {
    row.verify();
    StoredRow.Plain plain = row.plain();
    if (plain == null) {
      return replicated(row);
    }
    Serialized.Content content =
        new Serialized(plain.serializer(), plain.manifest(), row.payload()).content(serialization);
    PersistentRepr message =
        PersistentRepr.apply(
                content.value(),
                row.position(),
                row.key(),
                plain.adapterManifest(),
                false,
                ActorRef.noSender(),
                plain.writer())
            .withTimestamp(plain.timestamp());
    return content.metadata() == null ? message : message.withMetadata(content.metadata());
  }

  /**
   * Builds an event's message with a fixed writer id. An entity's rows legitimately come from
   * several writers, and Pekko's replay filter would drop those of a writer seen before.
   */
  private static PersistentRepr replicated(StoredRow row) {
    return PersistentRepr.apply(
            LoggedEvent.stored(row.origin(), row.lsn(), row.position(), row.payload()),
            row.position(),
            row.key(),
            "",
            false,
            ActorRef.noSender(),
            "")
        .withTimestamp(HybridTimestamp.ofPacked(row.time()).millis());
  }
}
