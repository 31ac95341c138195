package dev.converge.replica.entity.hooks;

import com.typesafe.config.Config;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.NamedReaction;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.replica.entity.ChangeReceiver;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.HookRunner;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.wire.LogRow;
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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The hooks and reactions of a partition, with one {@link Hooks} for each group. Thread-safe. */
public final class HookGroups implements HookRunner {
  private static final Logger LOG = Loggers.of(HookGroups.class);
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration STORE_LIMIT = Duration.ofSeconds(10);

  private final List<Hooks> groups;
  private final Map<String, List<Hooks>> byType = new HashMap<>();

  private HookGroups(List<Hooks> groups, Collection<EntityType<?, ?, ?>> types) {
    this.groups = groups;
    for (EntityType<?, ?, ?> type : types) {
      byType.put(type.name(), groups.stream().filter(one -> one.group().covers(type)).toList());
    }
  }

  /**
   * Records which types have hooks now, and resumes them. Blocks shortly on the database.
   *
   * @param names returns the display name of a replica
   * @return null if no type has a hook or a reaction
   * @throws JournalException if the progress cannot be read
   * @throws IncompatibleDataException if a hook was removed while failed calls wait for it
   */
  public static @Nullable HookGroups start(
      EntityRuntime runtime, Config config, Function<ReplicaId, String> names) {
    Collection<EntityType<?, ?, ?>> types = runtime.types().values();
    Map<HookGroup, HookLedger> ledgers = new LinkedHashMap<>();
    deployUnnamed(runtime.log(), types, ledgers);
    deployNamed(runtime.log(), types, runtime.shared().receivers(), ledgers);
    ledgers.keySet().removeIf(group -> types.stream().noneMatch(group::covers));
    if (ledgers.isEmpty()) {
      return null;
    }
    Duration timeout =
        config.hasPath(HookCalls.TIMEOUT_SETTING)
            ? config.getDuration(HookCalls.TIMEOUT_SETTING)
            : DEFAULT_TIMEOUT;
    List<Hooks> groups = new ArrayList<>();
    ReactionOrder order = new ReactionOrder(runtime);
    ledgers.forEach((group, ledger) ->
        groups.add(
            new Hooks(
                runtime,
                ledger,
                new HookCalls(runtime, group, ledgers.size(), timeout, order, names))));
    groups.stream()
        .filter(one -> one.group().isNamed() && one.group().receiver() == null)
        .forEach(order::add);
    return new HookGroups(List.copyOf(groups), types);
  }

  private static void deployUnnamed(
      ReplicaLog log, Collection<EntityType<?, ?, ?>> types, Map<HookGroup, HookLedger> into) {
    HookGroup group = HookGroup.UNNAMED;
    boolean hasOnlyMarks = HookMarks.hasOnlyMarks(log);
    if (types.stream().noneMatch(group::covers)
        && !hasOnlyMarks
        && HookMarks.report(log, group) == null) {
      return;
    }
    HookLedger ledger = HookMarks.ledger(log, group);
    checkRemovals(log, types, group, ledger);
    ledger.deploy(types, group, hasOnlyMarks ? VersionVector.empty() : log.held());
    if (hasOnlyMarks && !ledger.knows(log.self())) {
      ledger.put(log.self(), log.held().get(log.self()));
    }
    await(HookMarks.save(log, group, ledger.report(true)));
    into.put(group, ledger);
  }

  /** Also visits the groups of removed reactions, so that they start anew if they come back. */
  private static void deployNamed(
      ReplicaLog log,
      Collection<EntityType<?, ?, ?>> types,
      List<ChangeReceiver> receivers,
      Map<HookGroup, HookLedger> into) {
    List<HookGroup> stored = HookMarks.namedGroups(log);
    Set<HookGroup> all = new LinkedHashSet<>(stored);
    for (ChangeReceiver receiver : receivers) {
      HookGroup group = HookGroup.of(receiver);
      all.remove(HookGroup.parse(group.id())); // the stored form does not know its receiver
      all.add(group);
    }
    for (EntityType<?, ?, ?> type : types) {
      for (NamedReaction<?, ?> reaction : type.options().reactions()) {
        all.add(HookGroup.of(reaction));
      }
    }
    if (all.size() > stored.size()) {
      // First, so that a crash cannot leave a start that no later deploy finds.
      await(HookMarks.saveNamedGroups(log, all));
    }
    List<HookGroup> used = new ArrayList<>();
    for (HookGroup group : all) {
      HookLedger ledger = HookMarks.ledger(log, group);
      checkRemovals(log, types, group, ledger);
      ledger.deploy(types, group, log.held());
      await(HookMarks.save(log, group, ledger.report(true)));
      if (ledger.hasStarts()) {
        used.add(group);
        into.put(group, ledger);
      }
    }
    if (used.size() < all.size()) {
      await(HookMarks.saveNamedGroups(log, used));
    }
  }

  /**
   * Refuses a deploy that would drop a backlog in this node's log. Calls that are merely not due
   * yet exist at any stop under load, so they cannot prevent a removal.
   */
  private static void checkRemovals(
      ReplicaLog log, Collection<EntityType<?, ?, ?>> types, HookGroup group, HookLedger ledger) {
    for (EntityType<?, ?, ?> type : types) {
      if (group.covers(type) || !ledger.hasStart(type.name())) {
        continue;
      }
      String removal = group.shown() + " of type '" + type.name() + "' was removed or changed";
      long waiting =
          ledger.progress(log.self()).failing().stream()
              .filter(entity -> Keys.typeOf(entity.key()).equals(type.name()))
              .mapToLong(HookProgress.Failing::waiting)
              .sum();
      if (waiting > 0) {
        throw new IncompatibleDataException(
            (removal + ", which would drop " + waiting + " pending calls; start with it as before")
                + " until they are delivered, or give them up there with"
                + " 'converge hooks skip TYPE ID --all'",
            null);
      }
      LOG.warn("{}; any calls that it had not received yet are dropped", removal);
    }
  }

  /** The starts must survive a crash, or the events written until then would count as past. */
  private static void await(CompletionStage<Void> stored) {
    stored.toCompletableFuture().orTimeout(STORE_LIMIT.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  List<Hooks> all() {
    return groups;
  }

  @Override
  public void committed(List<LogRow> rows) {
    groups.forEach(group -> group.committed(rows));
  }

  @Override
  public void imported() {
    groups.forEach(Hooks::imported);
  }

  @Override
  public void turn() {
    groups.forEach(Hooks::turn);
  }

  @Override
  public void tick() {
    groups.forEach(Hooks::tick);
  }

  @Override
  public long holdBehind(EntityType<?, ?, ?> type) {
    long lsn = Long.MAX_VALUE;
    for (Hooks group : groupsOf(type)) {
      lsn = Math.min(lsn, group.holdBehind());
    }
    return lsn;
  }

  @Override
  public boolean needs(EntityType<?, ?, ?> type, String key, VersionVector rows) {
    return groupsOf(type).stream().anyMatch(group -> group.needs(key, rows));
  }

  @Override
  public boolean covers(EntityType<?, ?, ?> type) {
    return !groupsOf(type).isEmpty();
  }

  private List<Hooks> groupsOf(EntityType<?, ?, ?> type) {
    return byType.getOrDefault(type.name(), List.of());
  }

  @Override
  public CompletionStage<Void> stop() {
    return CompletableFuture.allOf(
        groups.stream()
            .map(group -> group.stop().toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }
}
