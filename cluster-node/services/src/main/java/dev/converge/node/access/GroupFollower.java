package dev.converge.node.access;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.derived.JournalFollower;
import dev.converge.node.derived.ManagedFile;
import dev.converge.node.derived.Renewal;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.node.security.access.AccessRules;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.LocalRef;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The {@link GroupFile} of one opening of a partition. Thread-safe. */
final class GroupFollower extends JournalFollower<GroupUpdater> {
  private static final ManagedFile.Description DESCRIPTION =
      new ManagedFile.Description("the index of access groups", "users are not served");

  /** While devices wait for changes, commits are collected only this long. */
  private static final Duration LIVE_PAUSE = Duration.ofMillis(10);

  private static final Duration LIMIT = Duration.ofSeconds(3);
  private static final long REPORT_WAIT_MILLIS = 100;

  private final JournalDatabase journal;
  private final Path directory;
  private final AccessRules rules;
  private final NavigableMap<String, EntityType<?, ?, ?>> types;
  private final Map<String, IndexDefinition> indexes;
  private final GroupNotifier notifier;
  private final GrantingRows granting;
  private final GroupLag lag = new GroupLag(System::nanoTime);

  GroupFollower(
      Setup setup,
      AccessRules rules,
      NavigableMap<String, EntityType<?, ?, ?>> types,
      Map<String, IndexDefinition> indexes,
      GroupNotifier notifier) {
    super(setup, DESCRIPTION, types.keySet(), notifier.executor());
    this.journal = setup.partition().database();
    this.directory = setup.file().directory();
    this.rules = rules;
    this.types = types;
    this.indexes = indexes;
    this.notifier = notifier;
    this.granting = new GrantingRows(rules.grantingTypes(), notifier, REPORT_WAIT_MILLIS);
  }

  @Override
  protected GroupUpdater open() throws SQLException {
    GroupFile file =
        new GroupFile(
            directory,
            Renewal.of(journal),
            rules.hash(),
            indexes.keySet(),
            journal::held,
            journal.group());
    notifier.reopened();
    file.onStep((step, upTo) -> {
      lag.stepped();
      notifier.stepped(partition().id().number(), step, upTo);
    });
    return new GroupUpdater(
        file, partition(), rules, types, indexes, () -> !isClosed(), notifier::changed);
  }

  @Override
  protected Duration pause() {
    return notifier.isAwaited() ? LIVE_PAUSE : PAUSE;
  }

  @Override
  protected Optional<Duration> maintenanceInterval() {
    return Optional.of(GroupUpdater.PRUNE_EVERY);
  }

  @Override
  protected void onCommit(List<LogRow> rows) {
    granting.committed(rows);
  }

  @Override
  protected void onSkip(VersionVector held) {
    granting.skipTo(held);
  }

  /** Returns the positions that the file includes, once it has every change so far. */
  CompletionStage<VersionVector> catchUp() {
    return require(journal.held());
  }

  /** Works like {@link #catchUp}, but waits only for changes of entities that grant groups. */
  CompletionStage<VersionVector> catchUpWithGrants() {
    return granting.upTo(journal.held()).thenCompose(this::require);
  }

  private CompletionStage<VersionVector> require(VersionVector rows) {
    return reach(rows, LIMIT)
        .thenApply(isReached -> {
          VersionVector now = reached();
          if (!isReached || now == null) {
            if (!isWorking()) {
              throw unavailable(null);
            }
            lag.timedOut();
            throw lag.isStuck() ? unavailable(null) : GroupLag.failure();
          }
          LocalRef.requireConfirmed(journal);
          return now;
        });
  }

  private boolean isWorking() {
    return reached() != null && failure().isEmpty() && journal.missingData() == null;
  }

  /** Unlike {@link #catchUp}, this does not hurry the index, and ignores one that nobody needs. */
  CompletableFuture<?> routed() {
    return isWorking() && notifier.isAwaited()
        ? lag.await(() -> notifier.router(partition().id().number()).reach(journal.held()), LIMIT)
        : CompletableFuture.allOf();
  }

  /** Queries the complete file. Blocks. */
  <T> T read(GroupFile.Query<T> query) {
    GroupUpdater updater = updater();
    if (updater == null || reached() == null) {
      throw unavailable(null);
    }
    try {
      return updater.file().read(query);
    } catch (SQLException e) {
      rebuildIfDamaged(e);
      throw unavailable(e);
    }
  }

  /** Leaves the cause out of the message, which users can read. */
  private static EntityUnavailableException unavailable(@Nullable Throwable cause) {
    return new EntityUnavailableException(
        "this node's index of access groups is not up to date yet; retry, or use another node",
        cause);
  }
}
