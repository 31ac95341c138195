package dev.converge.node.cli.common;

import dev.converge.edge.client.internal.shell.RedactedAddress;
import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.node.cli.local.LocalLayout;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.net.URI;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * The options that select the nodes to contact, the trusted CA certificates and the caller's token.
 * The variables {@code CONVERGE_URL}, {@code CONVERGE_CA} and {@code CONVERGE_TOKEN} supply the
 * defaults. A token is never an option's value, because other users could see it in the process
 * list.
 */
public final class Addresses {
  private final Map<String, String> environment;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--url",
      paramLabel = "URL",
      description =
          "Base URL of a node's HTTP API. Repeatable. Default: the comma-separated URLs in"
              + " CONVERGE_URL, or the local cluster.")
  private List<URI> urls = new ArrayList<>();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes in the local cluster. Default: ${DEFAULT-VALUE}.")
  private int nodes = 3;

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      description = "HTTP port of the local cluster's first node. Default: ${DEFAULT-VALUE}.")
  private int httpPort = 8551;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "File that contains the bearer token. Default: the token in CONVERGE_TOKEN.")
  private @Nullable Path tokenFile;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description =
          "PEM file with the CA certificates that verify the nodes. Default: the file"
              + " named by CONVERGE_CA, or the JVM's trust store.")
  private @Nullable Path authorities;

  public Addresses() {
    this(System.getenv());
  }

  public Addresses(Map<String, String> environment) {
    this.environment = environment;
  }

  /**
   * Returns the nodes that were named, or those of the local cluster.
   *
   * @throws ParameterException if an option is invalid
   */
  public List<URI> all() {
    List<URI> named = named();
    for (URI url : named) {
      if (!"http".equals(url.getScheme()) && !"https".equals(url.getScheme())) {
        throw new ParameterException(
            spec.commandLine(),
            (urls.isEmpty() ? "CONVERGE_URL" : "--url")
                + " must be a URL such as http://127.0.0.1:8551, not "
                + RedactedAddress.of(url.toString()));
      }
      if (url.getHost() == null && String.valueOf(url.getRawAuthority()).contains("_")) {
        throw new ParameterException(
            spec.commandLine(),
            "The host name in "
                + RedactedAddress.of(url.toString())
                + " contains an underscore, which Java's HTTP client rejects; use an alias or an"
                + " IP address.");
      }
      if (url.getHost() == null) {
        throw new ParameterException(
            spec.commandLine(),
            RedactedAddress.of(url.toString())
                + " has no valid host and port; to name several nodes, repeat --url.");
      }
    }
    if (!named.isEmpty()) {
      return named;
    }
    if (nodes < 1 || nodes > LocalLayout.MAX_NODES || httpPort < 1 || httpPort + nodes > 65_536) {
      throw new ParameterException(
          spec.commandLine(), "--nodes must be from 1 to 16 and --http-port must be a valid port");
    }
    // CA certificates imply a cluster with TLS.
    String scheme = authorities().isPresent() ? "https://" : "http://";
    List<URI> local = new ArrayList<>();
    for (int n = 0; n < nodes; n++) {
      local.add(URI.create(scheme + LocalLayout.HOST + ":" + (httpPort + n)));
    }
    return local;
  }

  /** Returns a device's gateways: the brokers that were named, or else the nodes. */
  public List<URI> gateways() {
    List<URI> named = named();
    return named.stream().anyMatch(url -> Broker.isAddress(url.toString())) ? named : all();
  }

  private List<URI> named() {
    ParseResult said = spec.commandLine().getParseResult();
    boolean isLocal =
        said != null && Stream.of("--nodes", "--http-port").anyMatch(said::hasMatchedOption);
    if (!urls.isEmpty() || isLocal) {
      return urls;
    }
    try {
      return Stream.of(environment.getOrDefault("CONVERGE_URL", "").split(","))
          .map(String::strip)
          .filter(url -> !url.isEmpty())
          .map(URI::create)
          .toList();
    } catch (IllegalArgumentException e) {
      // Without the cause, which quotes the address: a broker's may hold a password.
      throw new ParameterException(
          spec.commandLine(),
          "CONVERGE_URL must be comma-separated URLs such as http://127.0.0.1:8551;"
              + " percent-encode special characters");
    }
  }

  /** Returns the one node that was named, for commands that act on a single node. */
  public URI one() {
    List<URI> named = named();
    if (named.size() != 1) {
      throw new ParameterException(
          spec.commandLine(),
          "Specify the target node with exactly one --url, such as http://127.0.0.1:8551");
    }
    return all().get(0);
  }

  /** Returns the PEM file with the trusted CA certificates; empty for the JVM's trust store. */
  public Optional<Path> authorities() {
    return authorities != null
        ? Optional.of(authorities)
        : Optional.ofNullable(environment.get("CONVERGE_CA"))
            .filter(name -> !name.isEmpty())
            .map(Path::of);
  }

  /**
   * Returns the caller's token; empty if none is given.
   *
   * @throws CommandFailedException if the file cannot be read, or the token is malformed
   */
  public Optional<String> token() throws CommandFailedException {
    Optional<String> token = readToken();
    if (token.isPresent() && !token.get().chars().allMatch(c -> c > ' ' && c < 0x7f)) {
      throw new CommandFailedException(
          "The token contains whitespace or non-ASCII characters; check --token-file or"
              + " CONVERGE_TOKEN.");
    }
    return token;
  }

  private Optional<String> readToken() throws CommandFailedException {
    if (tokenFile == null) {
      return Optional.ofNullable(environment.get("CONVERGE_TOKEN"))
          .map(String::strip)
          .filter(token -> !token.isEmpty());
    }
    try (InputStream in = Files.newInputStream(tokenFile);
        Reader text = MarkedText.open(in, StandardCharsets.UTF_8)) {
      String token = text.readAllAsString().strip();
      if (token.isEmpty()) {
        throw new CommandFailedException("--token-file " + tokenFile + " is empty");
      }
      return Optional.of(token);
    } catch (CharacterCodingException _) {
      throw new CommandFailedException(
          "--token-file " + tokenFile + " is not UTF-8; save the file as UTF-8");
    } catch (IOException e) {
      throw new CommandFailedException("--token-file " + tokenFile + " cannot be read: " + e);
    }
  }

  /**
   * Returns a client that presents the token and trusts the CA certificates.
   *
   * @param limit the response timeout
   * @throws CommandFailedException if the token file or the CA file cannot be read
   */
  public NodeClient client(Duration limit) throws CommandFailedException {
    return new NodeClient(limit, token(), authorities());
  }
}
