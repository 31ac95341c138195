package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings under {@code converge.region} and {@code converge.regions}, which make a node a
 * worker.
 *
 * @param name the region's name
 * @param worker this worker's name
 * @param databases JDBC URLs; the first also holds the region's own tables
 * @param sharedDir the directory that all workers share
 * @param contacts the link addresses of each other region
 */
public record RegionSettings(
    String name,
    String worker,
    List<String> databases,
    Path sharedDir,
    Map<String, List<Endpoint>> contacts) {
  private static final String NAME = "converge.region.name";
  private static final String NODE_NAME = "converge.node.name";
  private static final String NAMES = "must be a name of 1 to 61 characters of [A-Za-z0-9._-]";
  private static final Pattern ADDRESS = Pattern.compile("\\[?([^\\s/\\[\\]]+)]?:(\\d{1,5})");

  /**
   * Returns the worker's name, also for a node that {@link #applyTo} has named after its region.
   */
  static String workerName(String node, Config settings) {
    boolean isApplied =
        settings.hasPath(NAME)
            && settings.hasPath(NODE_NAME)
            && node.equals(settings.getAnyRef(NAME).toString());
    return isApplied ? settings.getString(NODE_NAME) : node;
  }

  /** Returns the settings of a worker; empty for any other node. */
  static Optional<RegionSettings> read(Section converge, String worker, DatabaseConfig database) {
    Section region = converge.section("region");
    Section others = converge.section("regions");
    String name =
        region.has("name") ? region.text("name", RegionSettings::isName, NAMES, "invalid") : null;
    List<String> databases =
        region.texts(
            "databases",
            StorageKeys::isPostgresqlUrl,
            "must be a list of JDBC URLs such as jdbc:postgresql://host:5432/name");
    Path sharedDir =
        name != null || region.has("shared-dir")
            ? region.path("shared-dir", "must be a directory that all workers share")
            : null;
    region.finish();
    Map<String, List<Endpoint>> contacts = contacts(others, name);
    if (name == null || sharedDir == null) {
      if (!databases.isEmpty() || sharedDir != null || !contacts.isEmpty()) {
        region.problem("name", "must be set, because other settings of a region are");
      }
      return Optional.empty();
    }
    if (database.kind() != DatabaseConfig.Kind.POSTGRESQL) {
      region.problem("name", "requires converge.database.kind = postgresql");
    } else if (databases.isEmpty()) {
      databases = List.of(database.url());
    } else if (!databases.get(0).equals(database.url())) {
      region.problem("databases", "must begin with converge.database.url, if that is set");
    } else if (Set.copyOf(databases).size() < databases.size()) {
      region.problem("databases", "must not contain a URL twice");
    }
    return Optional.of(
        new RegionSettings(name, worker, List.copyOf(databases), sharedDir, contacts));
  }

  /** Returns the first of a region's databases, which stands in for a missing database URL. */
  public static Optional<String> firstDatabase(Config raw) {
    String path = "converge.region.databases";
    Object value = raw.hasPath(path) ? raw.getAnyRef(path) : List.of();
    List<?> urls = value instanceof List<?> list ? list : List.of(value);
    return urls.stream().findFirst().map(String::valueOf);
  }

  private static Map<String, List<Endpoint>> contacts(Section others, @Nullable String own) {
    Map<String, List<Endpoint>> contacts = new TreeMap<>();
    for (String name : others.names()) {
      Section other = others.section(name);
      String rule = "must be a list of addresses such as link.us.example:25520";
      List<String> addresses = other.texts("contact", it -> endpoint(it).isPresent(), rule);
      other.finish();
      if (!isName(name)) {
        others.problem(name, NAMES);
      } else if (addresses.isEmpty()) {
        other.problem("contact", rule);
      } else if (!name.equals(own)) { // all regions can use the same list
        contacts.put(name, addresses.stream().flatMap(it -> endpoint(it).stream()).toList());
      }
    }
    return Collections.unmodifiableMap(contacts);
  }

  /** Leaves room for the suffix of a partition. */
  private static boolean isName(String name) {
    return !name.isEmpty() && ReplicaId.isValidName(name + ".63");
  }

  private static Optional<Endpoint> endpoint(String address) {
    Matcher parts = ADDRESS.matcher(address);
    int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
    return port < 1 || port > 65_535
        ? Optional.empty()
        : Optional.of(new Endpoint(parts.group(1), port));
  }

  /**
   * Returns the configuration under which a worker acts for its region. It has the region's name,
   * the other regions as peers at their first contact, and a durable store.
   */
  public NodeConfig applyTo(NodeConfig node) {
    List<Peer> peers = new ArrayList<>(node.peers());
    peers.removeIf(peer -> peer.name().equals(name) || contacts.containsKey(peer.name()));
    contacts.forEach((region, addresses) -> peers.add(new Peer(region, addresses.get(0))));
    return node.toBuilder().name(name).peers(peers).storeDurable(true).build();
  }

  /** Describes the worker without the URLs, which can contain passwords. */
  @Override
  public String toString() {
    return worker + " of the region " + name;
  }
}
