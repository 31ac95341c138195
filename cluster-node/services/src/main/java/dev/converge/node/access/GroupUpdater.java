package dev.converge.node.access;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.derived.PendingChanges;
import dev.converge.node.derived.Renewal;
import dev.converge.node.derived.Updater;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.AccessRules.Parent;
import dev.converge.node.security.access.Chain.Link;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.Partition;
import dev.converge.replica.entity.StateReader.Reading;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.logging.Loggers;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Applies the rules to entities, and writes the results into a {@link GroupFile}, which it owns.
 */
final class GroupUpdater implements Updater {
  static final Duration PRUNE_EVERY = Duration.ofMinutes(10);

  private static final Logger LOG = Loggers.of(GroupUpdater.class);

  /** The work in a slice of {@link Rewrites}, which takes a few milliseconds. */
  private static final int SLICE = 600;

  /** The entities in a step of building sort keys, which the requests of users wait for. */
  private static final int SORT_PAGE = 100;

  /** Far longer than a session can be silent. A new session compares sums instead. */
  private static final Duration DEPARTURES_KEPT = Duration.ofHours(1);

  private final GroupFile file;
  private final Partition partition;
  private final AccessRules rules;
  private final NavigableMap<String, EntityType<?, ?, ?>> types;
  private final Map<String, IndexDefinition> indexes;
  private final BooleanSupplier isWanted;
  private final Consumer<GroupChanges> listener;
  private final PassedLinks passedLinks;
  private final VersionVector heldAtOpening;

  /** The last unreadable entity that this process has tried again; null once it has tried all. */
  private @Nullable String retriedTo = "";

  /** Whether a rewrite was planned since the last slice. The file may hold one from the start. */
  private boolean hasPlanned = true;

  private boolean isRewriting;
  private boolean isSorting = true;

  private OptionalLong prunedAt = OptionalLong.empty();

  /**
   * Creates the updater of an open file.
   *
   * @param types the types that have rules, by name
   * @param indexes their sorted indexes, by id
   * @param listener is notified of each update, once it can be read
   */
  GroupUpdater(
      GroupFile file,
      Partition partition,
      AccessRules rules,
      NavigableMap<String, EntityType<?, ?, ?>> types,
      Map<String, IndexDefinition> indexes,
      BooleanSupplier isWanted,
      Consumer<GroupChanges> listener) {
    this.file = file;
    this.partition = partition;
    this.rules = rules;
    this.types = types;
    this.indexes = indexes;
    this.isWanted = isWanted;
    this.listener = listener;
    this.passedLinks = new PassedLinks(file, partition, rules);
    this.heldAtOpening = partition.database().held();
  }

  GroupFile file() {
    return file;
  }

  @Override
  public VersionVector upTo() {
    return file.upTo();
  }

  @Override
  public void update(
      Collection<String> keys, Map<String, PendingChanges.Change> known, VersionVector reached)
      throws SQLException {
    List<String> unread =
        known.entrySet().stream()
            .filter(it -> it.getValue().reading() == null && needsState(Keys.typeOf(it.getKey())))
            .map(Map.Entry::getKey)
            .limit(PAGE)
            .toList();
    partition
        .entities()
        .stateReader()
        .readLive(unread)
        .forEach((key, read) -> Objects.requireNonNull(known.get(key)).offer(read));
    write(keys, known, reached, file.buildAfter());
  }

  private boolean needsState(String type) {
    return rules.parent(type).filter(Parent::isLike).filter(it -> !it.cascades()).isEmpty();
  }

  @Override
  public Remaining build() throws SQLException {
    String after = file.buildAfter();
    if (!after.equals(GroupFile.BUILT)) {
      buildPage(after);
      return Remaining.REQUIRED;
    }
    String tried = retriedTo;
    if (tried != null) {
      KeyPage page = file.read(reads -> reads.unreadable(tried, PAGE));
      if (!page.keys().isEmpty() && !file.upTo().covers(heldAtOpening)) {
        // Cursors from before a crash cover the repeated steps, and would miss marks in them.
        return Remaining.REQUIRED;
      }
      update(page.keys(), Map.of(), file.upTo());
      retriedTo = page.end();
    }
    rewriteSome();
    if (retriedTo != null) {
      return Remaining.REQUIRED;
    }
    isSorting = isSorting && sortPage();
    return isRewriting || isSorting ? Remaining.BACKGROUND : Remaining.NOTHING;
  }

  /** Stores a page of keys for an index that is newer than the file; false if there is none. */
  private boolean sortPage() throws SQLException {
    List<SortKeys.Build> builds = file.read(reads -> reads.sortKeys().builds());
    if (builds.isEmpty()) {
      return false;
    }
    SortKeys.Build build = builds.get(0);
    EntityType<?, ?, ?> type = Objects.requireNonNull(indexes.get(build.index())).type();
    List<String> ids = partition.entities().ids(type, "", build.after(), SORT_PAGE);
    List<Judged> page =
        ids.stream().map(id -> judge(type, Keys.key(type.name(), id), null, file.upTo())).toList();
    file.write(
        file.upTo(),
        file.buildAfter(),
        writes -> {
          for (Judged entity : page) {
            writes.sortKeys().set(entity.key(), entity.sortKeys());
          }
          for (SortKeys.Build each : builds) {
            if (each.after().equals(build.after())
                && indexesOf(type).anyMatch(index -> index.id().equals(each.index()))) {
              writes
                  .sortKeys()
                  .advance(each.index(), ids.size() < SORT_PAGE ? "" : ids.get(SORT_PAGE - 1));
            }
          }
        });
    return true;
  }

  private Stream<IndexDefinition> indexesOf(EntityType<?, ?, ?> type) {
    return indexes.values().stream().filter(index -> index.type().name().equals(type.name()));
  }

  /** Leaves every doubtful case to the index itself, which also reports it. */
  private Map<String, List<byte[]>> sortKeys(
      EntityType<?, ?, ?> type, @Nullable Object state, boolean isComplete) {
    Map<String, List<byte[]>> keys = new HashMap<>();
    for (IndexDefinition index : indexesOf(type).toList()) {
      try {
        keys.put(
            index.id(),
            !isComplete ? SortKeys.UNSORTED : state == null ? List.of() : index.sortKeys(state));
      } catch (Throwable e) {
        UserCode.rethrowIfFatal(e);
        keys.put(index.id(), SortKeys.UNSORTED);
      }
    }
    return keys;
  }

  @Override
  public void maintain(long nanoTime) throws SQLException {
    if (prunedAt.isEmpty() || nanoTime - prunedAt.getAsLong() >= PRUNE_EVERY.toNanos()) {
      file.prune(System.currentTimeMillis() - DEPARTURES_KEPT.toMillis());
      prunedAt = OptionalLong.of(nanoTime);
    }
  }

  @Override
  public Renewal renewal() {
    return file.renewal();
  }

  @Override
  public void saveProgress() throws SQLException {
    file.saveProgress();
  }

  @Override
  public void close() {
    file.close();
  }

  private void buildPage(String after) throws SQLException {
    Map.Entry<String, EntityType<?, ?, ?>> type =
        types.ceilingEntry(after.isEmpty() ? "" : Keys.typeOf(after));
    List<String> keys = List.of();
    String next = GroupFile.BUILT;
    if (type != null) {
      String name = type.getKey();
      String afterId = after.startsWith(Keys.key(name, "")) ? Keys.idOf(after) : "";
      keys =
          partition.entities().ids(type.getValue(), "", afterId, PAGE).stream()
              .map(id -> Keys.key(name, id))
              .toList();
      String following = types.higherKey(name);
      if (keys.size() == PAGE) {
        next = keys.get(PAGE - 1);
      } else if (following != null) {
        next = Keys.key(following, "");
      }
    }
    write(keys, Map.of(), file.upTo(), next);
  }

  private void write(
      Collection<String> keys,
      Map<String, PendingChanges.Change> known,
      VersionVector reached,
      String buildAfter)
      throws SQLException {
    List<Judged> judged = new ArrayList<>();
    Set<String> erased = new HashSet<>();
    for (String key : keys) {
      EntityType<?, ?, ?> type = types.get(Keys.typeOf(key));
      if (type == null) {
        continue;
      }
      judged.add(judge(type, key, known.get(key), reached));
      if (partition.database().isErased(key)) {
        erased.add(key);
      }
    }
    if (judged.isEmpty() && buildAfter.equals(file.buildAfter())) {
      file.skipTo(reached);
      return;
    }
    if (erased.isEmpty()) {
      Optional<GroupChanges> deferred =
          file.defer(reached, reads -> Judged.groupsIfStored(judged, rules, reads));
      if (deferred.isPresent()) {
        listener.accept(deferred.get());
        return;
      }
    }
    listener.accept(
        file.write(
            reached,
            buildAfter,
            writes -> {
              for (Judged entity : judged) {
                hasPlanned |= entity.store(rules, writes);
              }
              if (!erased.isEmpty()) {
                writes.requireScrub();
              }
            }));
    if (!erased.isEmpty()) {
      file.scrubIfRequired();
    }
  }

  private Judged judge(
      EntityType<?, ?, ?> type,
      String key,
      PendingChanges.@Nullable Change known,
      VersionVector reached) {
    if (!isWanted.getAsBoolean()) {
      throw new CancellationException();
    }
    if (partition.database().isErased(key) || file.renewal().isGone(key)) {
      return new Judged(key, Link.none(key), Set.of(), Map.of(), true, sortKeys(type, null, true));
    }
    if (needsState(type.name())) {
      return judgeState(type, key, known, reached);
    }
    // Such an entity has no children and no rules of its own, so only an index needs its state.
    String parent = rules.link(type.name(), Keys.idOf(key), null).parent();
    Map<String, List<byte[]>> keys =
        indexesOf(type).findAny().isEmpty()
            ? Map.of()
            : judgeState(type, key, known, reached).sortKeys();
    return new Judged(
        key, new Link(key, Status.LIVE, null, parent), Set.of(), Map.of(), true, keys);
  }

  private Judged judgeState(
      EntityType<?, ?, ?> type,
      String key,
      PendingChanges.@Nullable Change known,
      VersionVector reached) {
    String id = Keys.idOf(key);
    Reading<?> reading = known == null ? null : known.reading();
    try {
      if (reading == null) {
        reading = partition.entities().stateReader().read(type, id, isWanted);
      }
      Object state = reading.state();
      Map<String, List<byte[]>> keys = sortKeys(type, state, reading.isComplete());
      return state == null
          ? new Judged(key, Link.none(key), Set.of(), Map.of(), reading.isComplete(), keys)
          : new Judged(
              key,
              rules.link(type.name(), id, state),
              passedLinks.of(type, key, state, known, reached),
              rules.grants(type.name(), id, state),
              reading.isComplete(),
              keys);
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      if (e instanceof CancellationException
          || (e instanceof EntityUnavailableException
              && e.getCause() instanceof JournalException)) {
        throw (RuntimeException) e;
      }
      LOG.warn(
          "{}/{} cannot be read, so it grants no groups until its next event, a repair or a"
              + " restart: {}",
          type.name(),
          id,
          e.toString());
      return new Judged(key, null, Set.of(), Map.of(), false, sortKeys(type, null, false));
    }
  }

  /** Each update runs one slice, so the requests of other users never wait for more. */
  private void rewriteSome() throws SQLException {
    if (hasPlanned || isRewriting) {
      AtomicBoolean hasMore = new AtomicBoolean();
      listener.accept(
          file.write(
              file.upTo(),
              file.buildAfter(),
              writes -> hasMore.set(writes.rewriteSome(SLICE, hasPlanned))));
      isRewriting = hasMore.get(); // only now, since the commit may fail
      hasPlanned = false;
    }
  }
}
