package dev.converge.node.config;

import com.typesafe.config.Config;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.config.internal.FeatureSections;
import dev.converge.node.config.internal.FileSettings;
import dev.converge.node.config.internal.HttpAccess;
import dev.converge.node.config.internal.LifetimeSettings;
import dev.converge.node.config.internal.NetworkConfig;
import dev.converge.node.config.internal.PartitionSettings;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.config.internal.RetirementSettings;
import dev.converge.node.config.internal.RuleSettings;
import dev.converge.node.config.internal.TimeFactor;
import dev.converge.node.config.internal.TimerSettings;
import dev.converge.node.config.internal.WebhookSettings;
import dev.converge.replica.partition.PartitionLayout;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A node's startup configuration. Immutable.
 *
 * @param name the node's name, such as {@code node-1}; must be a valid {@link
 *     dev.converge.crdt.clock.ReplicaId#name()}
 * @param dataDir the data directory; created if absent, and locked while the node runs
 * @param http the listen address of the HTTP API
 * @param remote the listen address for connections from other nodes
 * @param peers the other nodes of the cluster, excluding this one
 * @param maxBodyBytes the maximum size of an HTTP request body, in bytes
 * @param faultsEnabled whether {@code /v1/faults} is enabled (for tests and the local cluster only)
 * @param documents the declared document types by name
 * @param entities the settings for replicated entities
 * @param database the database settings
 * @param isStoreDurable whether the CRDT store is persisted in the database
 * @param storeExpiry the time-to-live rules for store keys
 * @param httpAccess the allowed origins, host names and limits of the HTTP API
 * @param maxValueBytes the maximum size of a store value, in bytes of its binary encoding
 * @param edge the settings for device sync
 * @param tls the certificates for TLS and for mutual authentication of nodes; empty to disable TLS
 * @param access the authentication and authorization settings
 * @param tracing the content of trace spans
 * @param drainTime how long a stopping node keeps serving while it fails its readiness check
 * @param sections the validated sections of the other features; not part of the API
 * @param settings the source of those sections, and Pekko's settings; not part of the API
 */
public record NodeConfig(
    String name,
    Path dataDir,
    Endpoint http,
    Endpoint remote,
    List<Peer> peers,
    long maxBodyBytes,
    boolean faultsEnabled,
    Map<String, DocumentTypeConfig> documents,
    EntitiesConfig entities,
    DatabaseConfig database,
    boolean isStoreDurable,
    List<Expiry> storeExpiry,
    @InternalApi HttpAccess httpAccess,
    int maxValueBytes,
    EdgeConfig edge,
    Optional<TlsConfig> tls,
    AccessConfig access,
    TracingConfig tracing,
    Duration drainTime,
    @InternalApi FeatureSections sections,
    @InternalApi Config settings) {
  /** The default of {@code maxValueBytes}: 32 MiB. */
  public static final int MAX_VALUE_BYTES = 32 << 20;

  @InternalApi
  public NodeConfig {
    storeExpiry = List.copyOf(storeExpiry);
    peers = List.copyOf(peers);
    documents = Map.copyOf(documents);
  }

  /**
   * A time-to-live rule: a key that starts with {@code prefix} is removed once it has not been
   * written for {@code after}.
   */
  public record Expiry(String prefix, Duration after) {}

  /** Returns a builder that starts from the defaults. */
  public static NodeConfigBuilder builder(String name) {
    return new NodeConfigBuilder(name);
  }

  /** Returns a builder that starts from this configuration. */
  public NodeConfigBuilder toBuilder() {
    return new NodeConfigBuilder(this);
  }

  /**
   * Returns a copy with other {@link #settings}.
   *
   * @throws IllegalArgumentException if they are invalid, or conflict with another component
   */
  @InternalApi
  public NodeConfig withSettings(Config other) {
    NodeConfig node = toBuilder().settings(other).build();
    PartitionSettings.conflict(node)
        .ifPresent(what -> {
          throw new IllegalArgumentException("converge.partitions.count " + what);
        });
    return node;
  }

  /** Returns a copy for a node that can return from a suspension by itself. */
  @InternalApi
  public NodeConfig withSuspension() {
    return toBuilder().sections(sections.withSuspension()).build();
  }

  /** Returns the region of a worker; empty for any other node. */
  @InternalApi
  public Optional<RegionSettings> region() {
    return sections.region();
  }

  /** Returns {@code converge.partitions}. */
  @InternalApi
  public PartitionLayout layout() {
    return sections.layout();
  }

  /** Returns {@code converge.link} and {@code converge.actors}. */
  @InternalApi
  public NetworkConfig network() {
    return sections.network();
  }

  /** Returns {@code converge.replicas}. */
  @InternalApi
  public RetirementSettings replicas() {
    return sections.replicas();
  }

  /** Returns {@code converge.access}, and what its rules depend on. */
  @InternalApi
  public RuleSettings rules() {
    return sections.rules();
  }

  /** Returns {@code converge.indexes}. */
  @InternalApi
  public Map<String, Map<String, List<String>>> indexes() {
    return sections.indexes();
  }

  /** Returns {@code converge.lifetimes}. */
  @InternalApi
  public Map<String, LifetimeSettings> lifetimes() {
    return sections.lifetimes();
  }

  /** Returns {@code converge.timers}. */
  @InternalApi
  public TimerSettings timers() {
    return sections.timers();
  }

  /** Returns {@code converge.webhooks}. */
  @InternalApi
  public List<WebhookSettings> webhooks() {
    return sections.webhooks();
  }

  /** Returns {@code converge.files}. */
  @InternalApi
  public FileSettings files() {
    return sections.files();
  }

  /** Returns the factors by which a test shortens timeouts. */
  @InternalApi
  public TimeFactor timeFactor() {
    return sections.timeFactor();
  }

  /** Returns the settings that are valid, but unsafe or probably unintended. */
  @InternalApi
  public List<Problem> warnings() {
    return sections.warnings();
  }

  /** Shows the addresses and the main sections, but not {@link #settings}, which has secrets. */
  @Override
  public String toString() {
    return "NodeConfig"
        + List.of(
            name,
            dataDir,
            http,
            remote,
            peers,
            documents,
            entities,
            database,
            httpAccess,
            edge,
            tls,
            access,
            tracing);
  }

  /**
   * A host and a port.
   *
   * @param host a host name or an IP address
   * @param port 1 to 65,535
   */
  public record Endpoint(String host, int port) {
    /** Returns whether the host resolves to a loopback address. */
    public boolean isLoopback() {
      InetSocketAddress address = new InetSocketAddress(host, port);
      return !address.isUnresolved() && address.getAddress().isLoopbackAddress();
    }

    @Override
    public String toString() {
      return host + ":" + port;
    }
  }

  /**
   * Another node of the cluster.
   *
   * @param name the peer's node name
   * @param remote the address at which the peer accepts connections from other nodes
   * @param http the peer's HTTP API address
   */
  public record Peer(String name, Endpoint remote, Endpoint http) {
    /** Creates a peer that has no HTTP API. Its {@code http} is the same as {@code remote}. */
    public Peer(String name, Endpoint remote) {
      this(name, remote, remote);
    }
  }

  /**
   * The conflict resolution rules of one document type.
   *
   * @param resolver how concurrent writes to the same document are resolved
   * @param onDeleteUpdate which side wins when a delete and an update are concurrent
   * @param onCreateCreate how concurrent creations are resolved
   * @param sealed the fields that devices encrypt, in which plaintext is rejected; {@code *} for
   *     all
   */
  public record DocumentTypeConfig(
      Resolver resolver,
      OnDeleteUpdate onDeleteUpdate,
      OnCreateCreate onCreateCreate,
      Set<String> sealed) {
    public DocumentTypeConfig {
      sealed = Set.copyOf(sealed);
    }

    /** Creates the rules of a type without encrypted fields. */
    public DocumentTypeConfig(
        Resolver resolver, OnDeleteUpdate onDeleteUpdate, OnCreateCreate onCreateCreate) {
      this(resolver, onDeleteUpdate, onCreateCreate, Set.of());
    }
  }

  /** The policy for concurrent writes to one document. */
  public enum Resolver {
    /** Merges field by field. For each field, the last writer's value wins. The default. */
    FIELD_MERGE,
    /** The last writer's version of the entire document wins. */
    LAST_WRITER_WINS,
    /** Escalates the conflict for manual resolution. */
    MANUAL,
    /** Merges field by field. The most recent edit wins, regardless of when a device uploads it. */
    LAST_EDIT_WINS,
    /** Runs all writes one at a time, so none are concurrent. Each waits for every member. */
    LINEARIZABLE
  }

  /** The policy for a delete that is concurrent with an update. */
  public enum OnDeleteUpdate {
    /** The delete wins: the document is deleted. */
    DELETE_WINS,
    /** The update wins: the document is kept. */
    UPDATE_WINS
  }

  /** The policy for two concurrent creations of one document. */
  public enum OnCreateCreate {
    /** Merges the fields of both creations into one document. */
    MERGE,
    /** The creation that comes first in the total order wins. */
    FIRST_WINS
  }
}
