package dev.converge.replica.entity.hooks;

import dev.converge.entity.internal.types.Keys;
import dev.converge.replica.entity.ChangeReceiver;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.logging.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;

/** The failing hooks of all logs that a node runs, by entity key; see FinalHooks. Thread-safe. */
public final class HookControl {
  private static final Logger LOG = Loggers.of(HookControl.class);

  /** A call that waits for longer than this depends on a failing call or on a lost node. */
  private static final Duration HELD_UP = ReactionOrder.GRACE.plusSeconds(2);

  private final EntityRuntime runtime;
  private final List<Hooks> groups;

  /** Creates the view for a node's entities. */
  public HookControl(EntityRuntime runtime) {
    this(runtime, groupsOf(runtime));
  }

  private HookControl(EntityRuntime runtime, List<Hooks> groups) {
    this.runtime = runtime;
    this.groups = groups;
  }

  private static List<Hooks> groupsOf(EntityRuntime runtime) {
    return runtime.hooks() instanceof HookGroups hooks ? hooks.all() : List.of();
  }

  /** Returns the sorted names of the reactions, and the empty string for the unnamed hooks. */
  public List<String> names() {
    return groups.stream().map(hooks -> hooks.group().name()).distinct().sorted().toList();
  }

  /** Returns the view of one of the {@link #names}. */
  public HookControl named(String name) {
    return new HookControl(
        runtime, groups.stream().filter(hooks -> hooks.group().name().equals(name)).toList());
  }

  private List<OriginHooks> logs() {
    return groups.stream().flatMap(hooks -> hooks.logs().stream()).toList();
  }

  /** Returns the number of waiting events. */
  public long waiting() {
    return logs().stream().mapToLong(log -> log.with(HookQueue::waiting)).sum();
  }

  /** Returns the entities whose last call failed. */
  public List<HookProgress.Failing> failing() {
    return logs().stream()
        .flatMap(log -> log.with(queue -> queue.failing().list()).stream())
        .filter(entity -> entity.error() != null)
        .toList();
  }

  /** Returns {key → reason} of the entities that have long waited for their earlier reactions. */
  public Map<String, String> heldUp() {
    long since = runtime.nanoTime() - HELD_UP.toNanos();
    Map<String, String> reasons = new TreeMap<>();
    logs().forEach(log -> reasons.putAll(log.with(queue -> queue.failing().deferredSince(since))));
    return reasons;
  }

  /** Retries an entity now; returns false if it is not on a list. */
  public boolean retry(String key) {
    boolean isListed = false;
    for (Hooks hooks : groups) {
      ChangeReceiver receiver = hooks.group().receiver();
      for (OriginHooks log : hooks.logs()) {
        boolean isFailing = log.with(queue -> queue.failing().retry(key, runtime.nanoTime()));
        if (isFailing && receiver != null) {
          receiver.retried();
        }
        isListed |= isFailing;
        log.turn();
      }
    }
    return isListed;
  }

  /** Gives up the failing event; completes when that is stored. */
  public CompletionStage<Long> skip(String key) {
    return skip(key, failing -> failing.skip(key, runtime.nanoTime()));
  }

  /** Gives up all waiting events; completes when that is stored. */
  public CompletionStage<Long> skipAll(String key) {
    return skip(key, failing -> failing.remove(key));
  }

  private CompletionStage<Long> skip(String key, ToLongFunction<RetrySchedule> skip) {
    CompletionStage<Long> total = CompletableFuture.completedFuture(0L);
    for (OriginHooks log : logs()) {
      long skipped = log.with(queue -> skip.applyAsLong(queue.failing()));
      if (skipped > 0) {
        LOG.warn("skipped the hook for {} events of {} as requested", skipped, Keys.shown(key));
        total = total.thenCombine(log.save(), (sum, _) -> sum + skipped);
        log.turn();
      }
    }
    return total;
  }
}
