package dev.converge.replica.wire;

import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * The Pekko serializer for this package's formats. It accepts only the manifests below.
 *
 * <p>Thread-safe.
 */
public final class ConvergeSerializer extends SerializerWithStringManifest {
  /** Our number among Pekko's serializers. Part of the storage format: never change it. */
  public static final int IDENTIFIER = 170_521;

  public static final String EVENT = "event";

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object o) {
    if (o instanceof EventRecord || o instanceof LoggedEvent) {
      return EVENT;
    }
    throw new WireException("cannot serialize " + o.getClass().getName(), null);
  }

  @Override
  public byte[] toBinary(Object o) {
    if (o instanceof EventRecord event) {
      return EventRecordCodec.encode(event);
    }
    if (o instanceof LoggedEvent event) {
      // The log number has a column of its own, because it is given after the encoding.
      return event.encoded();
    }
    throw new WireException("cannot serialize " + o.getClass().getName(), null);
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    if (!manifest.equals(EVENT)) {
      throw new WireException(
          "unknown serializer manifest '" + manifest + "'; upgrade this node", null);
    }
    return EventRecordCodec.decode(bytes);
  }
}
