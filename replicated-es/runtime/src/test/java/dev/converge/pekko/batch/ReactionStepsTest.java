package dev.converge.pekko.batch;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.engine.fold.EventContext;
import dev.converge.engine.testkit.ReplicatedEntityTestKit;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityQuery;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Reaction;
import dev.converge.pekko.ReactionTestKit;
import dev.converge.pekko.RefusalCodes;
import dev.converge.pekko.ReplicatedEntity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reactions whose retry reads, and so sends, something else than their first attempt. */
class ReactionStepsTest {
  record Add(int amount) {}

  record Count(int value) {}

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

  private static final EntityType<Add, Add, Count> TALLY = EntityType.of("tally", Tally::new);
  private static final EntityType<Add, Add, Count> ORDER = EntityType.of("order", Tally::new);

  private final ReplicatedEntityTestKit<Count, Add, Add> order = EntityTestKit.of(ORDER, "n");
  private final ReplicatedEntityTestKit<Count, Add, Add> a = EntityTestKit.of(TALLY, "n");
  private final ReplicatedEntityTestKit<Count, Add, Add> b = EntityTestKit.of(TALLY, "n");

  private ReactionTestKit reacting(Reaction<Add, Count> reaction) {
    order.at("n").run(new Add(1));
    order.makeFinal();
    return ReactionTestKit.create()
        .add(ORDER.onFinal("next", Add.class, reaction), "o", order)
        .add(TALLY, "a", a)
        .add(TALLY, "b", b);
  }

  private List<Integer> values() {
    return Stream.of(order, a, b).map(kit -> kit.at("n").state().value()).toList();
  }

  private static Batch batch(int forOrder, String tally, int amount) {
    Batch batch = new Batch();
    batch.add(ORDER, "o", new Add(forOrder));
    batch.add(TALLY, tally, new Add(amount));
    return batch;
  }

  @Test
  void aStepIsNotTakenForTheOneThatCameFirstInAnEarlierAttempt() {
    ReactionTestKit reactions =
        reacting((_, at) ->
            at.get(TALLY, "a")
                .thenCompose(count ->
                    count.value() == 0
                        ? at.run("first", TALLY, "a", new Add(1))
                        : at.run("second", TALLY, "a", new Add(10))));
    for (int attempt = 0; attempt < 3; attempt++) {
      reactions.forgetProgress().runDue();
    }
    assertThat(values()).containsExactly(1, 11, 0);
  }

  @Test
  void aCommandAfterAReadNeedsAStep() {
    ReactionTestKit reactions =
        reacting((_, at) -> at.get(TALLY, "a").thenCompose(_ -> at.run(TALLY, "a", new Add(1))));
    assertThatThrownBy(reactions::runDue).hasMessageContaining("tally/a follows a read");
    assertThat(values()).containsExactly(1, 0, 0);
  }

  @Test
  void aStepHasOneCommandForEachEntity() {
    ReactionTestKit reactions =
        reacting((_, at) -> {
          at.run("add", TALLY, "a", new Add(1));
          at.run("add", TALLY, "a", new Add(1));
          at.run("add", TALLY, "b", new Add(2));
          return at.run("add", TALLY, "a", new Add(2));
        });
    assertThatThrownBy(reactions::runDue)
        .hasMessageContaining("two different commands for tally/a");
    assertThat(values()).containsExactly(1, 1, 2);
  }

  @Test
  void aBatchIsAllOrNothingAndTakesEffectOnce() {
    List<Integer> results = new ArrayList<>();
    ReactionTestKit reactions =
        reacting((_, at) ->
            at.run("take", batch(1, "a", -1))
                .thenApply(result -> results.add(result.answers().size())));
    assertThatThrownBy(reactions::runDue).hasMessageContainingAll("part 1", "too few");
    assertThat(values()).containsExactly(1, 0, 0);

    a.at("n").run(new Add(1));
    reactions.runDue();
    reactions.forgetProgress().runDue();
    assertThat(values()).containsExactly(2, 0, 0);
    assertThat(results).containsExactly(2, 2);
  }

  @Test
  void aRetryWithOtherEntitiesIsRefused() {
    ReactionTestKit reactions =
        reacting((_, at) ->
            at.get(TALLY, "a")
                .thenCompose(
                    count -> at.run("assign", batch(1, count.value() == 0 ? "a" : "b", 1))));
    reactions.runDue();
    assertThatThrownBy(reactions.forgetProgress()::runDue)
        .cause()
        .cause()
        .isInstanceOfSatisfying(
            BatchRefusedException.class,
            it -> assertThat(it.code()).isEqualTo(RefusalCodes.STEP_DONE));
    assertThat(values()).containsExactly(2, 1, 0);
  }

  @Test
  void aBatchWithoutTheOwnEntityMustNameThePartForWhichItRunsOnce() {
    Batch batch = new Batch();
    var first = batch.add(TALLY, "a", new Add(1));
    batch.add(TALLY, "b", new Add(1));
    AtomicBoolean isNamed = new AtomicBoolean();
    ReactionTestKit reactions =
        reacting((_, at) -> isNamed.get() ? at.run("move", batch, first) : at.run("move", batch));
    assertThatThrownBy(reactions::runDue).hasMessageContaining("has no command for order/o");

    isNamed.set(true);
    reactions.runDue();
    reactions.forgetProgress().runDue();
    assertThat(values()).containsExactly(1, 1, 1);
  }

  @Test
  void aBatchThatARetryCouldNotRecognizeFailsTheCallEvenIfItIsIgnored() {
    ReactionTestKit reactions =
        reacting((_, at) -> completedFuture(at.run("assign", batch(0, "a", 1))));
    assertThatThrownBy(reactions::runDue).hasMessageContaining("order/o wrote no event");
  }

  @Test
  void theTestSuppliesThePagesOfAQuery() {
    ReactionTestKit reactions =
        reacting((_, at) ->
            at.find(TALLY, new EntityQuery<String>() {})
                .thenCompose(id -> at.run("add", TALLY, id, new Add(1))));
    assertThatThrownBy(reactions::runDue).hasMessageContaining("use a ClusterTestKit");
    reactions.onFind(TALLY, _ -> "b").runDue();
    assertThat(values()).containsExactly(1, 0, 1);
  }
}
