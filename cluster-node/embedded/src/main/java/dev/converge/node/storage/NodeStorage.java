package dev.converge.node.storage;

import com.typesafe.config.Config;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.node.store.internal.StoreExpiry;
import dev.converge.pekko.Entities;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.DatabaseFile;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.journal.tables.UnfinishedRestore;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.lifecycle.Replication;
import dev.converge.replica.membership.loss.BootId;
import dev.converge.replica.membership.state.ReplicasSettings;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.peer.LinkSettings;
import dev.converge.replica.wire.PublicIncarnations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A translation of the node's configuration into database and replication settings. */
public final class NodeStorage {
  /** The subdirectory that has a directory for each partition. */
  static final String PARTITIONS = "partitions";

  private static final String ROOT = "partitioned";
  private static final String OFFLINE_HORIZON = "converge.entities.offline-horizon";
  private static final long CHECKPOINT_EVENTS = 1_000;
  private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(10);

  private NodeStorage() {}

  /**
   * Opens a partition's journal. Call {@link StoredLayout#require} first.
   *
   * @throws JournalException if that is not possible, or a backup was put there in part only
   */
  public static ReplicaHome open(
      NodeConfig config, PartitionId partition, LongSupplier incarnations, JournalGroup group) {
    ReplicaHome home = openUnfinished(config, partition, incarnations, group);
    try {
      if (UnfinishedRestore.isIn(home.database())) {
        throw new JournalException(
            "a restore into " + shown(config) + " was interrupted; run converge restore-from again",
            null);
      }
      return home;
    } catch (JournalException e) {
      home.close();
      throw e;
    }
  }

  /** Opens a partition's databases even if they hold a partly restored backup. */
  static ReplicaHome openUnfinished(
      NodeConfig config, PartitionId partition, LongSupplier incarnations, JournalGroup group) {
    if (!partition.isWhole()) {
      LayoutLocation.of(config).requirePresent(partition, group);
    }
    String name = partition.replicaName(config.name());
    LongSupplier published = () -> PublicIncarnations.of(incarnations.getAsLong());
    return isAtServer(config)
        ? ReplicaHome.at(
            RegionDatabases.serverOf(config, partition, group).ofPartition(partition),
            name,
            published,
            group)
        : ReplicaHome.open(localDir(config, partition), name, isFlushed(config), published, group);
  }

  /**
   * Opens the root journal of a node with several partitions, which has the events of the
   * application's own persistent actors. It is where a single partition's journal would be, but
   * under another name, so a release without partitions refuses it instead of starting empty.
   *
   * @throws JournalException if that is not possible
   */
  public static JournalDatabase openRoot(NodeConfig config, JournalGroup group) {
    return JournalDatabase.open(root(config), shownRoot(config), ROOT, () -> 1, group);
  }

  /** Opens the root journal for a moment, with threads and connections of its own. */
  public static JournalDatabase openRoot(NodeConfig config) {
    return JournalDatabase.open(root(config), shownRoot(config), ROOT, () -> 1);
  }

  private static DatabaseAddress root(NodeConfig config) {
    return isAtServer(config)
        ? server(config)
        : new DatabaseFile(config.dataDir(), "journal").address(isFlushed(config));
  }

  private static String shownRoot(NodeConfig config) {
    return "the root journal in " + shown(config);
  }

  static boolean isAtServer(NodeConfig config) {
    return config.database().kind() == DatabaseConfig.Kind.POSTGRESQL;
  }

  static DatabaseAddress server(NodeConfig config) {
    DatabaseConfig database = config.database();
    return DatabaseAddress.postgresql(database.url(), database.user(), database.password())
        .flushing(isFlushed(config));
  }

  /** Returns the folder of the database files; empty if the databases are on a server. */
  public static Optional<Path> folder(NodeConfig config) {
    return isAtServer(config) ? Optional.empty() : Optional.of(config.dataDir());
  }

  /** Returns the directory of a partition's local files, whatever the database. */
  public static Path localDir(NodeConfig config, PartitionId partition) {
    return below(config.dataDir(), partition);
  }

  /** Returns a partition's share of a directory: all of it if there is only one partition. */
  public static Path below(Path directory, PartitionId partition) {
    return partition.isWhole()
        ? directory
        : directory.resolve(PARTITIONS).resolve(Integer.toString(partition.number()));
  }

  /** Returns the data's location, for display. */
  static String shown(NodeConfig config) {
    return isAtServer(config) ? server(config).toString() : config.dataDir().toString();
  }

  /**
   * Returns whether the storage is empty, so that a backup can be restored into it. Changes
   * nothing.
   *
   * @throws JournalException if the database cannot be read
   */
  static boolean isEmpty(NodeConfig config) {
    if (isAtServer(config)) {
      return UnfinishedRestore.isPossibleAt(RegionDatabases.serverOf(config, PartitionId.WHOLE));
    }
    DatabaseFile journal = new DatabaseFile(config.dataDir(), "journal");
    return journal.exists()
        ? UnfinishedRestore.isPossibleAt(journal.address(isFlushed(config)))
        : !new DatabaseFile(config.dataDir(), "store").exists();
  }

  /**
   * Returns whether a partition has no journal, or only that of an interrupted restore. Changes
   * nothing.
   *
   * @throws JournalException if the database cannot be read
   */
  static boolean isEmpty(NodeConfig config, PartitionId partition) {
    if (partition.isWhole()) {
      return isEmpty(config);
    }
    if (!LayoutLocation.of(config).hasJournal(partition)) {
      return true;
    }
    return UnfinishedRestore.isPossibleAt(
        isAtServer(config)
            ? RegionDatabases.serverOf(config, partition).ofPartition(partition)
            : new DatabaseFile(localDir(config, partition), "journal").address(isFlushed(config)));
  }

  /** Opens the store's database; returns null if the store is not durable. */
  public static @Nullable StoreDatabase openStore(NodeConfig config) {
    if (!config.isStoreDurable()) {
      return null;
    }
    return isAtServer(config)
        ? StoreDatabase.at(Servers.named(server(config), config.name()))
        : StoreDatabase.open(config.dataDir(), isFlushed(config));
  }

  public static StoreExpiry expiry(NodeConfig config) {
    return new StoreExpiry(
        config.storeExpiry().stream()
            .map(one -> new StoreExpiry.Rule(one.prefix(), one.after()))
            .toList(),
        config.peers().stream().map(NodeConfig.Peer::name).collect(Collectors.toSet()));
  }

  private static boolean isFlushed(NodeConfig config) {
    return config.database().durability() == DatabaseConfig.Durability.POWER;
  }

  /** Returns how long a device may be offline without its writes being held. */
  public static Duration offlineHorizon(Config raw) {
    return raw.hasPath(OFFLINE_HORIZON)
        ? raw.getDuration(OFFLINE_HORIZON)
        : ReplicasSettings.DEFAULT.floorLag();
  }

  public static Replication.Settings settings(NodeConfig config) {
    Config raw = config.settings();
    return new Replication.Settings(
        LinkSettings.DEFAULT,
        ReplicasSettings.DEFAULT
            .withGrace(config.timeFactor().timeout(ReplicasSettings.DEFAULT.grace()))
            .withOfflineHorizon(offlineHorizon(raw))
            .retiringAfter(config.replicas().retireAfter())
            .suspendingAfter(config.replicas().suspendAfter())
            .releasingAfter(config.replicas().releaseAfter())
            .withMaxClockLead(config.replicas().maxClockLead())
            .requiringSet(true)
            .promisingEvery(config.entities().promiseInterval())
            .flushed(isFlushed(config))
            .onBoot(BootId.readOrAssume())
            .at(config.remote().toString()));
  }

  public static Entities.Settings entities(EntitiesConfig config) {
    return new Entities.Settings(
        config.idleTime(),
        config.askTimeout(),
        config.maxLive(),
        CHECKPOINT_EVENTS,
        CHECKPOINT_INTERVAL);
  }
}
