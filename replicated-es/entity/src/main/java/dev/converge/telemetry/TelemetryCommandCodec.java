package dev.converge.telemetry;

import dev.converge.entity.internal.telemetry.Segment;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EventCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;

/** The format of commands between workers: a tag, then the segment's bytes or the reading's id. */
final class TelemetryCommandCodec implements EventCodec<TelemetryCommand> {
  private static final byte APPEND = 1;
  private static final byte REMOVE = 2;
  private static final int REMOVE_BYTES = 1 + 2 * Long.BYTES;

  @Override
  public byte[] encode(TelemetryCommand command) {
    if (command instanceof TelemetryCommand.Append append) {
      byte[] segment = append.segment().bytes();
      return ByteBuffer.allocate(1 + segment.length).put(APPEND).put(segment).array();
    }
    UUID id = ((TelemetryCommand.Remove) command).id();
    return ByteBuffer.allocate(REMOVE_BYTES)
        .put(REMOVE)
        .putLong(id.getMostSignificantBits())
        .putLong(id.getLeastSignificantBits())
        .array();
  }

  @Override
  public TelemetryCommand decode(byte[] bytes) {
    if (bytes.length > 0 && bytes[0] == APPEND) {
      return new TelemetryCommand.Append(new Segment(Arrays.copyOfRange(bytes, 1, bytes.length)));
    }
    if (bytes.length != REMOVE_BYTES || bytes[0] != REMOVE) {
      throw new WireException("invalid telemetry command", null);
    }
    ByteBuffer id = ByteBuffer.wrap(bytes, 1, 2 * Long.BYTES);
    return new TelemetryCommand.Remove(new UUID(id.getLong(), id.getLong()));
  }
}
