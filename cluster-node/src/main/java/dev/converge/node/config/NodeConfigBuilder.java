package dev.converge.node.config;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Expiry;
import dev.converge.node.config.NodeConfig.Peer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Makes a {@link NodeConfig} of what differs from the defaults, which are those of a configuration
 * file. For one thread at a time.
 */
public final class NodeConfigBuilder {
  private final String name;
  private Path dataDir;
  private Endpoint http = new Endpoint("127.0.0.1", 8551);
  private Endpoint remote = new Endpoint("127.0.0.1", 25551);
  private List<Peer> peers = List.of();
  private long maxBodyBytes = 1 << 20;
  private boolean faultsEnabled;
  private Map<String, DocumentTypeConfig> documents = Map.of();
  private EntitiesConfig entities = EntitiesConfig.DEFAULT;
  private DatabaseConfig database = DatabaseConfig.DEFAULT;
  private boolean isStoreDurable = true;
  private List<Expiry> storeExpiry = List.of();
  private HttpAccess httpAccess = HttpAccess.DEFAULT;
  private boolean holdsUpgrade;
  private int maxValueBytes = NodeConfig.MAX_VALUE_BYTES;
  private EdgeConfig edge = EdgeConfig.DEFAULT;
  private Optional<TlsConfig> tls = Optional.empty();
  private AccessConfig access = AccessConfig.DEFAULT;
  private TracingConfig tracing = TracingConfig.DEFAULT;
  private Duration drainTime = Duration.ZERO;

  NodeConfigBuilder(String name) {
    if (!ReplicaId.isValidName(name)) {
      throw new IllegalArgumentException(
          "a node's name has 1 to 64 characters of [A-Za-z0-9._-], not " + name);
    }
    this.name = name;
    this.dataDir = Path.of("data", name);
  }

  NodeConfigBuilder(NodeConfig from) {
    this.name = from.name();
    this.dataDir = from.dataDir();
    this.http = from.http();
    this.remote = from.remote();
    this.peers = from.peers();
    this.maxBodyBytes = from.maxBodyBytes();
    this.faultsEnabled = from.faultsEnabled();
    this.documents = from.documents();
    this.entities = from.entities();
    this.database = from.database();
    this.isStoreDurable = from.isStoreDurable();
    this.storeExpiry = from.storeExpiry();
    this.httpAccess = from.httpAccess();
    this.holdsUpgrade = from.holdsUpgrade();
    this.maxValueBytes = from.maxValueBytes();
    this.edge = from.edge();
    this.tls = from.tls();
    this.access = from.access();
    this.tracing = from.tracing();
    this.drainTime = from.drainTime();
  }

  /** Sets the folder of the node's own database; {@code data/NAME} by default. */
  public NodeConfigBuilder dataDir(Path folder) {
    this.dataDir = folder;
    return this;
  }

  /** Sets where the HTTP API listens. */
  public NodeConfigBuilder http(Endpoint where) {
    this.http = where;
    return this;
  }

  /** Sets where Pekko remoting listens; the host is also what peers are told to connect to. */
  public NodeConfigBuilder remote(Endpoint where) {
    this.remote = where;
    return this;
  }

  /** Sets the ports of HTTP and of remoting, and keeps their hosts: 127.0.0.1 by default. */
  public NodeConfigBuilder ports(int httpPort, int remotePort) {
    return http(new Endpoint(http.host(), httpPort))
        .remote(new Endpoint(remote.host(), remotePort));
  }

  /** Sets the nodes of the cluster; the list can be the same at each, a node leaves itself out. */
  public NodeConfigBuilder peers(List<Peer> nodes) {
    List<Peer> others = new ArrayList<>(nodes);
    others.removeIf(node -> node.name().equals(name));
    this.peers = others;
    return this;
  }

  /** Sets the largest HTTP request body taken. */
  public NodeConfigBuilder maxBodyBytes(long bytes) {
    this.maxBodyBytes = bytes;
    return this;
  }

  /** Sets whether tests may cut links by {@code /v1/faults}. */
  public NodeConfigBuilder faultsEnabled(boolean areThere) {
    this.faultsEnabled = areThere;
    return this;
  }

  /** Sets the declared document types by name. */
  public NodeConfigBuilder documents(Map<String, DocumentTypeConfig> types) {
    this.documents = types;
    return this;
  }

  /** Sets how entities are kept. */
  public NodeConfigBuilder entities(EntitiesConfig how) {
    this.entities = how;
    return this;
  }

  /** Sets where entities and store are kept. */
  public NodeConfigBuilder database(DatabaseConfig where) {
    this.database = where;
    return this;
  }

  /** Sets whether the store of CRDTs is kept in the database too. */
  public NodeConfigBuilder storeDurable(boolean isDurable) {
    this.isStoreDurable = isDurable;
    return this;
  }

  /** Sets which keys of the store are removed when nobody writes them. */
  public NodeConfigBuilder storeExpiry(List<Expiry> rules) {
    this.storeExpiry = rules;
    return this;
  }

  /** Sets the allowed origins, host names and limits of the HTTP API. */
  public NodeConfigBuilder httpAccess(HttpAccess who) {
    this.httpAccess = who;
    return this;
  }

  /** Sets whether all nodes go on writing what the version before reads. */
  public NodeConfigBuilder holdsUpgrade(boolean holds) {
    this.holdsUpgrade = holds;
    return this;
  }

  /** Sets how large a value of the store may grow, in bytes of its binary form. */
  public NodeConfigBuilder maxValueBytes(int bytes) {
    this.maxValueBytes = bytes;
    return this;
  }

  /** Sets the limits for devices. */
  public NodeConfigBuilder edge(EdgeConfig limits) {
    this.edge = limits;
    return this;
  }

  /**
   * Sets the files that encrypt all connections. Certificates of the hosts named in this
   * configuration are nodes'.
   */
  public NodeConfigBuilder tls(TlsConfig files) {
    this.tls = Optional.of(files);
    return this;
  }

  /** Sets the access control. */
  public NodeConfigBuilder access(AccessConfig who) {
    this.access = who;
    return this;
  }

  /** Serves for so long while the health check says no, before it stops. */
  public NodeConfigBuilder drainTime(Duration forBalancers) {
    this.drainTime = forBalancers;
    return this;
  }

  /** Sets the content of request spans. */
  public NodeConfigBuilder tracing(TracingConfig what) {
    this.tracing = what;
    return this;
  }

  /** Builds the configuration, which {@code ConvergeNode.start} validates. */
  public NodeConfig build() {
    return new NodeConfig(
        name,
        dataDir,
        http,
        remote,
        peers,
        maxBodyBytes,
        faultsEnabled,
        documents,
        entities,
        database,
        isStoreDurable,
        storeExpiry,
        httpAccess,
        holdsUpgrade,
        maxValueBytes,
        edge,
        tls.map(files -> files.knowing(hosts())),
        access,
        tracing,
        drainTime);
  }

  private List<String> hosts() {
    List<String> hosts = new ArrayList<>(List.of(http.host(), remote.host()));
    for (Peer peer : peers) {
      hosts.add(peer.http().host());
      hosts.add(peer.remote().host());
    }
    return hosts;
  }
}
