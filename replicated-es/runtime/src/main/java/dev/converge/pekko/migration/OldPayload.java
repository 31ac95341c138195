package dev.converge.pekko.migration;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.replica.migration.JdbcOldEvents;

/**
 * An undecoded event from an old journal, for an adapter that reads the old format without the old
 * application's serializers. The array must not be modified.
 *
 * @param serializer the id of the serializer that wrote the payload
 * @param manifest the serializer's manifest
 * @param bytes the serialized payload
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record OldPayload(int serializer, String manifest, byte[] bytes) {
  /** Returns a reader that leaves payloads undecoded. */
  @InternalApi
  public static JdbcOldEvents.PayloadReader reader() {
    return OldPayload::new;
  }
}
