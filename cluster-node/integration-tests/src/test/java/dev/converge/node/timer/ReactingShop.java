package dev.converge.node.timer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.typesafe.config.ConfigFactory;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReactionContext;
import dev.converge.pekko.ReplicatedEntity;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Orders whose reactions count them in the entity {@code total} with an internal command. */
public final class ReactingShop {
  public sealed interface Step {}

  public record Place() implements Step {}

  public record Confirm() implements Step {}

  private static final class Order extends ReplicatedEntity<Step, Step, Integer> {
    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public Effect<Step> onCommand(Integer confirmed, Step step) {
      return Effect.persist(step);
    }

    @Override
    public Integer onEvent(Integer confirmed, Step step, EventContext context) {
      return step instanceof Confirm ? confirmed + 1 : confirmed;
    }
  }

  /** The type without its reactions, and with no internal command. */
  public static final EntityType<Step, Step, Integer> OPEN = EntityType.of("order", Order::new);

  /** The ids of the orders that a majority has stored. */
  public final Set<String> stored = ConcurrentHashMap.newKeySet();

  /** Each call of a reaction, with its order. */
  public final Queue<String> calls = new ConcurrentLinkedQueue<>();

  /** The ids of the orders whose confirmation fails after it has sent its command. */
  public final Set<String> failing = ConcurrentHashMap.newKeySet();

  final EntityType<Step, Step, Integer> type =
      OPEN.internal(Confirm.class)
          .onFinal("confirm", Place.class, (place, at) -> confirm(at))
          .onStored("receipt", Place.class, (place, at) -> receipt(at));

  /** The orders whose confirmation has ended without a failure. */
  public final Set<String> succeeded = ConcurrentHashMap.newKeySet();

  private CompletionStage<?> receipt(ReactionContext<Integer> at) {
    calls.add("receipt " + at.id());
    return completedFuture(stored.add(at.id()));
  }

  private CompletionStage<?> confirm(ReactionContext<Integer> at) {
    calls.add("confirm " + at.id());
    CompletionStage<Integer> total = at.run(OPEN, "total", new Confirm());
    if (!failing.contains(at.id())) {
      return total.thenRun(() -> succeeded.add(at.id()));
    }
    return total.thenCompose(
        count -> CompletableFuture.<Integer>failedFuture(new IllegalStateException("no mailbox")));
  }

  public Deployment deployment(String settings) {
    return new Deployment(
        Resolver.FIELD_MERGE,
        node -> node.serve(type).settings(ConfigFactory.parseString(settings)));
  }
}
