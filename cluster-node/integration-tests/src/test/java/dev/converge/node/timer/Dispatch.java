package dev.converge.node.timer;

import static dev.converge.node.testing.Waits.done;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.schedule.Times;
import dev.converge.node.testing.Waits;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReactionContext;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RefusalCodes;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.batch.Batch;
import dev.converge.replica.threads.Failures;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Orders whose reaction chooses a courier, and a nightly job that charges a fee for each loan. */
public final class Dispatch {
  public record Add(int amount) {}

  public record Count(int value) {}

  /** Refuses to become negative, and writes no event for zero. */
  private static final class Tally extends ReplicatedEntity<Add, Add, Count> {
    @Override
    public Count emptyState() {
      return new Count(0);
    }

    @Override
    public Effect<Add> onCommand(Count state, Add add) {
      if (state.value() + add.amount() < 0) {
        return Effect.refuse("too few");
      }
      return add.amount() == 0 ? Effect.none() : Effect.persist(add);
    }

    @Override
    public Count onEvent(Count state, Add add, EventContext context) {
      return new Count(state.value() + add.amount());
    }
  }

  public static final String SETTINGS =
      "converge.indexes { loan.by-value = [value], courier.by-value = [value] }";
  public static final EntityType<Add, Add, Count> LOAN =
      EntityType.of("loan", Tally::new).withStates();
  public static final EntityType<Add, Add, Count> COURIER =
      EntityType.of("courier", Tally::new).withStates();
  private static final EntityType<Add, Add, Count> ORDER = EntityType.of("order", Tally::new);

  /** What the attempts of each order's reaction have observed. */
  public final Queue<String> observed = new ConcurrentLinkedQueue<>();

  /** The loans for which the job was called. */
  public final Queue<String> charged = new ConcurrentLinkedQueue<>();

  /** The orders and loans whose call fails after its batch. */
  public final Set<String> failing = ConcurrentHashMap.newKeySet();

  public final EntityType<Add, Add, Count> order =
      ORDER.onFinal(
          "assign", Add.class, (add, at) -> add.amount() == 1 ? assign(at) : completedFuture(true));

  public NodeBuilder hosting(NodeBuilder node) {
    return node.host(order).host(LOAN).host(COURIER);
  }

  private static String shopOf(String id) {
    return id.substring(0, id.indexOf('/') + 1);
  }

  /** Takes the first free courier, so that a retry chooses another. */
  private CompletionStage<?> assign(ReactionContext<Count> at) {
    IndexQuery free = IndexQuery.by("by-value").equal(1).prefixes(List.of(shopOf(at.id())));
    return at.find(COURIER, free)
        .thenCompose(page -> {
          String courier = page.hits().getFirst().id();
          Batch batch = new Batch();
          batch.add(COURIER, courier, new Add(-1));
          batch.add(ORDER, at.id(), new Add(10));
          // Not awaited: the read and the query must wait by themselves.
          CompletionStage<String> outcome =
              at.run("assign", batch)
                  .handle((_, error) ->
                      error == null ? "assigned" : RefusalCodes.of(Failures.cause(error)));
          return at.get(ORDER, at.id())
              .thenCombine(
                  at.find(COURIER, free), (own, left) -> own.value() + " " + left.hits().size())
              .thenCombine(
                  outcome, (seen, code) -> observed.add(courier + " " + code + " " + seen));
        })
        .thenRun(() -> failIfListed(at.id()));
  }

  /** Places the order {@code SHOP/o} in a shop with two free couriers. */
  public void place(ConvergeNode node, String shop) {
    Batch batch = new Batch();
    batch.add(COURIER, shop + "/a", new Add(1));
    batch.add(COURIER, shop + "/b", new Add(1));
    batch.add(order, shop + "/o", new Add(1));
    done(node.entities().run(batch, RunOptions.DEFAULT.withLevel(WriteLevel.majority())));
  }

  /**
   * Adds 1 to each loan, which moves it further in the index, and 2 to the courier {@code
   * SHOP/fees}.
   */
  public Schedule fees(Times times, int page) {
    return Schedule.forEach(
        "fees",
        times,
        LOAN,
        _ -> IndexQuery.by("by-value").from(1).limit(page),
        (_, at) -> {
          charged.add(at.id());
          Batch batch = new Batch();
          batch.add(LOAN, at.id(), new Add(1));
          batch.add(
              COURIER,
              shopOf(at.id()) + "fees",
              new Add(at.id().endsWith("refused") ? -1_000_000 : 2));
          return at.run("fee", batch).thenRun(() -> failIfListed(at.id()));
        });
  }

  private void failIfListed(String id) {
    if (failing.contains(id)) {
      throw new IllegalStateException("no mailbox");
    }
  }

  /** Creates loans with the value 1. */
  public static void lend(ConvergeNode node, List<String> ids) {
    RunOptions options = RunOptions.DEFAULT.withLevel(WriteLevel.majority());
    ids.stream()
        .map(id -> node.entities().get(LOAN, id).run(new Add(1), options))
        .toList()
        .forEach(Waits::done);
  }

  public static int value(ConvergeNode node, EntityType<Add, Add, Count> type, String id) {
    return done(node.entities().get(type, id).get(ReadLevel.majority(), null)).state().value();
  }
}
