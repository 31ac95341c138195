package dev.converge.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.config.internal.Section;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A node's TLS files, and the host names that identify node certificates. Immutable.
 *
 * @param certificate a PEM file with the node's certificate and any intermediate certificates
 * @param key a PEM file with the node's private key
 * @param authorities a PEM file with the trusted CA certificates
 * @param reload how often the files are checked for changes
 * @param nodes the host names and addresses of nodes; a leading {@code *.} matches one DNS label
 */
public record TlsConfig(
    Path certificate, Path key, Path authorities, Duration reload, Set<String> nodes) {
  @InternalApi public static final String PATH = "converge.security.tls";

  public TlsConfig {
    nodes = Set.copyOf(nodes);
  }

  /** Returns a copy that also accepts these hosts as nodes. */
  TlsConfig knowing(List<String> hosts) {
    Set<String> all = new HashSet<>(nodes);
    hosts.forEach(host -> all.add(host.toLowerCase(Locale.ROOT)));
    return new TlsConfig(certificate, key, authorities, reload, all);
  }

  /** Reads {@code converge.security.tls}; empty where it names no files. */
  static Optional<TlsConfig> of(Section tls) {
    Duration reload =
        tls.duration(
            "reload",
            Duration.ofMillis(100),
            Duration.ofHours(24),
            "must be a duration from 100ms to 24h");
    List<String> nodes =
        tls.texts(
            "nodes",
            text -> text.matches("(\\*\\.)?[a-z0-9:]([a-z0-9._:-]*[a-z0-9])?"),
            "must be a list of host names such as node-1.example or *.nodes.example, in lower case");
    // NodeTls reads these two from the raw settings, since this record cannot gain components.
    boolean hasHttpFiles = tls.has("http-certificate") || tls.has("http-key");
    if (hasHttpFiles) {
      Stream.of("http-certificate", "http-key").forEach(key -> file(tls, key));
    }
    boolean hasFiles = Stream.of("certificate", "key", "authorities").filter(tls::has).count() > 0;
    tls.finish();
    if (!hasHttpFiles && !hasFiles) {
      return Optional.empty();
    }
    return Optional.of(
        new TlsConfig(
            file(tls, "certificate"),
            file(tls, "key"),
            file(tls, "authorities"),
            reload,
            Set.copyOf(nodes)));
  }

  /** Returns whether a node's settings state that it does without TLS, as behind a proxy. */
  public static boolean isTurnedOff(Config settings) {
    return settings.hasPath(PATH) && String.valueOf(settings.getAnyRef(PATH)).matches("off|false");
  }

  private static Path file(Section tls, String key) {
    return tls.path(key, "must be the path of a PEM file");
  }

  /** Converts this object to settings, for components that see only the raw configuration. */
  public Config toSettings() {
    return ConfigFactory.parseMap(
        Map.of(
            "certificate", certificate.toString(),
            "key", key.toString(),
            "authorities", authorities.toString(),
            "reload", reload.toMillis() + "ms",
            "nodes", nodes));
  }

  /** Parses the result of {@link #toSettings}. */
  public static TlsConfig fromSettings(Config settings) {
    return new TlsConfig(
        Path.of(settings.getString("certificate")),
        Path.of(settings.getString("key")),
        Path.of(settings.getString("authorities")),
        settings.getDuration("reload"),
        Set.copyOf(settings.getStringList("nodes")));
  }
}
