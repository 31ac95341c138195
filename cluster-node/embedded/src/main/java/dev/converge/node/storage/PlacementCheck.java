package dev.converge.node.storage;

import dev.converge.node.config.NodeConfig;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.partition.PartitionId;
import java.util.List;
import java.util.Optional;

/**
 * The comparison of a region's stored {@link Placement} with its configured servers. A copy of the
 * first database still names the original servers, to which its workers must not write. If the two
 * agree, only the first server is asked. All methods block, and throw a {@link JournalException} if
 * it does not respond.
 */
final class PlacementCheck {
  private final String region;
  private final Placement placement;
  private final List<String> configured;

  /** Reads the placement; {@code databases} are the configured URLs. */
  PlacementCheck(NodeConfig config, List<String> databases) {
    this.region = config.name();
    this.placement = Placement.read(NodeStorage.server(config));
    this.configured = databases.stream().map(ServerUrl::stored).toList();
  }

  /** Compares all servers, and changes nothing. */
  List<Finding> ofAll() {
    return unlisted().stream().map(url -> compare(url, /* records= */ false)).toList();
  }

  /** Works like {@link #ofAll}, but records the unlisted servers that running workers use. */
  List<Finding> atStartup() {
    return unlisted().stream().map(url -> compare(url, /* records= */ true)).toList();
  }

  /** Compares the server of one partition, and changes nothing. */
  Optional<Finding> of(int partition) {
    return Optional.of(placement.urls().get(partition))
        .filter(unlisted()::contains)
        .map(url -> compare(url, /* records= */ false));
  }

  private List<String> unlisted() {
    return placement.urls().stream()
        .distinct()
        .filter(url -> !url.equals(Placement.FIRST) && !configured.contains(url))
        .toList();
  }

  private Finding compare(String url, boolean records) {
    DatabaseAddress first = placement.first();
    List<Integer> partitions = placement.partitionsAt(url);
    String stored =
        "the partitions %s are stored at %s".formatted(partitions, ServerUrl.shown(url));
    for (String other : configured) {
      if (ServerProbes.isSame(placement.at(url), placement.at(other))
          .orElseGet(() -> ServerUrl.overlaps(url, other))) {
        return Finding.warning(
            ("%s with other hosts or options than in converge.region.databases, and the stored ones"
                    + " apply; to use the configured ones, stop all workers and run %s")
                .formatted(stored, command(url, ServerUrl.shown(other))));
      }
    }
    stored += ", which is not in converge.region.databases";
    Optional<String> copy = configured.stream().filter(it -> hasAll(it, partitions)).findFirst();
    if (copy.isPresent()) {
      return Finding.error(
          ("%s, while %s has a copy of them. To use the copy, run %s. To use the original, list it"
                  + " instead")
              .formatted(
                  stored, ServerUrl.shown(copy.get()), command(url, ServerUrl.shown(copy.get()))));
    }
    boolean isKnown =
        partitions.stream().allMatch(number -> UnlistedServers.contains(first, number, url));
    // Release 3 did not record its moves, but its running workers show that this is no copy.
    if (!isKnown && !ServerProbes.hasWorkers(first)) {
      return Finding.error(
          ("%s. If they were moved there, append that URL to the list. If the first database is a"
                  + " copy, list the copy of that server, and run %s")
              .formatted(stored, command(url, "NEW_URL")));
    }
    if (!isKnown && records) {
      partitions.forEach(number -> UnlistedServers.add(first, number, url));
    }
    return Finding.warning(
        stored
            + "; append it, or workers will not start once the first database has a new address");
  }

  private boolean hasAll(String url, List<Integer> partitions) {
    DatabaseAddress server = placement.at(url);
    try {
      return Sql.transaction(
          server,
          (connection, base) -> {
            for (int number : partitions) {
              PartitionId id = new PartitionId(number, placement.urls().size());
              if (!ServerProbes.holds(connection, Sql.schemaOf(server, id, base), region, id)) {
                return false;
              }
            }
            return true;
          });
    } catch (JournalException e) {
      return false; // DatabaseCheck reports a server that does not respond
    }
  }

  private static String command(String from, String to) {
    return "converge partition readdress --from '%s' --to '%s' --config FILE"
        .formatted(ServerUrl.shown(from), to);
  }
}
