package dev.converge.replica.journal.row;

import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.wire.ConvergeSerializer;
import dev.converge.replica.wire.EventRecordCodec;
import org.jspecify.annotations.Nullable;

/**
 * One message of a persistent actor, to be written.
 *
 * @param sequence its Pekko sequence number, from 1; also its position if it is not replicated
 * @param event the replicated event; null for an ordinary message, which belongs to no log
 * @param serializer identifier of the serializer that wrote {@code payload}
 * @param manifest that serializer's manifest
 * @param payload the bytes
 * @param adapterManifest the event adapter's manifest; mostly empty
 * @param writer Pekko's id of the writing actor instance
 * @param timestamp wall milliseconds, as Pekko gives them
 */
@SuppressWarnings("ArrayRecordComponent") // never compared; a copy would cost on the hot path
public record Row(
    long sequence,
    @Nullable EventRecord event,
    int serializer,
    String manifest,
    byte[] payload,
    String adapterManifest,
    String writer,
    long timestamp) {

  /** Returns an own event of an entity. O(bytes). */
  public static Row of(EventRecord event) {
    return new Row(
        0,
        event,
        ConvergeSerializer.IDENTIFIER,
        ConvergeSerializer.EVENT,
        EventRecordCodec.encode(event),
        "",
        "",
        0);
  }
}
