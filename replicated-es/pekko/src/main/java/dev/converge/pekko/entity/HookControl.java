package dev.converge.pekko.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalHooks;
import dev.converge.pekko.peer.Keys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operator's view of the hooks that a node runs, across all of its logs. Thread-safe. */
public final class HookControl implements FinalHooks {
  private static final Logger LOG = LoggerFactory.getLogger(HookControl.class);

  private final EntityRuntime hosting;

  /** Creates the view for a node's entities. */
  public HookControl(EntityRuntime hosting) {
    this.hosting = hosting;
  }

  private Collection<OriginHooks> logs() {
    Hooks hooks = hosting.hooks();
    return hooks == null ? List.of() : hooks.logs();
  }

  @Override
  public long waiting() {
    return logs().stream().mapToLong(log -> log.with(HookQueue::waiting)).sum();
  }

  @Override
  public List<Failure> failures() {
    List<Failure> failures = new ArrayList<>();
    for (OriginHooks log : logs()) {
      for (HookProgress.Failing one : log.with(queue -> queue.failing().list())) {
        if (one.error() != null) {
          failures.add(
              new Failure(
                  new EntityKey(Keys.typeOf(one.key()), Keys.idOf(one.key())),
                  one.event() == null ? null : Dot.parse(one.event()),
                  one.waiting(),
                  Instant.ofEpochMilli(one.since()),
                  one.error()));
        }
      }
    }
    failures.sort(Comparator.comparing(Failure::entity));
    return failures;
  }

  @Override
  public boolean retry(EntityKey entity) {
    boolean isListed = false;
    for (OriginHooks log : logs()) {
      isListed |= log.with(queue -> queue.failing().retry(key(entity), hosting.nanoTime()));
      log.turn();
    }
    return isListed;
  }

  @Override
  public CompletionStage<Long> skip(EntityKey entity) {
    return skip(entity, failing -> failing.skip(key(entity), hosting.nanoTime()));
  }

  @Override
  public CompletionStage<Long> skipAll(EntityKey entity) {
    return skip(entity, failing -> failing.remove(key(entity)));
  }

  private CompletionStage<Long> skip(EntityKey entity, ToLongFunction<FailingEntities> skip) {
    CompletionStage<Long> total = CompletableFuture.completedFuture(0L);
    for (OriginHooks log : logs()) {
      long skipped = log.with(queue -> skip.applyAsLong(queue.failing()));
      if (skipped > 0) {
        LOG.warn("the hook is skipped for {} events of {}, on request", skipped, entity);
        total = total.thenCombine(log.save(), (sum, saved) -> sum + skipped);
        log.turn();
      }
    }
    return total;
  }

  private static String key(EntityKey entity) {
    return Keys.key(entity.type(), entity.id());
  }
}
