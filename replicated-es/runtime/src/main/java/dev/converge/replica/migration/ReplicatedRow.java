package dev.converge.replica.migration;

import dev.converge.pekko.migration.OldEvent;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.protobufv3.internal.ByteString;
import org.apache.pekko.protobufv3.internal.UnknownFieldSet;
import org.jspecify.annotations.Nullable;

/**
 * A row in the journal of one replica of Pekko Replicated Event Sourcing. A replica stores its own
 * events and copies of all others.
 *
 * @param sequence the row's sequence number, which also numbers the event if it is the replica's
 *     own
 * @param version for each replica, the sequence number of its latest event that the author had
 *     seen, this event included. A copy's version also includes what the copying replica had seen
 * @param own the event if it is the replica's own; null for a copy
 */
record ReplicatedRow(long sequence, Map<String, Long> version, @Nullable OldEvent own) {
  private static final int SERIALIZER = 40;
  private static final String MANIFEST = "RE";

  /** The metadata of an event, read without Pekko's classes for it, which are internal. */
  record Metadata(String origin, Map<String, Long> version) {
    /** Returns whether a row's metadata is that of Replicated Event Sourcing. */
    static boolean isAt(int serializer, @Nullable String manifest) {
      return serializer == SERIALIZER && MANIFEST.equals(manifest);
    }

    /**
     * Reads the protobuf message: 1 is the origin, and 3 has a list (1) of keys (1) and values (2).
     */
    static Metadata parse(byte[] bytes) throws IOException {
      UnknownFieldSet message = UnknownFieldSet.parseFrom(bytes);
      UnknownFieldSet vector =
          UnknownFieldSet.parseFrom(only(message.getField(3).getLengthDelimitedList()));
      Map<String, Long> version = new TreeMap<>();
      for (ByteString encoded : vector.getField(1).getLengthDelimitedList()) {
        UnknownFieldSet entry = UnknownFieldSet.parseFrom(encoded);
        version.put(name(entry), only(entry.getField(2).getVarintList()));
      }
      return new Metadata(name(message), version);
    }

    private static String name(UnknownFieldSet message) throws IOException {
      return only(message.getField(1).getLengthDelimitedList()).toStringUtf8();
    }

    private static <T> T only(List<T> values) throws IOException {
      if (values.size() != 1) {
        throw new IOException("a required field occurs " + values.size() + " times");
      }
      return values.get(0);
    }
  }
}
