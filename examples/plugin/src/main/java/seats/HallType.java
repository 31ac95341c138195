package seats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.pekko.EntityType;
import java.util.List;
import java.util.Map;

/** Exposes the {@code hall} entity type over HTTP. Registered in META-INF/services. */
public final class HallType implements HostedType<SeatEvent, SeatEvent, Hall.State> {
  private static final EntityType<SeatEvent, SeatEvent, Hall.State> TYPE =
      EntityType.of("hall", Hall::new).withStates();

  @Override
  public EntityType<SeatEvent, SeatEvent, Hall.State> type() {
    return TYPE;
  }

  @Override
  public SeatEvent command(String name, Fields fields) {
    String seat = fields.nonEmptyText("seat");
    String person = fields.nonEmptyText("person");
    return switch (name) {
      case "book" -> new SeatEvent.Booked(seat, person);
      case "release" -> new SeatEvent.Released(seat, person);
      default -> throw HostedType.unknownCommand("hall", name, String.join(", ", commands()));
    };
  }

  /**
   * Lists the commands for the node's API descriptions. Their fields are derived from the fields
   * that {@link #command} reads.
   */
  @Override
  public List<String> commands() {
    return List.of("book", "release");
  }

  @Override
  public ObjectNode stateSchema() {
    return Schemas.object(Map.of("seats", Schemas.map(Schemas.text())));
  }

  @Override
  public JsonNode state(Hall.State state) {
    ObjectNode seats = Json.object();
    state.seats().forEach(seats::put);
    ObjectNode node = Json.object();
    node.set("seats", seats);
    return node;
  }

  @Override
  public JsonNode event(SeatEvent event) {
    return Json.tree(event);
  }
}
