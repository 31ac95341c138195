package dev.converge.escrow;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An event of an {@link Escrow}. A holder is {@code node:NAME} or {@code device:NAME}. Units that
 * are <em>provisional</em> can be spent only once their event is final.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "event")
@JsonSubTypes({
  @JsonSubTypes.Type(value = EscrowEvent.Unsold.class, name = "unsold"),
  @JsonSubTypes.Type(value = EscrowEvent.Added.class, name = "added"),
  @JsonSubTypes.Type(value = EscrowEvent.Taken.class, name = "taken"),
  @JsonSubTypes.Type(value = EscrowEvent.Returned.class, name = "returned"),
  @JsonSubTypes.Type(value = EscrowEvent.Acquired.class, name = "acquired"),
  @JsonSubTypes.Type(value = EscrowEvent.Released.class, name = "released"),
  @JsonSubTypes.Type(value = EscrowEvent.Reclaimed.class, name = "reclaimed"),
  @JsonSubTypes.Type(value = EscrowEvent.Distributed.class, name = "distributed"),
  @JsonSubTypes.Type(value = EscrowEvent.WrittenOff.class, name = "writtenOff"),
  @JsonSubTypes.Type(value = EscrowEvent.Transferred.class, name = "transferred"),
  @JsonSubTypes.Type(value = EscrowEvent.Closed.class, name = "closed"),
  @JsonSubTypes.Type(value = EscrowEvent.Reopened.class, name = "reopened"),
  @JsonSubTypes.Type(value = EscrowEvent.HomeSet.class, name = "homeSet"),
  @JsonSubTypes.Type(value = EscrowEvent.HandedOver.class, name = "handedOver"),
  @JsonSubTypes.Type(value = EscrowEvent.Held.class, name = "held"),
  @JsonSubTypes.Type(value = EscrowEvent.Freed.class, name = "freed")
})
@JsonInclude(JsonInclude.Include.NON_NULL)
public sealed interface EscrowEvent {
  /** Returns the holder that the event concerns. */
  String holder();

  /**
   * A node has entered stock. Provisional units go to the escrow's home, if it has one.
   *
   * @param home the node that gets the units and becomes the home, if the command has named one
   */
  record Added(
      @JsonProperty("holder") String holder,
      @JsonProperty("amount") long amount,
      @JsonProperty("provisional") boolean provisional,
      @JsonProperty("home") @Nullable String home)
      implements EscrowEvent {
    /** Creates an event that names no home. */
    public Added(String holder, long amount, boolean provisional) {
      this(holder, amount, provisional, null);
    }
  }

  /**
   * A holder has sold units.
   *
   * @param hold set if they were {@linkplain Held held}; only a hold's first settlement counts
   */
  record Taken(
      @JsonProperty("holder") String holder,
      @JsonProperty("amount") long amount,
      @JsonProperty("hold") @Nullable String hold)
      implements EscrowEvent {
    /** Creates a sale of units that were not held. */
    public Taken(String holder, long amount) {
      this(holder, amount, null);
    }
  }

  /**
   * A holder has received units that were sold. The event has no effect if fewer are sold, or if
   * its sale was returned before.
   *
   * @param by the holder that has entered the return; a device gets the units once they are final.
   *     Null in the events of 0.7.0, which always have an effect
   * @param sale the name of the sale, if the command has one
   */
  record Returned(
      @JsonProperty("holder") String holder,
      @JsonProperty("amount") long amount,
      @JsonProperty("provisional") boolean provisional,
      @JsonProperty("by") @Nullable String by,
      @JsonProperty("sale") @Nullable String sale)
      implements EscrowEvent {
    /** Creates an event as 0.7.0 writes it. */
    public Returned(String holder, long amount, boolean provisional) {
      this(holder, amount, provisional, null, null);
    }
  }

  /** A holder has removed units without a sale. */
  record WrittenOff(@JsonProperty("holder") String holder, @JsonProperty("amount") long amount)
      implements EscrowEvent {}

  /** A node has removed units that go to the escrow with the id {@code to}. */
  record Transferred(
      @JsonProperty("holder") String holder,
      @JsonProperty("amount") long amount,
      @JsonProperty("to") String to)
      implements EscrowEvent {}

  /**
   * Sold units count as written off, or as transferred if {@code to} is not null. Like a return,
   * the event has no effect if fewer are sold, or if its sale was returned before.
   */
  record Unsold(
      @JsonProperty("holder") String holder,
      @JsonProperty("amount") long amount,
      @JsonProperty("sale") String sale,
      @JsonProperty("to") @Nullable String to)
      implements EscrowEvent {}

  /** A node has closed the escrow. */
  record Closed(@JsonProperty("holder") String holder) implements EscrowEvent {}

  /** A node has reopened the escrow, unless there are more {@code closures} than it had seen. */
  record Reopened(@JsonProperty("holder") String holder, @JsonProperty("closures") long closures)
      implements EscrowEvent {}

  /** A node has set the escrow's home, or removed it. */
  record HomeSet(@JsonProperty("holder") String holder, @JsonProperty("home") @Nullable String home)
      implements EscrowEvent {}

  /** A former home has seen that the home has changed, and gets no further additions. */
  record HandedOver(@JsonProperty("holder") String holder) implements EscrowEvent {}

  /** A node has set units aside for a batch that is not decided yet. They are not sold. */
  record Held(
      @JsonProperty("holder") String holder,
      @JsonProperty("amount") long amount,
      @JsonProperty("hold") String hold)
      implements EscrowEvent {}

  /** The batch of a hold has failed, so its holder can sell the units again. */
  record Freed(
      @JsonProperty("holder") String holder,
      @JsonProperty("amount") long amount,
      @JsonProperty("hold") String hold)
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

  /** A node has taken all that a holder had, provisionally. That holder is no longer the home. */
  record Reclaimed(@JsonProperty("holder") String holder, @JsonProperty("node") String node)
      implements EscrowEvent {}

  /**
   * A node has given units away.
   *
   * @param given the units for each other node, and for each device that had returned them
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
