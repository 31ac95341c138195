package dev.converge.replica.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.entity.Outcomes;
import dev.converge.replica.feed.FeedPageBuilder.Deferred;
import dev.converge.replica.feed.FeedPageBuilder.Known;
import dev.converge.replica.feed.FeedPageBuilder.Lookup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeedPageBudgetTest {
  private boolean isLate;
  private final FeedPageBudget budget = new FeedPageBudget(true, () -> isLate);
  private int folds;
  private final CompletableFuture<Lookup> slowFold = new CompletableFuture<>();
  private final CompletableFuture<Lookup> first = lookUp(slowFold);

  private static Lookup states(int mebibytes) {
    return new Known(new Outcomes.Found<>(Map.of(), Set.of()), Map.of(), (long) mebibytes << 20);
  }

  private CompletableFuture<Lookup> lookUp(CompletableFuture<Lookup> fold) {
    return budget
        .lookUp(
            false,
            () -> {
              folds++;
              return fold;
            })
        .toCompletableFuture();
  }

  private CompletableFuture<Lookup> lookUpAtOnce(int mebibytes) {
    return lookUp(CompletableFuture.completedFuture(states(mebibytes)));
  }

  @Test
  void theFirstEntityCountsEvenIfItsFoldIsTheSlowest() {
    List<CompletableFuture<Lookup>> others =
        List.of(lookUpAtOnce(6), lookUpAtOnce(6), lookUpAtOnce(6));
    slowFold.complete(states(6));

    assertThat(first).isCompletedWithValue(states(6));
    assertThat(others.stream().map(CompletableFuture::join))
        .containsExactly(states(6), states(6), new Deferred());
  }

  @Test
  void aFirstEntityThatFillsThePageIsDeliveredAlone() {
    CompletableFuture<Lookup> second = lookUpAtOnce(1);
    slowFold.complete(states(40));

    assertThat(first).isCompletedWithValue(states(40));
    assertThat(second).isCompletedWithValue(new Deferred());
  }

  @Test
  void aLatePageLooksUpOnlyTheEntitiesOfItsFirstBatch() {
    var required = budget.lookUp(true, () -> CompletableFuture.completedFuture(states(0)));
    CompletableFuture<Lookup> other = lookUpAtOnce(0);
    isLate = true;
    slowFold.complete(states(0));

    assertThat(first).isCompletedWithValue(states(0));
    assertThat(required).isCompletedWithValue(states(0));
    assertThat(other).isCompletedWithValue(new Deferred());
  }

  @Test
  void aFailureOfTheFirstEntityDoesNotFailTheOthers() {
    CompletableFuture<Lookup> second = lookUpAtOnce(1);
    slowFold.completeExceptionally(new IllegalStateException("the fold failed"));

    assertThat(first).isCompletedExceptionally();
    assertThat(second).isCompletedWithValue(states(1));
  }

  @Test
  void largeStatesAreFoldedOneAtATimeAndOnlyWhileThereIsRoom() {
    slowFold.complete(states(6));
    CompletableFuture<Lookup> secondFold = new CompletableFuture<>();
    List<CompletableFuture<Lookup>> others =
        List.of(lookUp(secondFold), lookUpAtOnce(6), lookUpAtOnce(6), lookUpAtOnce(6));
    assertThat(folds).isEqualTo(2);
    secondFold.complete(states(6));

    assertThat(others.stream().map(CompletableFuture::join))
        .containsExactly(states(6), states(6), new Deferred(), new Deferred());
    assertThat(folds).isEqualTo(3);
  }

  @Test
  void withoutStatesSixteenLookUpsRunAtOnceAndAnyOfThemFreesTheNext() {
    FeedPageBudget ofEvents = new FeedPageBudget(false, () -> false);
    List<CompletableFuture<Lookup>> started = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      var unused =
          ofEvents.lookUp(
              false,
              () -> {
                started.add(new CompletableFuture<>());
                return started.get(started.size() - 1);
              });
    }
    assertThat(started).hasSize(16);
    started.get(7).complete(states(0));
    assertThat(started).hasSize(17);
  }

  @Test
  void aLongQueueOfImmediateLookUpsDoesNotOverflowTheStack() {
    List<CompletableFuture<Lookup>> others =
        Stream.generate(() -> lookUpAtOnce(0)).limit(20_000).toList();
    slowFold.complete(states(0));
    assertThat(others).allMatch(one -> states(0).equals(one.getNow(null)));
  }

  @Test
  void smallStatesAreFoldedConcurrently() {
    slowFold.complete(states(0));

    assertThat(lookUp(new CompletableFuture<>())).isNotDone();
    assertThat(lookUpAtOnce(0)).isCompletedWithValue(states(0));
  }
}
