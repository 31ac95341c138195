package dev.converge.node.access;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.UserCode;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.derived.PendingChanges;
import dev.converge.node.derived.Updater;
import dev.converge.node.security.access.AccessRules;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.Partition;
import dev.converge.pekko.entity.StateReader.Reading;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.wire.Keys;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the rules to entities, and writes the results into a {@link GroupFile}, which it owns.
 */
final class GroupUpdater implements Updater {
  static final Duration PRUNE_EVERY = Duration.ofMinutes(10);

  private static final Logger LOG = LoggerFactory.getLogger(GroupUpdater.class);

  /** Far longer than a session can be silent. A new session compares sums instead. */
  private static final Duration DEPARTURES_KEPT = Duration.ofHours(1);

  /**
   * The result of the rules for a state.
   *
   * @param readers null if the state cannot be read
   */
  private record Judged(
      String key,
      @Nullable Set<String> readers,
      Map<String, Set<String>> grants,
      boolean isDeleted,
      boolean isComplete) {}

  private final GroupFile file;
  private final Partition partition;
  private final AccessRules rules;
  private final NavigableMap<String, EntityType<?, ?, ?>> types;
  private final BooleanSupplier isWanted;
  private final Consumer<GroupChanges> listener;

  /** The last unreadable entity that this process has tried again; null once it has tried all. */
  private @Nullable String retriedTo = "";

  private OptionalLong prunedAt = OptionalLong.empty();

  /**
   * Creates the updater of an open file.
   *
   * @param types the types that have rules, by name
   * @param listener is notified of each transaction, after its commit
   */
  GroupUpdater(
      GroupFile file,
      Partition partition,
      AccessRules rules,
      NavigableMap<String, EntityType<?, ?, ?>> types,
      BooleanSupplier isWanted,
      Consumer<GroupChanges> listener) {
    this.file = file;
    this.partition = partition;
    this.rules = rules;
    this.types = types;
    this.isWanted = isWanted;
    this.listener = listener;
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
    write(keys, known, reached, file.buildAfter());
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
      update(page.keys(), Map.of(), file.upTo());
      retriedTo = page.end();
    }
    return retriedTo == null ? Remaining.NOTHING : Remaining.REQUIRED;
  }

  @Override
  public void maintain(long nanoTime) throws SQLException {
    if (prunedAt.isEmpty() || nanoTime - prunedAt.getAsLong() >= PRUNE_EVERY.toNanos()) {
      file.prune(System.currentTimeMillis() - DEPARTURES_KEPT.toMillis());
      prunedAt = OptionalLong.of(nanoTime);
    }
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
    List<Judged> deciding = new ArrayList<>();
    List<String> following = new ArrayList<>();
    Set<String> erased = new HashSet<>();
    for (String key : keys) {
      EntityType<?, ?, ?> type = types.get(Keys.typeOf(key));
      if (type == null) {
        continue;
      }
      if (partition.database().isErased(key)) {
        erased.add(key);
        deciding.add(new Judged(key, Set.of(), Map.of(), false, true));
      } else if (rules.decidingType(type.name()).equals(type.name())) {
        deciding.add(judge(type, key, known.get(key)));
      } else {
        following.add(key);
      }
    }
    if (deciding.isEmpty() && following.isEmpty() && buildAfter.equals(file.buildAfter())) {
      file.skipTo(reached);
      return;
    }
    listener.accept(
        file.write(
            reached,
            buildAfter,
            writes -> {
              for (Judged entity : deciding) {
                store(entity, writes);
              }
              for (String key : following) {
                String decider = Keys.key(rules.decidingType(Keys.typeOf(key)), Keys.idOf(key));
                writes.setReaders(key, writes.readersOfFollowers(decider));
              }
            }));
    if (!erased.isEmpty()) {
      file.scrub();
    }
  }

  private Judged judge(
      EntityType<?, ?, ?> type, String key, PendingChanges.@Nullable Change known) {
    if (!isWanted.getAsBoolean()) {
      throw new CancellationException();
    }
    String id = Keys.idOf(key);
    Reading<?> reading = known == null ? null : known.reading();
    try {
      if (reading == null) {
        reading = partition.entities().stateReader().read(type, id, isWanted);
      }
      Object state = reading.state();
      return state == null
          ? new Judged(key, Set.of(), Map.of(), false, reading.isComplete())
          : new Judged(
              key,
              rules.readers(type.name(), id, state),
              rules.grants(type.name(), id, state),
              AccessRules.isDeleted(state),
              reading.isComplete());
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
      return new Judged(key, null, Map.of(), false, false);
    }
  }

  private void store(Judged entity, GroupWrites writes) throws SQLException {
    String type = Keys.typeOf(entity.key());
    String id = Keys.idOf(entity.key());
    writes.setUnreadable(entity.key(), !entity.isComplete());
    if (rules.grantingTypes().contains(type)) {
      writes.grant(entity.key(), entity.grants());
    }
    // The former readers of an unreadable entity are notified of its problem.
    Set<String> judged = entity.readers();
    Set<String> readers = judged == null ? writes.readers(entity.key()) : judged;
    boolean hasChanged = writes.setReaders(entity.key(), readers);
    for (EntityType<?, ?, ?> other : types.values()) {
      if (!other.name().equals(type) && rules.decidingType(other.name()).equals(type)) {
        hasChanged |= judged != null && writes.setDeleted(entity.key(), entity.isDeleted());
        if (hasChanged && partition.entities().ids(other, id, "", 1).contains(id)) {
          writes.setReaders(other.key(id), writes.readersOfFollowers(entity.key()));
        }
      }
    }
  }
}
