package dev.converge.pekko.migration;

/**
 * An undecoded event from an old journal, for an adapter that reads the old format without the old
 * application's serializers. The array must not be modified.
 *
 * @param serializer the id of the serializer that wrote it
 * @param manifest what that serializer noted
 * @param bytes what it wrote
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record OldPayload(int serializer, String manifest, byte[] bytes) {
  /** Leaves events unread. */
  public static JdbcOldEvents.PayloadReader reader() {
    return OldPayload::new;
  }
}
