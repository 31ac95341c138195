package dev.converge.node.config;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A node's start-up configuration. Immutable.
 *
 * @param name the node's configured name, such as {@code node-1}; valid as a {@link
 *     dev.converge.crdt.clock.ReplicaId#name()}
 * @param dataDir the folder of the node's own database; created if absent, locked while the node
 *     runs
 * @param http where the HTTP API listens
 * @param remote where Pekko remoting listens
 * @param peers the other nodes, this one left out; by name
 * @param maxBodyBytes the largest HTTP request body taken, in bytes
 * @param faultsEnabled whether {@code /v1/faults} exists (tests and the local cluster only)
 * @param documents the declared document types by name
 * @param entities how entities are kept
 * @param database where
 * @param isStoreDurable whether the store of CRDTs is kept in the database too
 * @param storeExpiry which keys of the store are removed when nobody writes them
 * @param httpAccess who may ask over HTTP, and how many at once
 * @param holdsUpgrade whether all nodes go on writing what the version before reads, see {@code
 *     converge.upgrade.hold}
 * @param maxValueBytes how large a value of the store may grow, in bytes of its binary form
 * @param edge what devices may send
 * @param tls the files by which the node and its peers encrypt, and know each other; empty for none
 * @param access who may ask what
 * @param tracing what spans of requests say
 * @param drainTime how long a node that is to stop goes on serving while its health check says no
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
    HttpAccess httpAccess,
    boolean holdsUpgrade,
    int maxValueBytes,
    EdgeConfig edge,
    Optional<TlsConfig> tls,
    AccessConfig access,
    TracingConfig tracing,
    Duration drainTime) {
  /** The default of {@code maxValueBytes}: 32 MiB. */
  public static final int MAX_VALUE_BYTES = 32 << 20;

  public NodeConfig {
    storeExpiry = List.copyOf(storeExpiry);
    peers = List.copyOf(peers);
    documents = Map.copyOf(documents);
  }

  /**
   * Keys that start with {@code prefix} are removed when they were not written for {@code after}.
   */
  public record Expiry(String prefix, Duration after) {}

  /**
   * Creates a configuration with defaults for HTTP, devices and value size, and no upgrade held
   * back.
   */
  public NodeConfig(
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
      List<Expiry> storeExpiry) {
    this(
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
        HttpAccess.DEFAULT,
        false,
        MAX_VALUE_BYTES,
        EdgeConfig.DEFAULT,
        Optional.empty(),
        AccessConfig.DEFAULT,
        TracingConfig.DEFAULT,
        Duration.ZERO);
  }

  /** Creates a configuration with defaults for entities, database and store. */
  public NodeConfig(
      String name,
      Path dataDir,
      Endpoint http,
      Endpoint remote,
      List<Peer> peers,
      long maxBodyBytes,
      boolean faultsEnabled,
      Map<String, DocumentTypeConfig> documents) {
    this(
        name,
        dataDir,
        http,
        remote,
        peers,
        maxBodyBytes,
        faultsEnabled,
        documents,
        EntitiesConfig.DEFAULT,
        DatabaseConfig.DEFAULT,
        true,
        List.of());
  }

  /** Returns a builder that starts from the defaults. */
  public static NodeConfigBuilder builder(String name) {
    return new NodeConfigBuilder(name);
  }

  /** Returns a builder that starts from this configuration. */
  public NodeConfigBuilder toBuilder() {
    return new NodeConfigBuilder(this);
  }

  /** Returns a copy with other entity settings. */
  public NodeConfig withEntities(EntitiesConfig other) {
    return toBuilder().entities(other).build();
  }

  /** Returns a copy with other HTTP access settings. */
  public NodeConfig withHttpAccess(HttpAccess other) {
    return toBuilder().httpAccess(other).build();
  }

  /**
   * A host and a port.
   *
   * @param host a name or address
   * @param port 1 to 65,535
   */
  public record Endpoint(String host, int port) {
    /** Returns whether only programs on this machine reach it. */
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
   * @param name its configured name
   * @param remote where its Pekko remoting listens
   * @param http where its HTTP API listens
   */
  public record Peer(String name, Endpoint remote, Endpoint http) {}

  /**
   * The conflict rules of one document type.
   *
   * @param resolver how concurrent writes of the same document are judged
   * @param onDeleteUpdate who wins between a delete and a concurrent update
   * @param onCreateCreate what two concurrent creations become
   * @param sealed the fields that devices encrypt, in which plaintext is refused; {@code *} for all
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
    /** The last writer's version of the whole document stands. */
    LAST_WRITER_WINS,
    /** Field by field; of one field the last writer's value stands. */
    FIELD_MERGE,
    /** Escalated to a person. */
    MANUAL,
    /** Field by field; the change that was made last stands, however late a device sends it. */
    LAST_EDIT_WINS
  }

  /** The policy for a delete that is concurrent with an update. */
  public enum OnDeleteUpdate {
    /** The document is deleted. */
    DELETE_WINS,
    /** The document lives on. */
    UPDATE_WINS
  }

  /** The policy for two concurrent creations of one document. */
  public enum OnCreateCreate {
    /** One document with the fields of both. */
    MERGE,
    /** The first in the total order. */
    FIRST_WINS
  }
}
