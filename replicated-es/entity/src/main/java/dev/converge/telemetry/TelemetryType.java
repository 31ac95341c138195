package dev.converge.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.BuiltInTypes;
import dev.converge.entity.internal.telemetry.Segment;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityType;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.UUID;

/**
 * The built-in entity type for telemetry, with one entity per device. Every node hosts it. To
 * register reading migrations on a node, serve an instance that has schemas, or declare a subclass
 * in a plugin.
 */
public class TelemetryType implements HostedType<TelemetryCommand, TelemetryEvent, TelemetryState> {
  /**
   * The type's name. It is qualified so that it does not collide with a custom type named {@code
   * telemetry}.
   */
  public static final String NAME = "converge.telemetry";

  /** The error message for a name that {@link #isDevice} rejects. */
  public static final String DEVICE_RULE =
      "a device name must be 1 to 40 characters of [A-Za-z0-9-]";

  /** The type, for use in Java. */
  public static final EntityType<TelemetryCommand, TelemetryEvent, TelemetryState> TYPE =
      BuiltInTypes.of(
          new EntityType<TelemetryCommand, TelemetryEvent, TelemetryState>(
                  NAME, new TelemetryEventCodec(), TelemetryEntity::new)
              .withStates(TelemetryState.CODEC)
              .withCommands(new TelemetryCommandCodec()));

  private final ReadingSchemas schemas;

  /** Creates the type with the schemas that queries use to migrate readings. */
  public TelemetryType(ReadingSchemas schemas) {
    this.schemas = schemas;
  }

  /** Returns whether an id is a valid device name, and therefore a valid telemetry entity id. */
  public static boolean isDevice(String id) {
    return id.matches("[A-Za-z0-9-]{1,40}");
  }

  /** Returns the schemas. */
  public final ReadingSchemas schemas() {
    return schemas;
  }

  @Override
  public final EntityType<TelemetryCommand, TelemetryEvent, TelemetryState> type() {
    return TYPE;
  }

  @Override
  public final List<String> commands() {
    return Arrays.asList("append", "remove");
  }

  @Override
  public final TelemetryCommand command(String name, Fields fields) {
    return switch (name) {
      case "append" -> append(fields.text("segment"), fields.text("sha256"));
      case "remove" -> remove(fields.text("eventId"));
      default -> throw HostedType.unknownCommand(NAME, name, String.join(", ", commands()));
    };
  }

  private static TelemetryCommand append(String base64, String sha256) {
    Segment segment;
    try {
      segment = new Segment(Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException e) {
      throw new BadInputException("'segment' must be Base64", "segment");
    }
    if (!segment.sha256().equals(sha256)) {
      throw new BadInputException("'sha256' is not the hash of the segment's bytes", "sha256");
    }
    return new TelemetryCommand.Append(segment);
  }

  private static TelemetryCommand remove(String id) {
    try {
      return new TelemetryCommand.Remove(UUID.fromString(id));
    } catch (IllegalArgumentException e) {
      throw new BadInputException("'eventId' must be a UUID", "eventId");
    }
  }

  @Override
  public final JsonNode state(TelemetryState state) {
    return state.summary().json();
  }

  @Override
  public final JsonNode event(TelemetryEvent event) {
    if (event instanceof TelemetryEvent.Removed removed) {
      return Json.object().put("event", "removed").put("eventId", removed.id().toString());
    }
    Segment segment = ((TelemetryEvent.Appended) event).segment();
    List<Reading> readings = segment.readings();
    Reading first = readings.get(0);
    return Json.object()
        .put("event", "appended")
        .put("run", first.run().toString())
        .put("first", first.sequence())
        .put("last", first.sequence() + readings.size() - 1)
        .put("sha256", segment.sha256());
  }
}
