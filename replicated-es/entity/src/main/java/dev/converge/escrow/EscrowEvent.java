package dev.converge.escrow;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * An event of an {@link Escrow}. A holder is {@code node:NAME} or {@code device:NAME}. Units that
 * are <em>provisional</em> can be spent only once their event is final.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "event")
@JsonSubTypes({
  @JsonSubTypes.Type(value = EscrowEvent.Added.class, name = "added"),
  @JsonSubTypes.Type(value = EscrowEvent.Taken.class, name = "taken"),
  @JsonSubTypes.Type(value = EscrowEvent.Returned.class, name = "returned"),
  @JsonSubTypes.Type(value = EscrowEvent.Acquired.class, name = "acquired"),
  @JsonSubTypes.Type(value = EscrowEvent.Released.class, name = "released"),
  @JsonSubTypes.Type(value = EscrowEvent.Reclaimed.class, name = "reclaimed"),
  @JsonSubTypes.Type(value = EscrowEvent.Distributed.class, name = "distributed")
})
public sealed interface EscrowEvent {
  /** A node has received stock. */
  record Added(
      @JsonProperty("holder") String holder,
      @JsonProperty("amount") long amount,
      @JsonProperty("provisional") boolean provisional)
      implements EscrowEvent {}

  /** A holder has sold units. */
  record Taken(@JsonProperty("holder") String holder, @JsonProperty("amount") long amount)
      implements EscrowEvent {}

  /** A holder has received units that were sold. */
  record Returned(
      @JsonProperty("holder") String holder,
      @JsonProperty("amount") long amount,
      @JsonProperty("provisional") boolean provisional)
      implements EscrowEvent {}

  /** A node has given units to a device. */
  record Acquired(
      @JsonProperty("holder") String holder,
      @JsonProperty("amount") long amount,
      @JsonProperty("node") String node)
      implements EscrowEvent {}

  /** A device has given units to a node, provisionally, as far as it still held them. */
  record Released(
      @JsonProperty("holder") String holder,
      @JsonProperty("amount") long amount,
      @JsonProperty("node") String node)
      implements EscrowEvent {}

  /** A node has taken all that a holder had, provisionally. */
  record Reclaimed(@JsonProperty("holder") String holder, @JsonProperty("node") String node)
      implements EscrowEvent {}

  /**
   * A node has given units away.
   *
   * @param given the units for each other node
   * @param covered the units for each holder that has sold more than its share
   * @param finalTime the node's provisional units up to this packed time have become final
   * @param duplicates how many more of the node's events have turned out to be duplicates
   * @param refunded at least the units that these had spent, which now become provisional
   */
  record Distributed(
      @JsonProperty("holder") String holder,
      @JsonProperty("given") Map<String, Long> given,
      @JsonProperty("covered") Map<String, Long> covered,
      @JsonProperty("finalTime") long finalTime,
      @JsonProperty("duplicates") long duplicates,
      @JsonProperty("refunded") long refunded)
      implements EscrowEvent {
    /** Copies the maps. */
    public Distributed {
      given = Collections.unmodifiableMap(new TreeMap<>(given));
      covered = Collections.unmodifiableMap(new TreeMap<>(covered));
    }
  }
}
