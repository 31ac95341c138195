package dev.converge.pekko.entity.hooks;

import com.typesafe.config.Config;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NamedReaction;
import dev.converge.pekko.entity.EntityRuntime;
import dev.converge.pekko.entity.HookRunner;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.wire.LogRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The hooks and reactions of a partition, with one {@link Hooks} for each lane. Thread-safe. */
public final class HookLanes implements HookRunner {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration STORE_LIMIT = Duration.ofSeconds(10);

  private final List<Hooks> lanes;
  private final Map<String, List<Hooks>> byType = new HashMap<>();

  private HookLanes(List<Hooks> lanes, Collection<EntityType<?, ?, ?>> types) {
    this.lanes = lanes;
    for (EntityType<?, ?, ?> type : types) {
      byType.put(type.name(), lanes.stream().filter(one -> one.lane().covers(type)).toList());
    }
  }

  /**
   * Records which types have hooks now, and resumes them. Blocks shortly on the database.
   *
   * @return null if no type has a hook or a reaction
   * @throws JournalException if the progress cannot be read
   */
  public static @Nullable HookLanes start(EntityRuntime hosting, Config config) {
    Collection<EntityType<?, ?, ?>> types = hosting.types().values();
    Map<HookLane, HookLedger> ledgers = new LinkedHashMap<>();
    deployUnnamed(hosting.log(), types, ledgers);
    deployNamed(hosting.log(), types, ledgers);
    ledgers.keySet().removeIf(lane -> types.stream().noneMatch(lane::covers));
    if (ledgers.isEmpty()) {
      return null;
    }
    Duration timeout =
        config.hasPath(HookCalls.TIMEOUT_SETTING)
            ? config.getDuration(HookCalls.TIMEOUT_SETTING)
            : DEFAULT_TIMEOUT;
    List<Hooks> lanes = new ArrayList<>();
    ReactionOrder order = new ReactionOrder(hosting);
    ledgers.forEach(
        (lane, ledger) ->
            lanes.add(
                new Hooks(
                    hosting,
                    ledger,
                    new HookCalls(hosting, lane, ledgers.size(), timeout, order))));
    lanes.stream().filter(one -> one.lane().isNamed()).forEach(order::add);
    return new HookLanes(List.copyOf(lanes), types);
  }

  private static void deployUnnamed(
      ReplicaLog log, Collection<EntityType<?, ?, ?>> types, Map<HookLane, HookLedger> into) {
    HookLane lane = HookLane.UNNAMED;
    boolean hasOnlyMarks = HookMarks.hasOnlyMarks(log);
    if (types.stream().noneMatch(lane::covers)
        && !hasOnlyMarks
        && HookMarks.report(log, lane) == null) {
      return;
    }
    HookLedger ledger = HookMarks.ledger(log, lane);
    ledger.deploy(types, lane, hasOnlyMarks ? VersionVector.empty() : log.held());
    if (hasOnlyMarks && !ledger.knows(log.self())) {
      ledger.put(log.self(), log.held().get(log.self()));
    }
    await(HookMarks.save(log, lane, ledger.report(true)));
    into.put(lane, ledger);
  }

  /** Also visits the lanes of removed reactions, so that they start anew if they come back. */
  private static void deployNamed(
      ReplicaLog log, Collection<EntityType<?, ?, ?>> types, Map<HookLane, HookLedger> into) {
    List<HookLane> stored = HookMarks.namedLanes(log);
    Set<HookLane> all = new LinkedHashSet<>(stored);
    for (EntityType<?, ?, ?> type : types) {
      for (NamedReaction<?, ?> reaction : NamedReaction.allOf(type)) {
        all.add(HookLane.of(reaction));
      }
    }
    if (all.size() > stored.size()) {
      // First, so that a crash cannot leave a start that no later deploy finds.
      await(HookMarks.saveNamedLanes(log, all));
    }
    List<HookLane> used = new ArrayList<>();
    for (HookLane lane : all) {
      HookLedger ledger = HookMarks.ledger(log, lane);
      ledger.deploy(types, lane, log.held());
      await(HookMarks.save(log, lane, ledger.report(true)));
      if (ledger.hasStarts()) {
        used.add(lane);
        into.put(lane, ledger);
      }
    }
    if (used.size() < all.size()) {
      await(HookMarks.saveNamedLanes(log, used));
    }
  }

  /** The starts must survive a crash, or the events written until then would count as past. */
  private static void await(CompletionStage<Void> stored) {
    stored.toCompletableFuture().orTimeout(STORE_LIMIT.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  List<Hooks> all() {
    return lanes;
  }

  @Override
  public void committed(List<LogRow> rows) {
    lanes.forEach(lane -> lane.committed(rows));
  }

  @Override
  public void imported() {
    lanes.forEach(Hooks::imported);
  }

  @Override
  public void turn() {
    lanes.forEach(Hooks::turn);
  }

  @Override
  public void tick() {
    lanes.forEach(Hooks::tick);
  }

  @Override
  public long holdBehind(EntityType<?, ?, ?> type) {
    long lsn = Long.MAX_VALUE;
    for (Hooks lane : lanesOf(type)) {
      lsn = Math.min(lsn, lane.holdBehind());
    }
    return lsn;
  }

  @Override
  public boolean needs(EntityType<?, ?, ?> type, String key, VersionVector rows) {
    return lanesOf(type).stream().anyMatch(lane -> lane.needs(key, rows));
  }

  @Override
  public boolean covers(EntityType<?, ?, ?> type) {
    return !lanesOf(type).isEmpty();
  }

  private List<Hooks> lanesOf(EntityType<?, ?, ?> type) {
    return byType.getOrDefault(type.name(), List.of());
  }

  @Override
  public CompletionStage<Void> stop() {
    return CompletableFuture.allOf(
        lanes.stream()
            .map(lane -> lane.stop().toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }
}
