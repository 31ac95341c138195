package dev.converge.node.storage;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.LeaseTable;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.replica.journal.BaseSchema;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.membership.loss.CopiedJournal;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The creation of a region's placement, in empty databases or for the data of a node. */
final class RegionSetup {
  private static final String STORE = "store_part";

  private RegionSetup() {}

  /**
   * Records the placement unless there is one. The table is created last, so an interrupted attempt
   * can be repeated.
   *
   * @throws StartupException if the data does not fit the configuration; nothing is changed then
   */
  static void place(
      NodeConfig config, RegionSettings region, PartitionLayout layout, RegionLock lock)
      throws StartupException {
    DatabaseAddress first = NodeStorage.server(config);
    for (String url : region.databases()) {
      if (ServerUrl.hasOwnCredentials(url, first)) {
        throw new StartupException(
            ("%s cannot start: the URL of %s in converge.region.databases has its own user or"
                    + " password, but all databases of a region use those of the first")
                .formatted(config.name(), DatabaseAddress.shown(url)));
      }
    }
    int placed = Placement.read(first).urls().size();
    if (placed > 0) {
      if (placed != layout.count()) {
        throw StoredLayout.differs(config, layout, new PartitionLayout(placed, 1));
      }
      return;
    }
    Optional<PartitionLayout> stored = StoredLayout.read(config);
    if (stored.isPresent() || LayoutLocation.of(config).hasJournal(PartitionId.WHOLE)) {
      adopt(config, layout, lock);
      return;
    }
    Placement placement = Placement.even(first, region.databases(), layout.count());
    for (String url : region.databases()) {
      boolean isFirst = url.equals(region.databases().get(0));
      DatabaseAddress server = isFirst ? first : placement.at(ServerUrl.stored(url));
      prepare(server, first);
      // A reordered list must not start a second, empty region beside the data.
      if (Placement.read(server).exists()
          || IntStream.range(0, layout.count())
              .anyMatch(number -> LayoutTable.hasJournal(server, layout.id(number)))) {
        throw new StartupException(
            ("%s cannot start: its first database has no record of the region, but %s already has"
                    + " data; correct converge.region.databases, whose first entry must not change")
                .formatted(config.name(), server));
      }
    }
    lock.transaction((connection, _) -> {
      placement.create(connection);
      return placement;
    });
  }

  /** Turns a node's database into a region's. Its partitions stay where they are. */
  private static void adopt(NodeConfig config, PartitionLayout layout, RegionLock lock)
      throws StartupException {
    DatabaseAddress first = NodeStorage.server(config);
    StoredLayout.requireOfRegion(config, layout);
    RestoreMark.requireAbsent(config, layout);
    PartitionId some = layout.id(0);
    for (String owner : Sql.transaction(first, (c, base) -> owners(c, first, some, base))) {
      if (!some.nodeName(owner).equals(config.name())) {
        throw new StartupException(
            ("%s cannot start: the data in %s belongs to the node %3$s. To turn that node into a"
                    + " region, set converge.region.name = %3$s. Nothing was changed.")
                .formatted(config.name(), first, some.nodeName(owner)));
      }
    }
    // Dividing the store cannot be undone, and a running node holds no lease that would show it.
    if (layout.isPartitioned()
        && !Sql.transaction(first, (c, base) -> wasClosed(c, first, some, base))) {
      throw new StartupException(
          ("%s cannot start: the node whose data is in %s is running, or has crashed. Stop it"
                  + " gracefully before turning it into a region. Nothing was changed.")
              .formatted(config.name(), first));
    }
    prepare(first, first);
    lock.transaction((connection, base) -> {
      if (layout.isPartitioned() && Sql.hasTable(connection, base, STORE)) {
        divideStore(connection, first, layout, base);
      }
      Placement.even(first, List.of(first.url()), layout.count()).create(connection);
      return base;
    });
  }

  private static boolean wasClosed(
      Connection connection, DatabaseAddress server, PartitionId partition, String base)
      throws SQLException {
    String schema = Sql.schemaOf(server, partition, base);
    String table = "converge_state";
    if (!Sql.hasTable(connection, schema, table)) {
      return true;
    }
    String sql =
        "SELECT encode(content, 'hex') FROM " + Sql.quoted(schema, table) + " WHERE name = ?";
    return Sql.strings(connection, sql, CopiedJournal.STATE).stream()
        .map(HexFormat.of()::parseHex)
        .allMatch(CopiedJournal::wasClosed);
  }

  private static List<String> owners(
      Connection connection, DatabaseAddress server, PartitionId partition, String base)
      throws SQLException {
    return ServerProbes.owners(connection, Sql.schemaOf(server, partition, base));
  }

  /** Gives each partition its buckets. The idle times of keys start anew, as after a restore. */
  private static void divideStore(
      Connection connection, DatabaseAddress server, PartitionLayout layout, String base)
      throws SQLException {
    String whole = Sql.quoted(base, STORE);
    Sql.execute(connection, "LOCK TABLE " + whole);
    int share = Buckets.COUNT / layout.count();
    for (int number = 0; number < layout.count(); number++) {
      String part = Sql.quoted(Sql.schemaOf(server, layout.id(number), base), STORE);
      Sql.execute(connection, "CREATE TABLE %s (LIKE %s INCLUDING ALL)".formatted(part, whole));
      Sql.update(
          connection,
          "INSERT INTO %s SELECT * FROM %s WHERE bucket >= ? AND bucket < ?".formatted(part, whole),
          number * share,
          (number + 1) * share);
    }
    Sql.execute(
        connection,
        "DROP TABLE IF EXISTS %s, %s, %s"
            .formatted(whole, Sql.quoted(base, "store_idle"), Sql.quoted(base, "tables_owner")));
  }

  /** Creates the base schema and the lease table on a server. */
  static void prepare(DatabaseAddress server, DatabaseAddress first) {
    try (Connection connection = Servers.connect(server)) {
      String named = BaseSchema.named(server);
      // A missing schema in the first database is more likely a mistake in its URL.
      if (named != null && !server.equals(first)) {
        Sql.createSchema(connection, named);
      }
      LeaseTable.create(connection);
    } catch (SQLException e) {
      throw Sql.failure(server, e);
    }
  }
}
