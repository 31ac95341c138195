package dev.converge.node.storage;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.migration.MigrationAdapter;
import dev.converge.pekko.migration.OldEvent;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.migration.JdbcOldEvents;
import dev.converge.replica.migration.JournalTarget;
import dev.converge.replica.migration.Migration;
import dev.converge.replica.migration.MigrationProgress;
import dev.converge.replica.migration.MigrationTarget;
import dev.converge.replica.migration.OldEvents;
import dev.converge.replica.migration.ReplicatedMigration;
import dev.converge.replica.partition.PartitionLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Migrates an old journal into the database of a stopped node. */
public final class OfflineMigration {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private OfflineMigration() {}

  /**
   * Migrates all old entities whose persistence ids start with {@code prefix}.
   *
   * @param node whose database it is
   * @param region present if the node is a worker
   * @param layout the node's; each entity goes to the partition of its new id
   * @param type what they become; {@code adapter} makes its events
   * @param progress is told after each page
   * @return what was done
   * @throws StartupException if the node runs, or its database cannot be opened
   * @throws dev.converge.replica.migration.MigrationException if it cannot go on; what was done
   *     stays, and it can be run again
   * @throws InterruptedException if the thread is interrupted; it can be run again
   */
  public static <E, S> Migration.Report run(
      NodeConfig node,
      Optional<RegionSettings> region,
      PartitionLayout layout,
      OldEvents from,
      EntityType<?, E, S> type,
      MigrationAdapter<E> adapter,
      String prefix,
      Consumer<Migration.Report> progress)
      throws StartupException, InterruptedException {
    try (OfflineAccess access = OfflineAccess.begin(node, region);
        OfflineJournals journals = open(node, region, layout, access)) {
      Function<String, JournalTarget<E, ?>> targets = targets(journals, layout, type);
      MigrationTarget<E> target = (id, events) -> targets.apply(id).append(id, events);
      return new Migration<>(from, mapping(adapter, prefix), target, PATIENCE)
          .all(
              prefix,
              new MigrationProgress() {
                @Override
                public String doneUpTo() {
                  return "";
                }

                @Override
                public void done(String persistenceId) {
                  // what is there already counts once
                }

                @Override
                public void report(Migration.Report soFar) {
                  progress.accept(soFar);
                }
              });
    }
  }

  /** Works like {@link #run} for the journals of all replicas of Replicated Event Sourcing. */
  public static <E, S> Migration.Report runReplicated(
      NodeConfig node,
      Optional<RegionSettings> region,
      PartitionLayout layout,
      List<JdbcOldEvents> from,
      EntityType<?, E, S> type,
      MigrationAdapter<E> adapter,
      String prefix,
      Consumer<Migration.Report> progress)
      throws StartupException, InterruptedException {
    try (OfflineAccess access = OfflineAccess.begin(node, region);
        OfflineJournals journals = open(node, region, layout, access)) {
      return new ReplicatedMigration<>(
              from, mapping(adapter, prefix), targets(journals, layout, type), PATIENCE)
          .all(prefix, progress);
    }
  }

  private static OfflineJournals open(
      NodeConfig node,
      Optional<RegionSettings> region,
      PartitionLayout layout,
      OfflineAccess access)
      throws StartupException {
    if (region.isPresent()) {
      access.place(region.get(), layout);
      StoredLayout.requireOfRegion(node, layout);
    } else {
      StoredLayout.require(node, layout);
    }
    try (JournalGroup group = new JournalGroup(layout)) {
      RestoreMark.requireAbsent(node, layout, group);
    }
    return OfflineJournals.open(node, layout, NodeStorage::open);
  }

  private static <E, S> Function<String, JournalTarget<E, ?>> targets(
      OfflineJournals journals, PartitionLayout layout, EntityType<?, E, S> type) {
    NodeClock clock = new NodeClock(System::currentTimeMillis);
    List<JournalTarget<E, S>> targets = new ArrayList<>();
    for (JournalDatabase journal : journals.databases()) {
      targets.add(new JournalTarget<>(journal, type, clock));
    }
    return id -> targets.get(layout.partitionOf(id));
  }

  private static <E> Migration.Mapping<E> mapping(MigrationAdapter<E> adapter, String prefix) {
    return new Migration.Mapping<>() {
      @Override
      public Optional<String> id(String persistenceId) {
        return adapter.id(persistenceId, prefix);
      }

      @Override
      public Optional<E> event(OldEvent old) {
        return adapter.event(old);
      }
    };
  }
}
