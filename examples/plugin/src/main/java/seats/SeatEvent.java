package seats;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/** A change to a seat, used as both the command and the event. Jackson serializes it as CBOR. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "event")
@JsonSubTypes({
  @JsonSubTypes.Type(value = SeatEvent.Booked.class, name = "booked"),
  @JsonSubTypes.Type(value = SeatEvent.Released.class, name = "released")
})
public sealed interface SeatEvent {
  String seat();

  /** Returns the person who books or releases the seat. */
  String person();

  /** A person booked a seat. */
  record Booked(@JsonProperty("seat") String seat, @JsonProperty("person") String person)
      implements SeatEvent {}

  /** A person released a seat. */
  record Released(@JsonProperty("seat") String seat, @JsonProperty("person") String person)
      implements SeatEvent {}
}
