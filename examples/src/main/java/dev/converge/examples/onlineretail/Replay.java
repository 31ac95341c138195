package dev.converge.examples.onlineretail;

import dev.converge.examples.Await;
import dev.converge.examples.onlineretail.ReplayPlan.Write;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A single-use replay that writes all carts, waits for convergence, verifies the carts and prints a
 * report.
 */
final class Replay {
  /** The number of most recently written carts used to measure the convergence time. */
  private static final int LAST = 100;

  private static final int SHOWN = 10;
  private static final int READS_AT_A_TIME = 32;

  private final Shop shop;
  private final ReplayPlan plan;
  private final List<Basket> baskets;
  private final int concurrency;
  private final int timeoutSeconds;
  private final PrintWriter out;
  private final boolean terminal;

  Replay(
      Shop shop,
      ReplayPlan plan,
      List<Basket> baskets,
      int concurrency,
      int timeoutSeconds,
      PrintWriter out,
      boolean terminal) {
    this.shop = shop;
    this.plan = plan;
    this.baskets = List.copyOf(baskets);
    this.concurrency = concurrency;
    this.timeoutSeconds = timeoutSeconds;
    this.out = out;
    this.terminal = terminal;
  }

  /** Runs the replay and returns whether all nodes hold the expected carts. */
  boolean run() throws InterruptedException {
    List<List<Write>> writes = baskets.stream().map(plan::writes).toList();
    long commands =
        writes.stream().flatMap(List::stream).mapToLong(write -> write.adds().size()).sum();
    long split = writes.stream().filter(w -> w.size() > 1).count();
    say(
        String.format(
            Locale.ROOT,
            "%,d baskets, %,d of them written on two nodes concurrently: %,d commands through %d nodes.",
            baskets.size(),
            split,
            commands,
            shop.nodes()));

    long start = System.nanoTime();
    ProgressBar progress = new ProgressBar(out, terminal, "writing", commands);
    Bounded.forEach(writes, concurrency, cart -> write(cart, progress));
    long written = System.nanoTime();

    List<Basket> last = baskets.subList(Math.max(0, baskets.size() - LAST), baskets.size());
    Await.until(Duration.ofSeconds(timeoutSeconds), () -> differing(last, () -> {}), List::isEmpty);
    long converged = System.nanoTime();

    ProgressBar checking =
        new ProgressBar(out, terminal, "checking", (long) baskets.size() * shop.nodes());
    List<Basket> late = differing(baskets, checking::step);
    if (!late.isEmpty()) {
      List<Basket> again = late;
      late =
          Await.until(
              Duration.ofSeconds(timeoutSeconds), () -> differing(again, () -> {}), List::isEmpty);
      converged = System.nanoTime();
    }
    return report(late, commands, written - start, converged - written);
  }

  private CompletableFuture<?> write(List<Write> cart, ProgressBar progress) {
    return CompletableFuture.allOf(
        cart.stream()
            .map(write -> shop.write(write, progress::step))
            .toArray(CompletableFuture<?>[]::new));
  }

  private boolean report(List<Basket> late, long commands, long writing, long converging)
      throws InterruptedException {
    List<Difference> differences = differences(late, () -> {});
    differences.stream().limit(SHOWN).forEach(difference -> say("  %s".formatted(difference)));
    if (differences.size() > SHOWN) {
      say(String.format(Locale.ROOT, "  and %,d more", differences.size() - SHOWN));
    }
    double seconds = writing / 1e9;
    say(String.format(Locale.ROOT, "%,d differences", differences.size()));
    say(
        String.format(
            Locale.ROOT,
            "throughput: %,.0f commands/s (%,d in %.1f s)",
            commands / seconds,
            commands,
            seconds));
    if (differences.isEmpty()) {
      say(String.format(Locale.ROOT, "convergence: %.2f s after the last write", converging / 1e9));
    } else {
      say("convergence: not reached within %s s after the last write".formatted(timeoutSeconds));
    }
    return differences.isEmpty();
  }

  private List<Basket> differing(List<Basket> some, Runnable step) {
    ConcurrentLinkedQueue<Basket> differing = new ConcurrentLinkedQueue<>();
    try {
      compare(
          some,
          step,
          (basket, differences) -> {
            if (!differences.isEmpty()) {
              differing.add(basket);
            }
          });
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CompletionException(e);
    }
    return differing.stream().distinct().toList();
  }

  private List<Difference> differences(List<Basket> some, Runnable step)
      throws InterruptedException {
    ConcurrentLinkedQueue<Difference> all = new ConcurrentLinkedQueue<>();
    compare(some, step, (basket, differences) -> all.addAll(differences));
    return List.copyOf(all);
  }

  private interface Found {
    void at(Basket basket, List<Difference> differences);
  }

  private void compare(List<Basket> some, Runnable step, Found found) throws InterruptedException {
    record Look(Basket basket, int node) {}
    List<Look> looks = new ArrayList<>();
    for (Basket basket : some) {
      for (int node = 0; node < shop.nodes(); node++) {
        looks.add(new Look(basket, node));
      }
    }
    Bounded.forEach(
        looks,
        READS_AT_A_TIME,
        look ->
            shop.differences(
                    look.node(), plan.cart(look.basket()), ReplayPlan.expected(look.basket()))
                .thenAccept(differences -> found.at(look.basket(), differences))
                .thenRun(step));
  }

  private void say(String line) {
    out.println(line);
    out.flush();
  }
}
