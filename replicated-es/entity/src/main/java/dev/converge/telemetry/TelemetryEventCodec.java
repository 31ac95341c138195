package dev.converge.telemetry;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.entity.internal.telemetry.Segment;
import dev.converge.entity.internal.types.WireException;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.pekko.EventCodec;
import java.util.UUID;

/** The bytes of telemetry events: a tag, then a segment or a removal. */
final class TelemetryEventCodec implements EventCodec<TelemetryEvent> {
  private static final int APPENDED = 1;
  private static final int REMOVED = 2;

  @Override
  public byte[] encode(TelemetryEvent event) {
    BinaryWriter out = new BinaryWriter();
    if (event instanceof TelemetryEvent.Appended appended) {
      out.writeByte(APPENDED).writeBytes(appended.segment().bytes());
    } else if (event instanceof TelemetryEvent.Removed removed) {
      out.writeByte(REMOVED)
          .writeString(removed.id().toString())
          .writeBytes(Json.show(removed.tags()));
    }
    return out.toByteArray();
  }

  @Override
  public TelemetryEvent decode(byte[] bytes) {
    try {
      BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
      TelemetryEvent event =
          switch (in.readByte()) {
            case APPENDED -> new TelemetryEvent.Appended(new Segment(in.readBytes()));
            case REMOVED ->
                new TelemetryEvent.Removed(
                    UUID.fromString(in.readString()), Json.readByValue(in.readBytes()));
            default -> throw in.malformed("unknown tag");
          };
      in.expectEnd();
      return event;
    } catch (DecodingException | BadInputException | IllegalArgumentException e) {
      throw new WireException("cannot decode a telemetry event: " + e.getMessage(), e);
    }
  }
}
