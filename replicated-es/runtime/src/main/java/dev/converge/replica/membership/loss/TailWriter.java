package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.membership.EventRecoveryPlan;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.Keys;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.loss.TailReader.Unit;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.replication.LostWrite;
import dev.converge.replica.replication.LostWrite.Dependence;
import dev.converge.replica.replication.UnrecoverableWriteException;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.wire.Erased;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes the lost events of one former incarnation again: entities in parallel, and the events of
 * each in order. A write that keeps failing blocks its entities. Their later writes may overtake it
 * if they cannot conflict, and if either their order is irrelevant or it will never return. The
 * escrows of a blocked batch return without it. Confined to the loop.
 */
final class TailWriter {
  private static final Logger LOG = Loggers.of(TailWriter.class);
  private static final Duration AFTER_ERROR = Duration.ofSeconds(1);
  private static final int ATTEMPTS = 3;

  /** A long fold takes many timeouts, but a handler that hangs must not keep the node down. */
  private static final int ATTEMPTS_WHILE_SLOW = 30;

  /** Which later writes wait behind the blocked ones of an entity, in ascending order. */
  private enum Hold {
    /** The blocked writes will never return, so only those that may conflict. */
    CONFLICTING,
    /** They may return, so also those whose order matters. */
    ORDERED,
    /** A later write has failed too, and each further attempt would delay the return. */
    ALL
  }

  private final MembershipContext context;
  private final boolean isOfAnotherSet;
  private final Map<String, BlockedEntity> resumed = new HashMap<>();
  private final Map<String, EventRecoveryPlan> plans = new HashMap<>();
  private final Map<String, BlockedEntity> blocked = new LinkedHashMap<>();
  private final Map<String, Hold> holds = new HashMap<>();

  /** Creates a writer for what an earlier attempt has left, or for everything if that is empty. */
  TailWriter(MembershipContext context, List<BlockedEntity> left, boolean isOfAnotherSet) {
    this.isOfAnotherSet = isOfAnotherSet;
    this.context = context;
    left.forEach(entity -> resumed.put(entity.key(), entity));
  }

  List<BlockedEntity> blocked() {
    return blocked.values().stream()
        .map(it -> new BlockedEntity(it.key(), it.from(), it.cause(), renamed(it.key())))
        .toList();
  }

  /** Starts these writes, and calls {@code next} when each is stored or blocked. */
  void write(List<Unit> units, Runnable next) {
    Map<String, CompletableFuture<?>> last = new HashMap<>();
    for (Unit whole : units) {
      Unit unit = resumed.isEmpty() ? whole : whole.only(key -> isLeft(whole, key));
      Set<String> keys = unit.events().keySet();
      if (!keys.isEmpty()) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        afterAll(
            keys.stream().map(last::get).filter(Objects::nonNull).toList(),
            () -> attempt(unit, 1, () -> done.complete(true)));
        keys.forEach(key -> last.put(key, done));
      }
    }
    afterAll(last.values(), next);
  }

  /** Returns whether the earlier attempt has left an entity's part of a write. */
  private boolean isLeft(Unit unit, String key) {
    BlockedEntity before = resumed.get(key);
    return before != null
        && before.from() <= unit.lsn()
        && (unit.damage() != null || !before.renamed().containsKey(firstOf(unit, key).dot()));
  }

  private static EventRecord firstOf(Unit unit, String key) {
    return Objects.requireNonNull(unit.events().get(key)).getFirst();
  }

  private void afterAll(Collection<? extends CompletableFuture<?>> writes, Runnable task) {
    CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
        .thenRun(() -> context.run(task));
  }

  private void attempt(Unit unit, int number, Runnable done) {
    if (unit.damage() != null) {
      block(unit, unit.damage(), Hold.ORDERED);
      done.run();
      return;
    }
    // An erasure does not depend on the events before it.
    List<String> behind =
        unit.events().keySet().stream()
            .filter(key -> holds.containsKey(key) && !Erased.isRecord(firstOf(unit, key)))
            .toList();
    Optional<String> obstacle = behind.stream().filter(key -> !mayOvertake(key)).findFirst();
    if (obstacle.isPresent()) {
      leave(unit, sharesBatch(obstacle.get()), Hold.ORDERED, done);
      return;
    }
    Consumer<Throwable> failed =
        error -> {
          if (number < attemptsAfter(error)) {
            LOG.debug("cannot recover row {} yet", unit.lsn(), error);
            context.later(AFTER_ERROR, () -> attempt(unit, number + 1, done));
          } else if (behind.isEmpty()) {
            String cause = Objects.requireNonNullElse(error.getMessage(), error.toString());
            leave(unit, cause, isForGood(error) ? Hold.CONFLICTING : Hold.ORDERED, done);
          } else {
            Hold earlier = Collections.max(behind.stream().map(holds::get).toList());
            leave(
                unit, sharesBatch(behind.getFirst()), isForGood(error) ? earlier : Hold.ALL, done);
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
          Unit rest = restAfterEscrows(unit, written);
          if (rest == null) {
            done.run();
          } else {
            attempt(rest, 1, done);
          }
        },
        failed);
  }

  private boolean mayOvertake(String key) {
    Hold hold = holds.get(key);
    return hold == Hold.CONFLICTING
        || (hold == Hold.ORDERED && context.host.dependenceOf(key) != Dependence.ORDER_AND_BATCH);
  }

  private static String sharesBatch(String key) {
    return "they share a batch with " + Keys.shown(key);
  }

  private boolean isEscrow(String key) {
    return context.host.dependenceOf(key) == Dependence.NONE;
  }

  /** Blocks a write, but tries its escrows by themselves. */
  private void leave(Unit unit, String cause, Hold hold, Runnable done) {
    Unit escrows = unit.only(this::isEscrow);
    Unit others = unit.only(key -> !escrows.events().containsKey(key));
    if (escrows.events().isEmpty() || others.events().isEmpty()) {
      block(unit, cause, hold);
      done.run();
    } else {
      block(others, cause, hold);
      attempt(escrows, 1, done);
    }
  }

  /**
   * Returns the other parts of a batch that has counted as a duplicate only because its escrows had
   * returned by themselves, before a crash; otherwise null.
   */
  private @Nullable Unit restAfterEscrows(Unit unit, Map<String, List<Dot>> written) {
    Unit rest = unit.only(key -> List.of().equals(written.get(key)));
    if (rest.events().isEmpty()) {
      return null;
    }
    List<String> found =
        written.keySet().stream().filter(key -> !rest.events().containsKey(key)).toList();
    return !found.isEmpty() && found.stream().allMatch(this::isEscrow) ? rest : null;
  }

  private static boolean isForGood(Throwable error) {
    return Failures.cause(error) instanceof UnrecoverableWriteException;
  }

  private static int attemptsAfter(Throwable error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof TimeoutException
          || (cause instanceof JournalException && !(cause instanceof DamagedRowException))) {
        return ATTEMPTS_WHILE_SLOW;
      }
    }
    return isForGood(error) ? 1 : ATTEMPTS;
  }

  private void block(Unit unit, String cause, Hold hold) {
    for (String key : unit.events().keySet()) {
      blocked.computeIfAbsent(key, _ -> new BlockedEntity(key, unit.lsn(), cause, Map.of()));
      holds.merge(key, hold, BinaryOperator.maxBy(Comparator.naturalOrder()));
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
        .forEach((key, events) -> {
          ReplicatedEvent<byte[]> first = events.get(0).event(events.get(0).payload());
          OriginId name = EventRecoveryPlan.originOf(first);
          parts.add(
              new LostWrite(
                  key,
                  planOf(key).fieldsOf(first, context.self(), isOfAnotherSet).isVoid()
                      ? events.stream().map(it -> it.with(it.fields().voided())).toList()
                      : events,
                  unit.isBatch() ? name.request() : name,
                  holds.containsKey(key) ? null : planOf(key).contextOf(first)));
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
