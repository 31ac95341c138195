package dev.converge.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Expiry;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.config.internal.FeatureSections;
import dev.converge.node.config.internal.HttpAccess;
import dev.converge.node.config.internal.PartitionSettings;
import dev.converge.node.config.internal.ReferenceSettings;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.config.internal.Section;
import dev.converge.node.config.internal.StorageKeys;
import dev.converge.node.config.internal.Utf8Files;
import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Loads and validates a node's configuration from a HOCON file. {@code reference-converge.conf}
 * defines the keys and their defaults. All problems are reported together, each with its key, file
 * and line, the invalid value and the allowed values.
 */
public final class ConfigLoader {
  private static final String LOCAL_CLUSTER = "local-cluster.conf";
  private static final long KIB = 1024;
  private static final long MIB = 1024 * KIB;

  /** The parser's complaints about a backslash, or about the colon of an unquoted drive. */
  private static final Pattern BACKSLASH =
      Pattern.compile("backslash|'\\\\'|\\\\u escape|token: ':'|got ':'");

  private ConfigLoader() {}

  /**
   * Loads a configuration file. The system properties {@code converge.*} and {@code pekko.*}
   * override its values.
   *
   * @throws InvalidConfigException if the file cannot be read or is invalid
   */
  public static LoadedConfig load(Path file) throws InvalidConfigException {
    return load(file, ConfigLoader::log);
  }

  /** Like {@link #load(Path)}, but passes warnings to a consumer instead of logging them. */
  public static LoadedConfig load(Path file, Consumer<Problem> warnings)
      throws InvalidConfigException {
    if (!Files.isRegularFile(file)) {
      throw new InvalidConfigException(
          Files.exists(file)
              ? "The configuration " + file + " is not a file."
              : "Configuration file " + file + " not found.");
    }
    if (!Files.isReadable(file)) {
      throw new InvalidConfigException("The configuration file " + file + " cannot be read.");
    }
    try {
      LoadedConfig loaded =
          load(
              file.toString(),
              Utf8Files.parse(file),
              overrides(ConfigFactory.systemProperties()),
              warnings);
      List<Problem> problems = new ArrayList<>();
      MisplacedKeys.check(loaded, problems, warnings);
      if (!problems.isEmpty()) {
        throw new InvalidConfigException(file.toString(), problems);
      }
      return loaded;
    } catch (ConfigException e) {
      throw unreadable(file.toString(), e);
    } catch (IOException e) {
      throw new InvalidConfigException(
          "The configuration file " + file + " cannot be read: " + e.getMessage());
    }
  }

  /**
   * Loads already parsed settings, such as those of an actor system.
   *
   * @throws InvalidConfigException if the settings are invalid
   */
  public static LoadedConfig load(Config settings) throws InvalidConfigException {
    return load("converge.*", settings, ConfigFactory.empty());
  }

  /** Returns the document types that every local cluster declares. */
  public static Map<String, DocumentTypeConfig> localDocuments() throws InvalidConfigException {
    Config local =
        ConfigFactory.parseResources(ConfigLoader.class.getClassLoader(), LOCAL_CLUSTER)
            .withValue("converge.node.name", ConfigValueFactory.fromAnyRef("local"));
    return load(LOCAL_CLUSTER, local, ConfigFactory.empty()).node().documents();
  }

  /** Works like {@link #load(Path)} on an already parsed configuration. */
  static LoadedConfig load(String source, Config said, Config overrides)
      throws InvalidConfigException {
    return load(source, said, overrides, ConfigLoader::log);
  }

  private static void log(Problem warning) {
    Loggers.of(ConfigLoader.class).warn("{}", warning);
  }

  private static LoadedConfig load(
      String source, Config said, Config overrides, Consumer<Problem> warnings)
      throws InvalidConfigException {
    Config raw;
    try {
      raw =
          withoutForeignProperties(
              overrides.withFallback(said).withFallback(ReferenceSettings.DEFAULTS).resolve());
    } catch (ConfigException e) {
      throw unreadable(source, e);
    }
    ConfigValue root = raw.root().get("converge");
    if (!(root instanceof ConfigObject object)) {
      throw new InvalidConfigException(source + ": converge must be an object, not " + root);
    }
    Section converge = new Section(object);
    LoadedConfig loaded = read(converge, raw);
    converge.warnings().forEach(warnings);
    if (!converge.problems().isEmpty()) {
      throw new InvalidConfigException(source, converge.problems());
    }
    return loaded;
  }

  private static InvalidConfigException unreadable(String source, ConfigException e) {
    String why = String.valueOf(e.getMessage());
    String hint =
        BACKSLASH.matcher(why).find()
            ? ". Write a Windows path in quotes and with forward slashes, as in \"C:/data\""
            : "";
    return new InvalidConfigException(source + " cannot be parsed: " + why + hint, e);
  }

  /** Extracts the node's settings from the system properties. */
  static Config overrides(Config properties) {
    return withoutForeignProperties(properties.withOnlyPath("converge"))
        .withFallback(properties.withOnlyPath("pekko"));
  }

  /**
   * Removes the system properties that are not a node's settings, which an actor system's settings
   * contain too: {@code converge.log.level}, and plain values outside the sections, such as the
   * seed of a test.
   */
  private static Config withoutForeignProperties(Config settings) {
    Config result = settings;
    if (settings.root().get("converge") instanceof ConfigObject converge) {
      for (Map.Entry<String, ConfigValue> e : converge.entrySet()) {
        boolean isSetting =
            e.getValue() instanceof ConfigObject
                ? !e.getKey().equals("log")
                : e.getKey().equals("peers");
        if (!isSetting && e.getValue().origin().description().equals("system properties")) {
          result = result.withoutPath(ConfigUtil.joinPath("converge", e.getKey()));
        }
      }
    }
    return result;
  }

  private static LoadedConfig read(Section converge, Config raw) {
    Section node = converge.section("node");
    String name = name(node);
    Path dataDir = dataDir(node, name);
    Duration stopTimeout =
        node.duration(
            "stop-timeout",
            Duration.ofSeconds(1),
            Duration.ofMinutes(10),
            "must be a duration from 1s to 10m");
    Duration drainTime =
        node.duration(
            "drain-time",
            Duration.ZERO,
            Duration.ofMinutes(10),
            "must be a duration from 0s to 10m");
    // Only validated here: the command "node" reads it.
    node.duration(
        "warm-up", Duration.ZERO, Duration.ofMinutes(5), "must be a duration from 0s to 5m");
    node.finish();

    Section httpSection = converge.section("http");
    Endpoint http = endpoint(httpSection, "");
    long maxBody =
        httpSection.bytes("max-body", KIB, 256 * MIB, "must be a size from 1 KiB to 256 MiB");
    HttpAccess access = HttpAccess.of(httpSection);
    // Only validated here: admission control reads it from the actor system's settings.
    httpSection.duration(
        "max-queue-time", Duration.ZERO, Duration.ofMinutes(1), "must be a duration from 0s to 1m");
    httpSection.flag("http2"); // likewise, by the listener
    httpSection.finish();

    Section remoteSection = converge.section("remote");
    Endpoint remote = remoteEndpoint(remoteSection);
    remoteSection.finish();
    if (http.equals(remote)) {
      remoteSection.problem(
          "port", "must differ from converge.http.port; both are " + remote.port());
    }

    Section link = converge.section("link");
    if (link.has("secret")) {
      link.text(
          "secret",
          text -> text.isEmpty() || text.length() >= 16,
          "must have at least 16 characters",
          "");
    }
    if (link.has("previous-secret")) {
      link.text(
          "previous-secret",
          text -> text.isEmpty() || text.equals("none") || text.length() >= 16,
          "must have at least 16 characters, or be none",
          "");
    }

    // Only validated here: MemoryBudget reads it from the actor system's settings.
    Section memory = converge.section("memory");
    memory.bytes("budget", 0, 1L << 40, "must be a size such as 256 MiB, or 0 for half the heap");
    memory.finish();

    List<Peer> peers = nodes(converge, name, http, remote);
    for (Peer listed : List.copyOf(peers)) {
      if (listed.name().equals(name)) {
        peers.remove(listed);
        access = access.knownAs(listed.http().host());
      }
    }
    Section faults = converge.section("faults");
    boolean faultsEnabled = faults.flag("enabled");
    faults.finish();
    Map<String, DocumentTypeConfig> documents = documents(converge.section("documents"));
    EntitiesConfig entities = StorageKeys.entities(converge.section("entities"));
    DatabaseConfig database =
        StorageKeys.database(converge.section("database"), RegionSettings.firstDatabase(raw));
    Section store = converge.section("store");
    boolean isStoreDurable = store.flag("durability");
    List<Expiry> storeExpiry = StorageKeys.expiry(store);
    int maxValue = StorageKeys.maxValue(store);
    store.finish();
    converge.removed("upgrade.hold", "nodes always write the current format version");
    Section edgeSection = converge.section("edge");
    EdgeConfig edge = EdgeConfig.of(edgeSection);
    edgeSection.finish();
    Section security = converge.section("security");
    Optional<TlsConfig> tls =
        security.isOff("tls") ? Optional.empty() : TlsConfig.of(security.section("tls"));
    AccessConfig whoMayWhat = AccessConfig.of(security);
    FeatureSections sections =
        FeatureSections.read(
            converge, raw, new FeatureSections.Basis(name, documents, database, whoMayWhat));
    finishShared(converge);
    Section tracingSection = converge.section("tracing");
    TracingConfig tracing = TracingConfig.of(tracingSection);
    tracingSection.finish();
    converge.finish();
    NodeConfigBuilder config =
        NodeConfig.builder(name)
            .dataDir(dataDir)
            .http(http)
            .remote(remote)
            .peers(peers)
            .maxBodyBytes(maxBody)
            .faultsEnabled(faultsEnabled)
            .documents(documents)
            .entities(entities)
            .database(database)
            .storeDurable(isStoreDurable)
            .storeExpiry(storeExpiry)
            .httpAccess(access)
            .maxValueBytes(maxValue)
            .edge(edge)
            .access(whoMayWhat)
            .drainTime(drainTime)
            .tracing(tracing)
            .settings(raw)
            .sections(sections);
    tls.ifPresent(config::tls);
    NodeConfig built = config.build();
    PartitionSettings.conflict(built)
        .ifPresent(what -> converge.section("partitions").problem("count", what));
    return new LoadedConfig(
        built.region().map(region -> region.applyTo(built)).orElse(built),
        stopTimeout.plus(drainTime));
  }

  /**
   * Reports the unknown keys of the sections that {@link FeatureSections} reads without doing so.
   */
  private static void finishShared(Section converge) {
    converge.section("link").finish();
    converge.section("actors").finish();
    Section replicas = converge.section("replicas");
    replicas.removed("require-membership", "a node with peers always waits until it is a member");
    replicas.finish();
    Section documents = converge.section("documents");
    documents.names().forEach(type -> documents.section(type).finish());
    Section security = converge.section("security");
    security.section("jwt").finish();
    security.finish();
  }

  private static String name(Section section) {
    return section.text(
        "name",
        ReplicaId::isValidName,
        "must be a name of 1 to 64 characters of [A-Za-z0-9._-]",
        "invalid");
  }

  private static Path dataDir(Section node, String name) {
    return node.has("data-dir") ? node.folder("data-dir") : Path.of("data", name);
  }

  private static Endpoint remoteEndpoint(Section section) {
    Endpoint endpoint = endpoint(section, "");
    if (endpoint.host().equals("0.0.0.0") || endpoint.host().equals("::")) {
      section.problem(
          "host",
          "must be the address that peers connect to, not the wildcard \"" + endpoint.host() + '"');
    }
    return endpoint;
  }

  private static Endpoint endpoint(Section section, String standIn) {
    String host =
        section.text(
            "host",
            text -> !text.isEmpty() && text.chars().noneMatch(c -> c <= ' ' || c == '/'),
            "must be a host name or an IP address",
            standIn);
    return new Endpoint(host, section.port("port"));
  }

  /** Returns the nodes in the list of peers, in which this one may be. */
  private static List<Peer> nodes(Section converge, String self, Endpoint http, Endpoint remote) {
    List<Peer> peers = new ArrayList<>();
    Set<String> names = new HashSet<>();
    Map<Endpoint, String> addresses = new HashMap<>();
    for (Section entry : converge.sections("peers")) {
      String name = name(entry);
      Section remoteSection = entry.section("remote");
      Endpoint peerRemote = remoteEndpoint(remoteSection);
      remoteSection.finish();
      Section httpSection = entry.section("http");
      Endpoint peerHttp = endpoint(httpSection, "");
      httpSection.finish();
      entry.finish();
      if (!name.equals("invalid") && !names.add(name)) {
        entry.problem("name", "must be unique; \"" + name + "\" is already in the list");
      }
      String other = addresses.putIfAbsent(peerRemote, name);
      if (other != null && !peerRemote.host().isEmpty()) {
        entry.problem(
            "remote", "must be unique; " + peerRemote + " is already the address of " + other);
      }
      if (name.equals(self)) {
        disagreement(entry, "remote", peerRemote, remote);
        disagreement(entry, "http", peerHttp, http);
      } else if (peerRemote.equals(remote)) {
        entry.problem(
            "remote", "must be unique; " + remote + " is the address of this node, " + self);
      }
      peers.add(new Peer(name, peerRemote, peerHttp));
    }
    return peers;
  }

  /**
   * Reports this node's entry in the peer list if it has another port; the node may still bind to a
   * wildcard host.
   */
  private static void disagreement(Section entry, String key, Endpoint listed, Endpoint own) {
    if (listed.port() != own.port()) {
      entry.problem(
          key,
          "is this node's own entry and must have the port of converge."
              + (key + ", " + own.port() + ", not " + listed.port()));
    }
  }

  private static Map<String, DocumentTypeConfig> documents(Section section) {
    Map<String, DocumentTypeConfig> documents = new HashMap<>();
    for (String type : section.names()) {
      Section rules = section.section(type);
      if (!type.matches("[a-z][a-z0-9-]{0,63}")) {
        section.problem(
            type,
            "must have a name of 1 to 64 characters of [a-z0-9-] that starts with a"
                + " letter, not \""
                + (type + '"'));
      }
      DocumentTypeConfig policy =
          new DocumentTypeConfig(
              rules.choice("resolver", Resolver.values()),
              rules.choice("on-delete-update", OnDeleteUpdate.values()),
              rules.choice("on-create-create", OnCreateCreate.values()),
              sealed(rules));
      documents.put(type, policy);
    }
    return documents;
  }

  private static Set<String> sealed(Section rules) {
    List<String> fields =
        rules.texts(
            "sealed",
            field -> field.matches("\\*|[^.*]+"),
            "must be \"*\" or top-level field names without '.' and '*'");
    for (String field : fields) {
      if (field.matches("(?s).*[\\s,;\\[\\]].*")) {
        rules.problem(
            "sealed",
            "names the single field \"%s\"; write a list with commas and without quotes around it, as in [name, chart], or \"*\" for all fields"
                .formatted(field));
      }
    }
    return Set.copyOf(fields);
  }
}
