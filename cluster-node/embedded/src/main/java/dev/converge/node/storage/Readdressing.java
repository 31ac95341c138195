package dev.converge.node.storage;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.partition.PartitionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * The change of a server's address in the {@link Placement} of a stopped region. It never connects
 * to the old address, and changes no partition's data, so the reverse change undoes it.
 */
public final class Readdressing {
  private final String region;
  private final DatabaseAddress first;
  private final List<String> configured;

  /** Creates the change for a configuration that already has the new addresses. */
  public Readdressing(NodeConfig config, RegionSettings settings) {
    this.region = config.name();
    this.first = NodeStorage.server(config);
    this.configured = settings.databases().stream().map(ServerUrl::stored).toList();
  }

  /**
   * Replaces a stored URL by a configured one. Options other than the schema may be omitted from
   * both. Blocks.
   *
   * @return the partitions that have the new address now; none if there was nothing to change
   * @throws JournalException with the remedy; nothing is changed then
   */
  @SuppressWarnings("try") // the second lock is only held
  public List<Integer> run(String from, String to) {
    if (!from.startsWith("jdbc:postgresql:") || !to.startsWith("jdbc:postgresql:")) {
      throw refused("--from and --to must be JDBC URLs such as jdbc:postgresql://host:5432/name");
    }
    String listed =
        matching(configured, to).stream()
            .findFirst()
            .orElseThrow(() ->
                refused(
                    ServerUrl.shown(to)
                        + " is not in converge.region.databases; put it there in place of the"
                        + " old URL"));
    String target = listed.equals(configured.get(0)) ? Placement.FIRST : listed;
    try (RegionLock lock = RegionLock.setup(first);
        RegionLock moves = RegionLock.move(first)) {
      Placement placement = Placement.read(first);
      if (!placement.exists()) {
        throw refused(first + " has no region; list the copy of the first database first");
      }
      List<String> stored =
          placement.urls().stream().distinct().filter(it -> !it.equals(Placement.FIRST)).toList();
      List<String> old =
          stored.stream().filter(it -> !it.equals(target) && ServerUrl.isAlike(it, from)).toList();
      if (old.isEmpty()) {
        // A repeated command succeeds, unless the region still cannot start.
        if (configured.containsAll(stored) || stored.contains(target)) {
          return List.of();
        }
        throw refused(
            ("no partition is stored at %s. The first database needs no change, and the others are"
                    + " stored as %s")
                .formatted(ServerUrl.shown(from), stored.stream().map(ServerUrl::shown).toList()));
      }
      List<Integer> partitions =
          old.stream().flatMap(url -> placement.partitionsAt(url).stream()).sorted().toList();
      verify(placement, placement.at(target), partitions);
      RegionSetup.prepare(placement.at(target), first);
      lock.transaction((connection, _) -> replace(connection, old, target));
      return partitions;
    }
  }

  /** Prefers a URL with exactly these options. */
  private static List<String> matching(List<String> urls, String url) {
    return urls.contains(ServerUrl.stored(url))
        ? List.of(ServerUrl.stored(url))
        : urls.stream().filter(it -> ServerUrl.isAlike(it, url)).toList();
  }

  private void verify(Placement placement, DatabaseAddress target, List<Integer> partitions) {
    String shown = ServerUrl.shown(target.url());
    if (ServerProbes.hasWorkers(first)) {
      throw refused("workers are running, and would go on writing to the old address; stop them");
    }
    for (int number : partitions) {
      PartitionId id = new PartitionId(number, placement.urls().size());
      Optional<MoveRecord> move = Sql.transaction(first, (c, _) -> MoveRecord.read(c, number));
      boolean isThere =
          Sql.transaction(
              target,
              (connection, base) ->
                  ServerProbes.holds(connection, Sql.schemaOf(target, id, base), region, id)
                      || (move.isPresent()
                          && ServerProbes.holds(connection, move.get().aside(), region, id)));
      if (!isThere) {
        throw refused(
            ("%s does not have partition %s of the region %s; pass the copy of the old server, or"
                    + " use partition move to fill an empty one")
                .formatted(shown, number, region));
      }
    }
    if (Sql.transaction(target, (c, _) -> Sql.strings(c, "SHOW transaction_read_only"))
        .contains("on")) {
      throw refused(shown + " is read-only, probably a standby; promote it");
    }
    if (ServerProbes.hasHosts(target)) {
      throw refused(
          "workers with another first database are using " + shown + "; pass a copy of it instead");
    }
  }

  private static int replace(Connection connection, List<String> old, String target)
      throws SQLException {
    int rows = 0;
    for (String url : old) {
      for (String column : List.of("server", "moving_to")) {
        String sql = "UPDATE %s SET %s = ? WHERE %2$s = ?".formatted(Placement.TABLE, column);
        rows += Sql.update(connection, sql, target, url);
      }
    }
    return rows;
  }

  private static JournalException refused(String reason) {
    return new JournalException(reason + ". Nothing was changed", null);
  }
}
