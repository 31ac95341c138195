package dev.converge.node.testing;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** A custom type that restores exported states. */
public final class Stock extends ReplicatedEntity<Stock.Received, Stock.StockEvent, Stock.Shelf> {
  public static final EntityType<Received, StockEvent, Shelf> TYPE =
      EntityType.of("stock", Stock::new).withStates();

  public sealed interface StockEvent {}

  public record Received(long pieces) implements StockEvent {}

  public record Restored(Shelf shelf) implements StockEvent {}

  public record Shelf(long pieces, Set<String> tags, Optional<Instant> counted, float weight) {}

  @Override
  public Shelf emptyState() {
    return new Shelf(0, Set.of(), Optional.empty(), 0);
  }

  @Override
  public Effect<StockEvent> onCommand(Shelf state, Received command) {
    return Effect.persist(command);
  }

  /** Has a bug for negative stocks. */
  @Override
  public Effect<StockEvent> onRestore(Shelf state, Shelf exported) {
    return Effect.persist(exported.pieces() < 0 ? new Received(1) : new Restored(exported));
  }

  @Override
  public Shelf onEvent(Shelf state, StockEvent event, EventContext context) {
    return event instanceof Received more
        ? new Shelf(state.pieces() + more.pieces(), state.tags(), state.counted(), state.weight())
        : ((Restored) event).shelf();
  }
}
