package dev.converge.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Expiry;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.internal.FeatureSections;
import dev.converge.node.config.internal.HttpAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds a {@link NodeConfig}, with the same defaults as a configuration file. Not thread-safe. */
public final class NodeConfigBuilder {
  private String name;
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
  private int maxValueBytes = NodeConfig.MAX_VALUE_BYTES;
  private EdgeConfig edge = EdgeConfig.DEFAULT;
  private Optional<TlsConfig> tls = Optional.empty();
  private AccessConfig access = AccessConfig.DEFAULT;
  private TracingConfig tracing = TracingConfig.DEFAULT;
  private Duration drainTime = Duration.ZERO;
  private Config settings = ConfigFactory.empty();

  /** Null until they are read, and after a change to anything that they were checked against. */
  private @Nullable FeatureSections sections;

  NodeConfigBuilder(String name) {
    if (!ReplicaId.isValidName(name)) {
      throw new IllegalArgumentException(
          "a node name must have 1 to 64 characters of [A-Za-z0-9._-], not " + name);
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
    this.maxValueBytes = from.maxValueBytes();
    this.edge = from.edge();
    this.tls = from.tls();
    this.access = from.access();
    this.tracing = from.tracing();
    this.drainTime = from.drainTime();
    this.settings = from.settings();
    this.sections = from.sections();
  }

  @InternalApi
  public NodeConfigBuilder name(String other) {
    this.name = other;
    return this;
  }

  /** Sets the data directory. The default is {@code data/NAME}. */
  public NodeConfigBuilder dataDir(Path folder) {
    this.dataDir = folder;
    return this;
  }

  /** Sets the listen address of the HTTP API. */
  public NodeConfigBuilder http(Endpoint where) {
    this.http = where;
    return this;
  }

  /** Sets the listen address for connections from other nodes. It is also advertised to them. */
  public NodeConfigBuilder remote(Endpoint where) {
    this.remote = where;
    return this;
  }

  /** Sets the HTTP and remote ports. The hosts, 127.0.0.1 by default, are unchanged. */
  public NodeConfigBuilder ports(int httpPort, int remotePort) {
    return http(new Endpoint(http.host(), httpPort))
        .remote(new Endpoint(remote.host(), remotePort));
  }

  /**
   * Sets the nodes of the cluster. This node's entry is ignored, so all nodes can share one list.
   */
  public NodeConfigBuilder peers(List<Peer> nodes) {
    List<Peer> others = new ArrayList<>(nodes);
    others.removeIf(node -> node.name().equals(name));
    this.peers = others;
    return this;
  }

  /** Sets the maximum size of an HTTP request body. */
  public NodeConfigBuilder maxBodyBytes(long bytes) {
    this.maxBodyBytes = bytes;
    return this;
  }

  /** Sets whether {@code /v1/faults} is enabled, which tests use to inject network partitions. */
  public NodeConfigBuilder faultsEnabled(boolean areThere) {
    this.faultsEnabled = areThere;
    return this;
  }

  /** Sets the declared document types by name. */
  public NodeConfigBuilder documents(Map<String, DocumentTypeConfig> types) {
    this.documents = replacing(documents, types);
    return this;
  }

  /** Sets the settings for replicated entities. */
  public NodeConfigBuilder entities(EntitiesConfig how) {
    this.entities = how;
    return this;
  }

  /** Sets the database for entities and the store. */
  public NodeConfigBuilder database(DatabaseConfig where) {
    this.database = replacing(database, where);
    return this;
  }

  /** Sets whether the CRDT store is persisted in the database. */
  public NodeConfigBuilder storeDurable(boolean isDurable) {
    this.isStoreDurable = isDurable;
    return this;
  }

  /** Sets the time-to-live rules for store keys. */
  public NodeConfigBuilder storeExpiry(List<Expiry> rules) {
    this.storeExpiry = rules;
    return this;
  }

  /** Sets the allowed origins, host names and limits of the HTTP API. */
  @InternalApi
  public NodeConfigBuilder httpAccess(HttpAccess who) {
    this.httpAccess = who;
    return this;
  }

  /** Sets the maximum size of a store value, in bytes of its binary encoding. */
  public NodeConfigBuilder maxValueBytes(int bytes) {
    this.maxValueBytes = bytes;
    return this;
  }

  /** Sets the settings and limits for device sync. */
  public NodeConfigBuilder edge(EdgeConfig limits) {
    this.edge = limits;
    return this;
  }

  /**
   * Enables TLS for all connections. Certificates for the hosts in this configuration are accepted
   * as node certificates.
   */
  public NodeConfigBuilder tls(TlsConfig files) {
    this.tls = Optional.of(files);
    return this;
  }

  /** Sets the authentication and authorization settings. */
  public NodeConfigBuilder access(AccessConfig who) {
    this.access = replacing(access, who);
    return this;
  }

  /** Sets how long a stopping node keeps serving while it fails its readiness check. */
  public NodeConfigBuilder drainTime(Duration forBalancers) {
    this.drainTime = forBalancers;
    return this;
  }

  /** Sets the content of trace spans. */
  public NodeConfigBuilder tracing(TracingConfig what) {
    this.tracing = what;
    return this;
  }

  NodeConfigBuilder settings(Config all) {
    this.settings = replacing(settings, all);
    return this;
  }

  NodeConfigBuilder sections(FeatureSections validated) {
    this.sections = validated;
    return this;
  }

  private <T> T replacing(T old, T value) {
    if (!old.equals(value)) {
      sections = null;
    }
    return value;
  }

  /**
   * Builds the configuration, which {@code ConvergeNode.start} validates.
   *
   * @throws IllegalArgumentException if a change to a loaded configuration conflicts with the rest
   *     of its file
   */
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
        maxValueBytes,
        edge,
        tls.map(files -> files.knowing(hosts())),
        access,
        tracing,
        drainTime,
        sections != null
            ? sections
            : FeatureSections.of(
                settings, new FeatureSections.Basis(name, documents, database, access)),
        settings);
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
