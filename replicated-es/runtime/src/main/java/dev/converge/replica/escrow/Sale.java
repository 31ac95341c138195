package dev.converge.replica.escrow;

import dev.converge.entity.internal.escrow.Distribution;
import dev.converge.entity.internal.escrow.HolderCommand;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowCommand;
import dev.converge.pekko.RefusalCodes;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.batch.BatchRefusedException;
import dev.converge.replica.entity.CommandHook;
import dev.converge.replica.threads.Backoff;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A command or a batch that concerns escrows. If it lacks units, it asks the reachable nodes and
 * runs again. It is refused once they turn out not to have enough, or at its timeout. Thread-safe.
 */
final class Sale implements CommandHook.Call {
  private static final Backoff PAUSE_MILLIS = new Backoff(5, 200);

  private final Escrows escrows;
  private final IntPredicate isEscrowPart;
  private final long started;

  /** Of two sales that need the same units, the older gets them, so that one of them succeeds. */
  final long sinceMillis;

  /** The units that it needs, by id. */
  private final Map<String, Long> needs = new ConcurrentHashMap<>();

  private volatile Duration limit;
  private volatile int repeats;

  private Sale(Escrows escrows, IntPredicate isEscrowPart) {
    this.escrows = escrows;
    this.isEscrowPart = isEscrowPart;
    this.started = escrows.runtime.nanoTime();
    this.sinceMillis = escrows.runtime.clock().trustedMillis();
    this.limit = escrows.runtime.settings().askTimeout();
  }

  /** See {@link CommandHook#around}. */
  static <T> CompletionStage<T> run(
      Escrows escrows, IntPredicate isEscrowPart, Function<Sale, CompletionStage<T>> attempt) {
    Sale sale = new Sale(escrows, isEscrowPart);
    return sale.attempt(attempt, true).whenComplete((_, error) -> sale.ended(error));
  }

  private void ended(@Nullable Throwable error) {
    if (repeats > 0) {
      needs.keySet().forEach(id -> escrows.requests.leave(id, this));
    }
    if (error == null && !needs.isEmpty()) {
      (repeats == 0 ? escrows.local : escrows.waited).increment();
    } else if (error != null && lacksUnits(error)) {
      escrows.refused.increment();
    }
  }

  private boolean lacksUnits(Throwable error) {
    return isRefused(error, Escrow.SOLD_OUT) || isRefused(error, Escrow.HELD_ELSEWHERE);
  }

  /** An application's entity in the same batch may use the same codes. */
  private boolean isRefused(Throwable error, String code) {
    Throwable cause = Failures.cause(error);
    return RefusalCodes.of(cause).equals(code)
        && isEscrowPart.test(cause instanceof BatchRefusedException batch ? batch.part() : 0);
  }

  /** Notes what a command needs, and returns it as its entity takes it. */
  @Override
  public Object prepare(String id, Object given, RunOptions options) {
    if (!(given instanceof EscrowCommand command)) {
      return given; // its entity refuses it
    }
    limit = options.limit() == null ? limit : options.limit();
    long units = HolderCommand.unitsOf(command);
    if (units > 0) {
      needs.put(id, units);
    }
    return escrows.atNode(id, command, options);
  }

  @Override
  public @Nullable Duration limit(@Nullable Duration given) {
    return repeats == 0 ? given : left(limit);
  }

  private Duration left(Duration of) {
    long passed = escrows.runtime.nanoTime() - started;
    return Duration.ofNanos(Math.max(0, of.toNanos() - passed)).plusMillis(1);
  }

  private <T> CompletionStage<T> attempt(
      Function<Sale, CompletionStage<T>> attempt, boolean mayRepeat) {
    return Failures.attempt(() -> attempt.apply(this))
        .exceptionallyCompose(error -> {
          // The last attempt needs time too, so that its caller gets a refusal, not a timeout.
          Duration wait = left(limit.multipliedBy(3).dividedBy(4));
          if (mayRepeat
              && isRefused(error, Escrow.NOT_UPGRADED)
              && escrows.upgraded.mayBeComplete()) {
            return CompletableFuture.runAsync(() -> {}, pause(1 + nextRound()))
                .thenCompose(_ -> attempt(attempt, wait.toMillis() > 1));
          }
          // Even if it seems sold out, a peer may just have received stock.
          if (!mayRepeat || !lacksUnits(error)) {
            return CompletableFuture.failedFuture(error);
          }
          return gather(wait).thenCompose(mayHelp -> attempt(attempt, mayHelp));
        });
  }

  /** Asks for all missing units; completes with whether another round could succeed. */
  private CompletionStage<Boolean> gather(Duration wait) {
    Executor pause = pause(nextRound());
    List<String> ids = List.copyOf(needs.keySet());
    ids.forEach(id -> escrows.requests.join(id, this, needs.getOrDefault(id, 0L)));
    CompletableFuture<Boolean> mayHelp = new CompletableFuture<>();
    pause.execute(() -> {
      List<CompletableFuture<Boolean>> all = ids.stream().map(this::gather).toList();
      CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
          .whenComplete((_, error) ->
              mayHelp.complete(error == null && all.stream().allMatch(CompletableFuture::join)));
    });
    return mayHelp
        .completeOnTimeout(false, wait.toNanos(), TimeUnit.NANOSECONDS)
        .thenApply(may -> may && wait.toMillis() > 1);
  }

  /** Returns the number of earlier repeats. */
  private int nextRound() {
    int rounds = repeats; // the attempts of a sale never overlap
    repeats = rounds + 1;
    return rounds;
  }

  /** Peers give nothing while an older sale waits there, so later rounds slow down. */
  private Executor pause(int rounds) {
    return rounds == 0
        ? Runnable::run
        : Scheduler.on(escrows.runtime.executor())
            .delayed(Duration.ofMillis(PAUSE_MILLIS.pause(rounds - 1)));
  }

  private CompletableFuture<Boolean> gather(String id) {
    long amount = needs.getOrDefault(id, 0L);
    return escrows
        .view(id)
        .thenCompose(view ->
            view.canSell(amount) ? CompletableFuture.completedFuture(true) : ask(id, amount, view))
        .toCompletableFuture();
  }

  /** Completes as soon as the node has enough, so that a silent peer does not delay the sale. */
  private CompletionStage<Boolean> ask(String id, long amount, Distribution before) {
    boolean skipsPeer = escrows.expectsPeer();
    List<CompletionStage<?>> sources = new ArrayList<>();
    escrows.peers().values().forEach(peer -> sources.add(escrows.requests.ask(id, peer)));
    sources.add(escrows.requests.settle(id, before));
    CompletableFuture<Boolean> mayHelp = new CompletableFuture<>();
    CompletableFuture<?>[] checks =
        sources.stream()
            .map(source ->
                source
                    .thenCompose(_ -> escrows.view(id))
                    .thenApply(now -> now.canSell(amount) && mayHelp.complete(true))
                    .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(checks)
        .exceptionally(_ -> null) // a peer that is only slow is asked again
        .thenCompose(_ -> escrows.view(id))
        .whenComplete((now, error) ->
            mayHelp.complete(
                error == null
                    && (skipsPeer
                        || now.mayGet(amount, escrows.peers().keySet(), escrows.canFinalize())
                        || escrows.expectsPeer())));
    return mayHelp;
  }
}
