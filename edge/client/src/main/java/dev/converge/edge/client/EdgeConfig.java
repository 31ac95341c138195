package dev.converge.edge.client;

import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.crypto.Keyring;
import dev.converge.edge.client.crypto.Sealing;
import dev.converge.edge.client.internal.mqtt.MqttTransport;
import dev.converge.edge.client.internal.shell.BearerToken;
import dev.converge.edge.client.internal.shell.HttpTransport;
import dev.converge.edge.client.internal.shell.WebSocketTransport;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.node.entity.CartType;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.SealedFields;
import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of an {@link EdgeClient}.
 *
 * @param folder the data directory; null keeps the data in memory until the process exits
 * @param device the device name, 1 to 40 characters of {@code [A-Za-z0-9-]}; null generates a
 *     random name, which is stored in the data directory
 * @param gateways the addresses of nodes, such as {@code https://node-1.example}, or of MQTT
 *     brokers; the client may use any of them
 * @param credential the bearer token that is sent to gateways, or null
 * @param authorities a PEM file with the trusted CA certificates; null uses the JVM's trust store
 * @param survivesPowerLoss whether each write and reading is flushed to disk (fsync) before it
 *     returns, as it is by default. If false, it survives only a process crash
 * @param types the entity types that the device uses, which must match those of the cluster
 * @param levels the default consistency level of reads, by entity type; other types use {@link
 *     ReadLevel#session}
 * @param client the application's name and version, for logs
 * @param settings timeouts, intervals and batch sizes
 * @param writes the write policy by entity type; other types use {@link WritePolicy#DEFAULT}
 * @param triesWebSocket whether to try a WebSocket before falling back to HTTP requests
 * @param platform the runtime platform: the JVM or Android
 * @param storageKeys the key that encrypts the data directory, followed by previous keys; empty
 *     disables encryption
 * @param sealed the end-to-end encrypted fields, by document type
 */
public record EdgeConfig(
    @Nullable File folder,
    @Nullable String device,
    List<String> gateways,
    @Nullable String credential,
    @Nullable File authorities,
    boolean survivesPowerLoss,
    List<HostedType<?, ?, ?>> types,
    Map<String, ReadLevel> levels,
    String client,
    Settings settings,
    Map<String, WritePolicy> writes,
    boolean triesWebSocket,
    Platform platform,
    List<SecretKey> storageKeys,
    Map<String, Sealing> sealed) {
  public EdgeConfig {
    levels = Map.copyOf(levels);
    writes = Map.copyOf(writes);
    gateways = List.copyOf(gateways);
    types = List.copyOf(types);
    storageKeys = List.copyOf(storageKeys);
    sealed = Map.copyOf(sealed);
  }

  /** Creates a configuration for the JVM, without encryption. */
  public EdgeConfig(
      @Nullable File folder,
      @Nullable String device,
      List<String> gateways,
      @Nullable String credential,
      @Nullable File authorities,
      boolean survivesPowerLoss,
      List<HostedType<?, ?, ?>> types,
      Map<String, ReadLevel> levels,
      String client,
      Settings settings,
      Map<String, WritePolicy> writes,
      boolean triesWebSocket) {
    this(
        folder,
        device,
        gateways,
        credential,
        authorities,
        survivesPowerLoss,
        types,
        levels,
        client,
        settings,
        writes,
        triesWebSocket,
        Platform.JVM,
        List.of(),
        Map.of());
  }

  /** Creates a configuration that uses the default write policy for all types. */
  public EdgeConfig(
      @Nullable File folder,
      @Nullable String device,
      List<String> gateways,
      @Nullable String credential,
      @Nullable File authorities,
      boolean survivesPowerLoss,
      List<HostedType<?, ?, ?>> types,
      Map<String, ReadLevel> levels,
      String client,
      Settings settings) {
    this(
        folder,
        device,
        gateways,
        credential,
        authorities,
        survivesPowerLoss,
        types,
        levels,
        client,
        settings,
        Map.of(),
        true);
  }

  /** Creates a configuration that uses the JVM's trust store. */
  public EdgeConfig(
      @Nullable File folder,
      @Nullable String device,
      List<String> gateways,
      @Nullable String credential,
      boolean survivesPowerLoss,
      List<HostedType<?, ?, ?>> types,
      Map<String, ReadLevel> levels,
      String client,
      Settings settings) {
    this(
        folder,
        device,
        gateways,
        credential,
        null,
        survivesPowerLoss,
        types,
        levels,
        client,
        settings);
  }

  /**
   * Returns a configuration that stores its data in the directory {@code folder} and includes the
   * built-in counter and cart types.
   */
  public static EdgeConfig in(File folder) {
    return new EdgeConfig(
        folder,
        null,
        List.of(),
        null,
        null,
        true,
        List.of(new CounterType(), new CartType()),
        Map.of(),
        "converge-edge-client",
        Settings.DEFAULT);
  }

  /**
   * Reads a JSON configuration file. See {@code docs/java-devices.md} for its fields.
   *
   * @throws IllegalArgumentException if the file cannot be read or is invalid
   */
  public static EdgeConfig read(File file) {
    return ConfigFile.read(file);
  }

  /** Returns a copy with the given gateway addresses. The client may use any of them. */
  public EdgeConfig gateway(String... addresses) {
    return with(next -> next.gateways = List.of(addresses));
  }

  /** Returns a copy with the given device name. */
  public EdgeConfig device(String name) {
    return with(next -> next.device = name);
  }

  /** Returns a copy with a fixed bearer token. */
  public EdgeConfig credential(String token) {
    return with(next -> {
      next.credential = token;
      next.platform = CredentialPlatform.of(platform, null, namedUser());
    });
  }

  /**
   * Returns a copy that obtains its bearer token from a supplier, for tokens that expire, such as
   * those of an OIDC identity provider.
   *
   * @param token called on a background thread for each request or connection, so it should cache
   *     the token. It may block. If it throws, the attempt fails with the code {@code
   *     unauthenticated} and is retried with backoff. It is also called with backoff while a
   *     subscription is denied, and the client reconnects when the token changes
   */
  public EdgeConfig credential(Supplier<String> token) {
    return with(next -> {
      next.credential = null;
      next.platform = CredentialPlatform.of(platform, token, namedUser());
    });
  }

  /**
   * Returns a copy for a signed-in user. The data directory belongs to the first user that is named
   * this way, and {@link EdgeClient#open} throws for any other. Use it if several people share a
   * device and have static tokens; the subject of a JWT is checked without it.
   */
  public EdgeConfig user(String name) {
    return with(next -> next.platform = CredentialPlatform.of(platform, supplier(), name));
  }

  /** Returns a copy that trusts only the CA certificates in the given PEM file. */
  public EdgeConfig trust(File pem) {
    return with(next -> next.authorities = pem);
  }

  /**
   * Returns a copy that does not flush writes and readings to disk (fsync) before it confirms them.
   * That is faster and wears flash memory less, but a power failure can lose the newest ones.
   */
  public EdgeConfig riskingWritesOnPowerLoss() {
    return with(next -> next.survivesPowerLoss = false);
  }

  /** Returns a copy that includes the cluster's document type with the given name. */
  public EdgeConfig documents(String name) {
    // The policy does not matter here: nodes resolve conflicts, and a device's own writes never
    // conflict with each other.
    return type(
        new DocumentType(
            name,
            new DocumentPolicy(
                DocumentPolicy.Resolver.FIELD_MERGE,
                DocumentPolicy.OnDeleteUpdate.UPDATE_WINS,
                DocumentPolicy.OnCreateCreate.MERGE)));
  }

  /** Returns a copy that includes an additional entity type. */
  public EdgeConfig type(HostedType<?, ?, ?> more) {
    return with(next -> next.types.add(more));
  }

  /** Returns a copy with a default consistency level for reads of an entity type. */
  public EdgeConfig read(String type, ReadLevel level) {
    return with(next -> next.levels.put(type, level));
  }

  /** Returns a copy with a write policy for an entity type. */
  public EdgeConfig write(String type, WritePolicy policy) {
    return with(next -> next.writes.put(type, policy));
  }

  /** Returns a copy that never uses WebSockets and sends each message as an HTTP request. */
  public EdgeConfig httpOnly() {
    return with(next -> next.triesWebSocket = false);
  }

  /** Returns a copy with the given timeouts, intervals and batch sizes. */
  public EdgeConfig settings(Settings other) {
    return with(next -> next.settings = other);
  }

  /** Returns a copy with the application's name and version, such as {@code till/1.2}. */
  public EdgeConfig client(String nameAndVersion) {
    return with(next -> next.client = nameAndVersion);
  }

  /** Returns a copy for the given platform. The default is the JVM. */
  public EdgeConfig platform(Platform other) {
    Platform kept =
        platform instanceof CredentialPlatform with
            ? CredentialPlatform.of(other, with.token(), with.user())
            : other;
    return with(next -> next.platform = kept);
  }

  /**
   * Returns a copy that encrypts states, writes and telemetry at rest. Existing data in the
   * directory is encrypted as well.
   *
   * @param key an AES key
   * @param earlier previous keys with which the directory may still be encrypted; opening the
   *     client rotates it to {@code key}
   */
  public EdgeConfig storageKey(SecretKey key, SecretKey... earlier) {
    List<SecretKey> keys = new ArrayList<>(List.of(earlier));
    keys.add(0, key);
    return with(next -> next.storageKeys = keys);
  }

  /**
   * Returns a copy that encrypts fields of a {@linkplain #documents document type} end to end,
   * before they leave the device. Call this method once per type.
   *
   * @param fields the fields that the nodes' configuration lists as {@code sealed}, or {@code *}
   *     for all fields
   */
  public EdgeConfig sealed(String type, Keyring keys, String... fields) {
    if (fields.length == 0 || sealed.containsKey(type)) {
      throw new IllegalArgumentException(
          "list all sealed fields of '" + type + "' in a single call, or \"*\" for every field");
    }
    Sealing sealing = new Sealing(new SealedFields(Set.copyOf(List.of(fields))), keys);
    return with(next -> next.sealed.put(type, sealing));
  }

  @Nullable Supplier<String> supplier() {
    return CredentialPlatform.of(platform).token();
  }

  @Nullable String namedUser() {
    return CredentialPlatform.of(platform).user();
  }

  BearerToken token() {
    Supplier<String> supplier = supplier();
    return supplier == null ? BearerToken.of(credential) : new BearerToken(supplier);
  }

  /** Creates the transport that the gateways' addresses call for. */
  Transport transport(BearerToken token) {
    if (gateways.stream().anyMatch(Broker::isAddress)) {
      return new MqttTransport(token, gateways, authorities);
    }
    HttpTransport http = new HttpTransport(token, gateways, authorities, settings.answer());
    return triesWebSocket ? new WebSocketTransport(http, platform::allowsCleartext) : http;
  }

  private EdgeConfig with(Consumer<Draft> change) {
    Draft next = new Draft();
    change.accept(next);
    return new EdgeConfig(
        folder,
        next.device,
        next.gateways,
        next.credential,
        next.authorities,
        next.survivesPowerLoss,
        next.types,
        next.levels,
        next.client,
        next.settings,
        next.writes,
        next.triesWebSocket,
        next.platform,
        next.storageKeys,
        next.sealed);
  }

  /** A mutable copy of this configuration. */
  private final class Draft {
    @Nullable String device = device();
    List<String> gateways = gateways();
    @Nullable String credential = credential();
    @Nullable File authorities = authorities();
    boolean survivesPowerLoss = survivesPowerLoss();
    Settings settings = settings();
    boolean triesWebSocket = triesWebSocket();
    String client = client();
    Platform platform = platform();
    List<SecretKey> storageKeys = storageKeys();
    final Map<String, Sealing> sealed = new HashMap<>(sealed());
    final List<HostedType<?, ?, ?>> types = new ArrayList<>(types());
    final Map<String, ReadLevel> levels = new HashMap<>(levels());
    final Map<String, WritePolicy> writes = new HashMap<>(writes());
  }

  /** Returns a description without the credential and without secrets in broker addresses. */
  @Override
  public String toString() {
    List<String> shown = new ArrayList<>(gateways);
    shown.replaceAll(address -> address.replaceAll("(?<=//)[^/]*@|\\?.*", ""));
    return "EdgeConfig[" + device + " in " + folder + " to " + shown + "]";
  }
}
