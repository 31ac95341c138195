package dev.converge.examples.ordernumbers;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.ArrayList;
import java.util.List;

/** The orders, sorted by number. As a replicated entity, it survives a singleton failover. */
final class Ledger extends ReplicatedEntity<Ledger.Numbered, Ledger.Numbered, List<String>> {
  static final EntityType<Numbered, Numbered, List<String>> TYPE =
      EntityType.of("ledger", Numbered.class, id -> new Ledger());

  /** Assigns the next number to an order. Used as both the command and the event. */
  record Numbered(@JsonProperty("order") String order) {}

  @Override
  public List<String> emptyState() {
    return List.of();
  }

  @Override
  public Effect<Numbered> onCommand(List<String> orders, Numbered command) {
    return orders.contains(command.order()) ? Effect.none() : Effect.persist(command);
  }

  @Override
  public List<String> onEvent(List<String> orders, Numbered event, EventContext context) {
    List<String> next = new ArrayList<>(orders);
    next.add(event.order());
    return List.copyOf(next);
  }
}
