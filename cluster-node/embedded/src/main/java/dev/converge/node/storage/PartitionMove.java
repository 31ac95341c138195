package dev.converge.node.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.region.LeaseTable;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.partition.PartitionId;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The move of a partition to another database server, while the workers run. Each step is atomic
 * and can be repeated, so the same command resumes an interrupted move. Nothing is ever deleted.
 *
 * <p>All methods block, and throw a {@link JournalException} that says what to do.
 */
public final class PartitionMove {
  /** The owner of the lease of a partition that is moving, or has moved away. */
  static final String OWNER = "converge partition move";

  private static final int LONGEST_NAME = 63;

  /** The steps of a move, each reported when it is complete. */
  public enum Step {
    /** The placement table names the target. */
    RECORDED,
    /** The host has lost its lease, so the partition is unavailable. */
    SEIZED,
    /** The source's tables are in a schema that no worker uses. */
    FENCED,
    /** The target has a verified copy. */
    COPIED,
    /** Workers open the partition on the target. */
    SWITCHED
  }

  private final NodeConfig config;
  private final DatabaseAddress first;
  private final List<String> databases;
  private final int number;
  private final Duration leaseDuration;

  /** Creates the move of a partition of the region that a worker's configuration names. */
  public PartitionMove(NodeConfig config, int number) {
    this(config, List.of(config.database().url()), number, LeaseTable.DURATION);
  }

  /**
   * Creates a move in a region with several servers.
   *
   * @param databases the configured URLs
   * @param leaseDuration that of the workers, which a test can shorten
   */
  public PartitionMove(
      NodeConfig config, List<String> databases, int number, Duration leaseDuration) {
    this.config = config;
    this.databases = databases;
    this.first = NodeStorage.server(config);
    this.number = number;
    this.leaseDuration = leaseDuration;
  }

  /** Returns the target of the unfinished move, if there is one. */
  public Optional<DatabaseAddress> unfinished() {
    Placement placement = placement();
    return Sql.transaction(first, (connection, _) -> MoveRecord.read(connection, number))
        .map(move -> placement.at(move.target()));
  }

  /** Returns whether a URL is among the configured ones, with the same options. */
  public boolean isListed(String url) {
    return databases.stream().map(ServerUrl::stored).anyMatch(ServerUrl.stored(url)::equals);
  }

  /**
   * Starts or resumes the move.
   *
   * @return the schema on the source that may be dropped; empty if the partition was at the target
   */
  public Optional<String> to(String url, Consumer<Step> progress) {
    String target = stored(url);
    requireConfiguredSource();
    try (RegionLock lock = RegionLock.move(first)) {
      Placement placement = placement();
      Optional<MoveRecord> begun = lock.transaction((c, _) -> MoveRecord.read(c, number));
      if (begun.isPresent() && !begun.get().target().equals(target)) {
        throw refused(
            "its move to %s is unfinished; repeat that move, or cancel it with --cancel"
                .formatted(placement.at(begun.get().target())));
      }
      if (placement.urls().get(number).equals(target)) {
        return Optional.empty();
      }
      RegionSetup.prepare(placement.at(target), first);
      PartitionId id = new PartitionId(number, placement.urls().size());
      try (MovedTables from = MovedTables.at(placement.serverOf(id), id);
          MovedTables to = MovedTables.at(placement.at(target), id)) {
        MoveRecord move = begun.isPresent() ? begun.get() : begin(target, from, to, lock);
        if (!isListed(url)) {
          UnlistedServers.add(first, number, target);
        }
        progress.accept(Step.RECORDED);
        run(move, from, to, lock, progress);
        return Optional.of(move.aside());
      } catch (SQLException e) {
        throw new JournalException(
            ("the move of partition %s is unfinished: %s. The partition may be unavailable until"
                    + " you repeat the command, or cancel the move with --cancel")
                .formatted(number, e.getMessage()),
            e);
      }
    }
  }

  private MoveRecord begin(String target, MovedTables from, MovedTables to, RegionLock lock)
      throws SQLException {
    if (from.isSameAs(to)) {
      throw refused("the target is the database that stores it now");
    }
    if (!to.tablesIn(to.schema()).isEmpty()) {
      throw refused(
          ("the target already has its tables in the schema %s. If it is a copy of the source, use"
                  + " partition readdress; if they are left from a cancelled move, drop them")
              .formatted(to.schema()));
    }
    if (from.hasAttic()) {
      throw refused("it is still recovering writes of a former incarnation; retry later");
    }
    MoveRecord move =
        new MoveRecord(target, from.schema() + "_moved_" + System.currentTimeMillis());
    if (move.aside().getBytes(UTF_8).length > LONGEST_NAME) {
      throw refused("the schema name " + move.aside() + " would be too long");
    }
    lock.transaction((connection, _) -> move.begin(connection, number));
    return move;
  }

  private void run(
      MoveRecord move, MovedTables from, MovedTables to, RegionLock lock, Consumer<Step> progress)
      throws SQLException {
    LeaseTable.seize(from.connection(), from.lease(), OWNER);
    progress.accept(Step.SEIZED);
    // Until its lease ends, a host may serve reads from memory, which the next host would outdate.
    // Leases are timed by the server's clock.
    Sql.strings(from.connection(), "SELECT pg_sleep(?)", leaseDuration.toMillis() / 1e3);
    // A restore of the first database can bring back the record of a move that was completed.
    boolean isOnlyAtTarget = from.isDropped(move.aside()) && !to.tablesIn(to.schema()).isEmpty();
    if (!isOnlyAtTarget) {
      from.fence(move.aside());
      progress.accept(Step.FENCED);
      to.copy(from, move.aside());
    }
    progress.accept(Step.COPIED);
    // The lease is still seized if the partition has been on this server before.
    LeaseTable.release(to.connection(), to.lease(), OWNER);
    lock.transaction((connection, _) -> move.complete(connection, number));
    progress.accept(Step.SWITCHED);
  }

  /**
   * Gives the partition back to its workers on the source. It does not need the target.
   *
   * @return false if no move was unfinished
   */
  public boolean cancel() {
    requireConfiguredSource();
    try (RegionLock lock = RegionLock.move(first)) {
      Placement placement = placement();
      Optional<MoveRecord> move = lock.transaction((c, _) -> MoveRecord.read(c, number));
      if (move.isEmpty()) {
        return false;
      }
      PartitionId id = new PartitionId(number, placement.urls().size());
      try (MovedTables from = MovedTables.at(placement.serverOf(id), id)) {
        if (from.isDropped(move.get().aside()) && isAt(placement.at(move.get().target()), id)) {
          throw refused(
              ("the move cannot be cancelled, because the source no longer has its tables; repeat"
                      + " the move to %s, which may have the only copy")
                  .formatted(placement.at(move.get().target())));
        }
        from.unfence(move.get().aside());
        // This lets a seized lease expire, so that it outlasts that of the previous host.
        LeaseTable.renew(from.connection(), List.of(from.lease()), OWNER, LeaseTable.DURATION);
      } catch (SQLException e) {
        throw Sql.failure(placement.serverOf(id), e);
      }
      lock.transaction((connection, _) -> MoveRecord.cancel(connection, number));
      return true;
    }
  }

  private static boolean isAt(DatabaseAddress server, PartitionId id) {
    try {
      return LayoutTable.hasJournal(server, id);
    } catch (JournalException e) {
      return true; // it may be
    }
  }

  /** With a copy of the first database, a move would take the tables from the original region. */
  private void requireConfiguredSource() {
    placement();
    Optional<Finding> finding = new PlacementCheck(config, databases).of(number);
    if (finding.isPresent() && finding.get().isError()) {
      throw refused(finding.get().text());
    }
  }

  private String stored(String url) {
    if (!url.startsWith("jdbc:postgresql://")) {
      throw refused("the target must be a JDBC URL such as jdbc:postgresql://host:5432/name");
    }
    if (ServerUrl.hasOwnCredentials(url, first)) {
      throw refused(
          "the target has its own user or password, but all databases of a region use those of"
              + " the first");
    }
    String stored = ServerUrl.stored(url);
    return stored.equals(ServerUrl.stored(config.database().url())) ? Placement.FIRST : stored;
  }

  private Placement placement() {
    Placement placement = Placement.read(first);
    if (!placement.exists()) {
      throw refused(first + " has no region; start a worker first");
    }
    if (number < 0 || number >= placement.urls().size()) {
      throw refused("the partitions are 0 to " + (placement.urls().size() - 1));
    }
    return placement;
  }

  private JournalException refused(String reason) {
    return new JournalException("cannot move partition " + number + ": " + reason, null);
  }
}
