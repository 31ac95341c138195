package dev.converge.pekko.membership;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.membership.EventRecoveryPlan;
import dev.converge.pekko.journal.DamagedRowException;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.membership.TailReader.Unit;
import dev.converge.pekko.replication.LostWrite;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.types.EventRecord;
import dev.converge.pekko.types.Keys;
import dev.converge.pekko.wire.Erased;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the lost events of one former incarnation again: entities in parallel, and the events of
 * each in order. A write that keeps failing blocks the later ones of its entities. Confined to the
 * loop.
 */
final class TailWriter {
  private static final Logger LOG = LoggerFactory.getLogger(TailWriter.class);
  private static final Duration AFTER_ERROR = Duration.ofSeconds(1);
  private static final int ATTEMPTS = 3;

  /** A long fold takes many timeouts, but a handler that hangs must not keep the node down. */
  private static final int ATTEMPTS_WHILE_SLOW = 30;

  private final MembershipContext context;
  private final boolean isOfAnotherSet;
  private final Map<String, BlockedEntity> resumed = new HashMap<>();
  private final Map<String, EventRecoveryPlan> plans = new HashMap<>();
  private final Map<String, BlockedEntity> blocked = new LinkedHashMap<>();

  /** Creates a writer for what an earlier attempt has left, or for everything if that is empty. */
  TailWriter(MembershipContext context, List<BlockedEntity> left, boolean isOfAnotherSet) {
    this.isOfAnotherSet = isOfAnotherSet;
    this.context = context;
    left.forEach(entity -> resumed.put(entity.key(), entity));
  }

  List<BlockedEntity> blocked() {
    return List.copyOf(blocked.values());
  }

  /** Starts these writes, and calls {@code next} when each is stored or blocked. */
  void write(List<Unit> units, Runnable next) {
    Map<String, CompletableFuture<?>> last = new HashMap<>();
    for (Unit unit : units) {
      Set<String> keys = unit.events().keySet();
      if (resumed.isEmpty()
          || keys.stream()
              .map(resumed::get)
              .anyMatch(it -> it != null && it.from() <= unit.lsn())) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        afterAll(
            keys.stream().map(last::get).filter(Objects::nonNull).toList(),
            () -> attempt(unit, 1, () -> done.complete(true)));
        keys.forEach(key -> last.put(key, done));
      }
    }
    afterAll(last.values(), next);
  }

  private void afterAll(Collection<? extends CompletableFuture<?>> writes, Runnable task) {
    CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
        .thenRun(() -> context.run(task));
  }

  private void attempt(Unit unit, int number, Runnable done) {
    String obstacle = obstacle(unit);
    if (obstacle != null) {
      block(unit, obstacle);
      done.run();
      return;
    }
    Consumer<Throwable> failed =
        error -> {
          if (number < attemptsAfter(error)) {
            LOG.debug("cannot recover row {} yet", unit.lsn(), error);
            context.later(AFTER_ERROR, () -> attempt(unit, number + 1, done));
          } else {
            block(unit, Objects.requireNonNullElse(error.getMessage(), error.toString()));
            done.run();
          }
        };
    for (String key : unit.events().keySet()) {
      if (!plans.containsKey(key)) {
        context.then(
            Failures.attempt(() -> context.host.dots(key)),
            dots -> {
              plans.put(key, new EventRecoveryPlan(dots, renamed(key)));
              attempt(unit, number, done);
            },
            failed);
        return;
      }
    }
    context.then(
        Failures.attempt(() -> store(unit)),
        written -> {
          unit.events()
              .forEach(
                  (key, events) -> cameBack(key, events, written.getOrDefault(key, List.of())));
          done.run();
        },
        failed);
  }

  private @Nullable String obstacle(Unit unit) {
    if (unit.damage() != null) {
      return unit.damage();
    }
    // An erasure does not depend on the events before it.
    return unit.events().entrySet().stream()
        .filter(
            part -> blocked.containsKey(part.getKey()) && !Erased.isRecord(part.getValue().get(0)))
        .map(part -> "they share a batch with " + Keys.shown(part.getKey()))
        .findFirst()
        .orElse(null);
  }

  private static int attemptsAfter(Throwable error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof TimeoutException
          || (cause instanceof JournalException && !(cause instanceof DamagedRowException))) {
        return ATTEMPTS_WHILE_SLOW;
      }
    }
    return ATTEMPTS;
  }

  private void block(Unit unit, String cause) {
    for (String key : unit.events().keySet()) {
      blocked.computeIfAbsent(key, it -> new BlockedEntity(key, unit.lsn(), cause, renamed(key)));
    }
  }

  private Map<Dot, Dot> renamed(String key) {
    BlockedEntity before = resumed.get(key);
    return plans.containsKey(key)
        ? planOf(key).renamed()
        : before == null ? Map.of() : before.renamed();
  }

  private EventRecoveryPlan planOf(String key) {
    return Objects.requireNonNull(plans.get(key));
  }

  private CompletionStage<Map<String, List<Dot>>> store(Unit unit) {
    List<LostWrite> parts = new ArrayList<>();
    unit.events()
        .forEach(
            (key, events) -> {
              ReplicatedEvent<byte[]> first = events.get(0).event(events.get(0).payload());
              OriginId name = EventRecoveryPlan.originOf(first);
              parts.add(
                  new LostWrite(
                      key,
                      planOf(key).fieldsOf(first, context.self(), isOfAnotherSet).isVoid()
                          ? events.stream().map(it -> it.with(it.fields().voided())).toList()
                          : events,
                      unit.isBatch() ? name.request() : name,
                      planOf(key).contextOf(first)));
            });
    if (unit.isBatch()) {
      return context.host.recover(parts);
    }
    LostWrite only = parts.get(0);
    return context
        .host
        .recover(only.key(), only.events().get(0), only.name(), only.seen())
        .thenApply(dot -> Map.of(only.key(), List.of(dot)));
  }

  /** Another execution of a batch, which counts in its place, may have fewer events. */
  private void cameBack(String key, List<EventRecord> events, List<Dot> dots) {
    for (int i = 0; i < events.size() && !dots.isEmpty(); i++) {
      EventRecord old = events.get(i);
      planOf(key).cameBack(old.event(old.payload()), dots.get(Math.min(i, dots.size() - 1)));
    }
  }
}
