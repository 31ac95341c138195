package dev.converge.node.cli.local;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.lifecycle.StartupException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Regions with equally many workers. The region {@code eu} has the workers {@code eu-1}, {@code
 * eu-2} and so on, the schema {@code converge_region_eu} and the shared directory {@code
 * eu-shared}. The workers' cluster ports follow the replication ports of all workers. Immutable.
 *
 * @param workers the number of workers in each region
 * @param storage without a database, the cluster runs its own PostgreSQL server
 */
public record LocalRegions(int regions, int workers, LocalStorage storage)
    implements LocalTopology {
  private static final int DEFAULT_PARTITIONS = 16;
  private static final List<String> NAMES = List.of("eu", "us", "ap", "sa", "af", "me", "ca", "au");
  private static final String ANY_NAME = "(" + String.join("|", NAMES) + ")";
  private static final Pattern FOLDER = Pattern.compile(ANY_NAME + "-([0-9]+|shared)");

  /**
   * Validates the counts.
   *
   * @throws IllegalArgumentException if one is out of range, with a message for the user
   */
  public LocalRegions {
    if (regions < 1 || regions > NAMES.size()) {
      throw new IllegalArgumentException(
          "--regions must be from 1 to " + NAMES.size() + ", not " + regions);
    }
    int most = LocalLayout.MAX_NODES / regions;
    if (workers < 1 || workers > most) {
      throw new IllegalArgumentException(
          ("--workers must be from 1 to " + most)
              + (regions == 1 ? "" : " with " + regions + " regions")
              + (", not " + workers));
    }
  }

  /** Returns the number of workers in all regions. */
  public int processes() {
    return regions * workers;
  }

  /** Returns the regions' names, in the order of their workers. */
  List<String> names() {
    return NAMES.subList(0, regions);
  }

  /** Returns the numbers of the processes that are a region's workers. */
  IntStream workersOf(String region) {
    int before = NAMES.indexOf(region) * workers;
    return IntStream.rangeClosed(before + 1, before + workers);
  }

  static Path sharedDir(Path data, String region) {
    return data.resolve(region + "-shared");
  }

  LocalSchemas schemas() {
    List<String> schemas = names().stream().map(LocalRegions::schema).toList();
    return new LocalSchemas("region", schemas, schema(ANY_NAME));
  }

  @Override
  public String noun() {
    return "worker";
  }

  @Override
  public String name(int n) {
    return replicaName(n) + "-" + ((n - 1) % workers + 1);
  }

  @Override
  public String replicaName(int n) {
    return NAMES.get((n - 1) / workers);
  }

  @Override
  public int remotePortsEach() {
    return 2;
  }

  @Override
  public boolean ownsFolder(String name) {
    return FOLDER.matcher(name).matches() || name.equals(LocalPostgres.FOLDER);
  }

  @Override
  public String defaultsText() {
    return "converge.partitions.count = " + DEFAULT_PARTITIONS + "\n";
  }

  @Override
  public String configText(LocalLayout layout, int n) {
    String own = replicaName(n);
    StringBuilder text = new StringBuilder(512);
    if (storage.database().isEmpty()) {
      text.append(LocalPostgres.configText(layout.data(), schema(own)));
    }
    text.append("converge {\n").append(storage.configText(schema(own)));
    text.append("  actors ");
    text.append(LocalLayout.listener(layout.remotePort() + processes() + n - 1));
    text.append("\n  region.name = ").append(own);
    text.append("\n  region.shared-dir = ");
    text.append(LocalLayout.quoted(sharedDir(layout.data(), own).toAbsolutePath())).append('\n');
    for (String other : names()) {
      if (!other.equals(own)) {
        text.append("  regions.").append(other).append(".contact = ");
        text.append(contacts(layout, other)).append('\n');
      }
    }
    return text.append("}\n").toString();
  }

  @Override
  public void prepare(int processes, boolean fresh) throws StartupException {
    storage.prepare(schemas(), fresh);
  }

  private String contacts(LocalLayout layout, String region) {
    return workersOf(region)
        .mapToObj(n -> LocalLayout.HOST + ":" + (layout.remotePort() + n - 1))
        .map(ConfigUtil::quoteString)
        .collect(Collectors.joining(", ", "[", "]"));
  }

  private static String schema(String region) {
    return "converge_region_" + region;
  }
}
