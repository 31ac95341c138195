package dev.converge.node.access;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.derived.JournalFollower;
import dev.converge.node.derived.ManagedFile;
import dev.converge.node.index.IndexDefinition;
import dev.converge.node.security.access.AccessRules;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.entity.LocalRef;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.membership.Handover;
import dev.converge.pekko.wire.LogRow;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The {@link GroupFile} of one opening of a partition. Thread-safe. */
final class GroupFollower extends JournalFollower<GroupUpdater> {
  private static final ManagedFile.Description DESCRIPTION =
      new ManagedFile.Description("the index of access groups", "users are not served");

  /** While devices wait for changes, commits are collected only this long. */
  private static final Duration LIVE_PAUSE = Duration.ofMillis(10);

  /** The message of a request that the index has not caught up with, although it advances. */
  static final String LAGS = "this node's index of access groups lags behind its writes; retry";

  /** An index that lags and has not advanced for so long is stuck, and callers should leave. */
  private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final Duration LIMIT = Duration.ofSeconds(3);
  private static final long REPORT_WAIT_MILLIS = 100;

  private final JournalDatabase journal;
  private final Path directory;
  private final AccessRules rules;
  private final NavigableMap<String, EntityType<?, ?, ?>> types;
  private final Map<String, IndexDefinition> indexes;
  private final GroupNotifier notifier;
  private final GrantingRows granting;

  /** When a request first timed out after the latest step. */
  private final AtomicReference<OptionalLong> behindSince =
      new AtomicReference<>(OptionalLong.empty());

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
            Handover.journalIdOf(journal),
            rules.hash(),
            indexes.keySet(),
            journal::held,
            journal.group());
    notifier.reopened();
    file.onStep(
        (step, upTo) -> {
          behindSince.set(OptionalLong.empty());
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
        .thenApply(
            isReached -> {
              VersionVector now = reached();
              if (!isReached || now == null) {
                throw isWorking() && !isStuck()
                    ? new EntityUnavailableException(LAGS, null)
                    : unavailable(null);
              }
              LocalRef.requireConfirmed(journal);
              return now;
            });
  }

  private boolean isWorking() {
    return reached() != null && failure().isEmpty() && journal.missingData() == null;
  }

  private boolean isStuck() {
    long now = System.nanoTime();
    OptionalLong since = behindSince.updateAndGet(it -> it.isEmpty() ? OptionalLong.of(now) : it);
    return now - since.orElseThrow() > STUCK_NANOS;
  }

  /** Unlike {@link #catchUp}, this does not hurry the index, and ignores one that nobody needs. */
  CompletableFuture<?> routed() {
    return isWorking() && notifier.isAwaited()
        ? notifier
            .router(partition().id().number())
            .reach(journal.held())
            .completeOnTimeout(null, LIMIT.toNanos(), TimeUnit.NANOSECONDS)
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
