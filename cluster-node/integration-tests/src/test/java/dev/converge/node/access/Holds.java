package dev.converge.node.access;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/** A stock whose holds expire one by one. The key of a hold selects how its expiry misbehaves. */
public final class Holds {
  public static final EntityType<Change, Change, Stock> TYPE =
      EntityType.of("holds", Entity::new)
          .withStates()
          .timerPerItem("expire", Stock::holds, Expire::new);

  private Holds() {}

  public sealed interface Change {}

  public record Hold(Map<String, Instant> holds) implements Change {}

  record Expire(String key, Instant due) implements Change {}

  /** The holds that are set, and how often each key has expired. */
  public record Stock(Map<String, Instant> holds, Map<String, Integer> expired) {}

  static final class Entity extends ReplicatedEntity<Change, Change, Stock> {
    @Override
    public Stock emptyState() {
      return new Stock(Map.of(), Map.of());
    }

    @Override
    public Effect<Change> onCommand(Stock stock, Change command) {
      if (command instanceof Expire expire) {
        if (expire.key().startsWith("throws")) {
          throw new IllegalStateException("a bug in the command handler");
        }
        if (expire.key().startsWith("rejects")
            || !expire.due().equals(stock.holds().get(expire.key()))) {
          return Effect.refuse("the hold is not due");
        }
      }
      return Effect.persist(command);
    }

    @Override
    public Stock onEvent(Stock stock, Change event, EventContext context) {
      Map<String, Instant> holds = new TreeMap<>(stock.holds());
      Map<String, Integer> expired = new TreeMap<>(stock.expired());
      if (event instanceof Hold hold) {
        holds.putAll(hold.holds());
      } else if (event instanceof Expire expire) {
        expired.merge(expire.key(), 1, Integer::sum);
        if (!expire.key().startsWith("stays")) {
          holds.remove(expire.key());
        }
      }
      return new Stock(holds, expired);
    }
  }

  public static void hold(ConvergeNode node, String id, Map<String, Instant> holds) {
    node.entities().get(TYPE, id).run(new Hold(holds)).toCompletableFuture().join();
  }

  public static Stock state(ConvergeNode node, String id) {
    return node.entities().get(TYPE, id).get().toCompletableFuture().join().state();
  }
}
