package dev.converge.node.changes.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CoalescedCallTest {
  private final List<CompletableFuture<Integer>> calls = new ArrayList<>();
  private final CoalescedCall<Integer> round =
      new CoalescedCall<>(
          () -> {
            CompletableFuture<Integer> call = new CompletableFuture<>();
            calls.add(call);
            return call;
          },
          Runnable::run);

  private CompletableFuture<Integer> ask() {
    return round.next().toCompletableFuture();
  }

  @Test
  void requestsDuringACallShareTheNextOneAndNeverItsOlderResult() {
    CompletableFuture<Integer> first = ask();
    List<CompletableFuture<Integer>> later = List.of(ask(), ask());

    calls.get(0).complete(1);
    assertThat(first.join()).isEqualTo(1);
    assertThat(later).noneMatch(CompletableFuture::isDone);

    calls.get(1).complete(2);
    assertThat(later).extracting(CompletableFuture::join).containsExactly(2, 2);
    assertThat(calls).hasSize(2);
  }

  @Test
  void aFailureEndsTheWaitingRequestsButNotLaterOnes() {
    List<CompletableFuture<Integer>> failing = List.of(ask(), ask());
    calls.get(0).completeExceptionally(new IllegalStateException());
    assertThat(failing).allMatch(CompletableFuture::isCompletedExceptionally);

    CompletableFuture<Integer> later = ask();
    calls.get(1).complete(2);
    assertThat(later.join()).isEqualTo(2);
  }
}
