package dev.converge.replica.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class SubscriptionTest implements Subscription.Subscriber, Scheduler {
  private final Queue<CompletableFuture<Boolean>> polls = new ArrayDeque<>();
  private final List<Boolean> failures = new ArrayList<>();
  private final Subscription subscription =
      new Subscription(
          this,
          new Subscription.Timing(
              Duration.ofSeconds(1), Duration.ofSeconds(4), Duration.ofSeconds(10)),
          this);
  private BooleanSupplier interest = () -> true;
  private long now;
  private boolean isOutOfMemory;

  @Override
  public CompletionStage<?> poll() {
    if (isOutOfMemory) {
      isOutOfMemory = false;
      throw new OutOfMemoryError();
    }
    CompletableFuture<Boolean> poll = new CompletableFuture<>();
    polls.add(poll);
    return poll;
  }

  @Override
  public boolean isInterested() {
    return interest.getAsBoolean();
  }

  @Override
  public void failed(Throwable cause, boolean isPastDeadline) {
    failures.add(isPastDeadline);
  }

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public void later(Duration delay, Runnable task) {
    now += delay.toNanos();
    task.run();
  }

  private void fail(int times) {
    for (int i = 0; i < times; i++) {
      polls.remove().completeExceptionally(new IllegalStateException());
    }
  }

  @Test
  void one_poll_is_in_flight_however_often_it_is_started() {
    subscription.start();
    subscription.start();
    polls.remove().complete(true);
    subscription.start();

    assertThat(polls).hasSize(1);
    assertThat(now).isEqualTo(Duration.ofSeconds(1).toNanos());
  }

  @Test
  void the_deadline_counts_from_the_last_success() {
    subscription.start();
    fail(4);
    polls.remove().complete(true);
    fail(1);

    assertThat(failures).containsExactly(false, false, false, true, false);
  }

  @Test
  void polling_pauses_without_interest_and_resumes_with_a_start() {
    subscription.start();
    interest = () -> false;
    polls.remove().complete(true);
    assertThat(polls).isEmpty();

    interest = () -> true;
    subscription.start();
    assertThat(polls).hasSize(1);
  }

  @Test
  void a_start_while_the_subscriber_reports_no_interest_is_not_lost() {
    interest =
        () -> {
          interest = () -> true;
          subscription.start();
          return false;
        };
    subscription.start();

    assertThat(polls).hasSize(1);
  }

  @Test
  void an_error_in_a_poll_is_followed_by_another_poll() {
    isOutOfMemory = true;
    subscription.start();

    assertThat(failures).hasSize(1);
    assertThat(polls).hasSize(1);
  }

  @Test
  void a_closed_subscription_sends_no_further_poll() {
    subscription.start();
    subscription.close();
    fail(1);
    subscription.start();

    assertThat(polls).isEmpty();
  }
}
