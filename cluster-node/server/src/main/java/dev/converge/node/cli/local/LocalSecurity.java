package dev.converge.node.cli.local;

import static dev.converge.node.cli.common.TerminalText.quoted;

import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.security.AtomicFiles;
import dev.converge.node.security.CaCertificates;
import dev.converge.node.security.CertificateAuthority;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.access.TokenLines;
import dev.converge.replica.connection.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/**
 * The credentials in a local cluster's data folder: certificates from its own authority, and a
 * token for the user who started it. Immutable.
 *
 * @param token the token itself
 * @param trust takes the nodes' certificates
 */
record LocalSecurity(String token, SSLContext trust) {
  private static final String NAME = "local";

  /** Returns the certificates' folder, with {@code ca.crt}. */
  static Path certificates(Path data) {
    return data.resolve("certs");
  }

  static Path authority(Path data) {
    return certificates(data).resolve("ca.crt");
  }

  static Path tokenFile(Path data) {
    return data.resolve("token");
  }

  /** Returns the path of the settings with which the nodes admit each other. */
  static Path secretFile(Path data) {
    return data.resolve("secret.conf");
  }

  /** Creates that file, unless it exists. */
  static void createSecret(Path data) throws IOException {
    if (!Files.exists(secretFile(data))) {
      String line = Secret.PATH + " = \"" + Secret.generate() + "\"\n";
      AtomicFiles.write(secretFile(data), line.getBytes(StandardCharsets.UTF_8), true);
    }
  }

  /** Returns the path of the nodes' tokens file. */
  static Path tokensFile(Path data) {
    return data.resolve("tokens.conf");
  }

  /**
   * Loads the credentials, creating missing ones. Node certificates last a year and are renewed at
   * each start; the authority and the token are kept, so that clients keep working.
   *
   * @throws StartupException if a file cannot be read or written
   */
  static LocalSecurity of(LocalLayout layout) throws StartupException {
    Path data = layout.data();
    try {
      CertificateAuthority authority = CertificateAuthority.in(certificates(data));
      // The workers of a region share its certificate.
      List<String> names =
          IntStream.rangeClosed(1, layout.nodes())
              .mapToObj(layout.topology()::replicaName)
              .distinct()
              .toList();
      for (String name : names) {
        authority.issueNode(name, List.of(LocalLayout.HOST, "localhost"));
      }
      return new LocalSecurity(token(data), CaCertificates.trusting(authority(data)));
    } catch (IOException | IllegalArgumentException e) {
      throw new StartupException(
          "Cannot set up the cluster's certificates and token: " + e.getMessage(), e);
    }
  }

  /** Returns the operator's token, which is created on first use. */
  static String token(Path data) throws IOException {
    Path file = tokenFile(data);
    TokenLines known = TokenLines.in(tokensFile(data));
    if (Files.exists(file)) {
      String token = Files.readString(file).strip();
      if (known.tokens().stream()
          .anyMatch(one -> one.hash().equals(Token.of(one.principal(), token).hash()))) {
        return token;
      }
    }
    String token = TokenLines.secret();
    Principal operator = new Principal(NAME, Role.OPERATE, Scopes.ALL, Optional.empty());
    AtomicFiles.write(
        tokensFile(data), known.without(NAME).with(Token.of(operator, token)).bytes(), true);
    AtomicFiles.write(file, (token + "\n").getBytes(StandardCharsets.UTF_8), true);
    return token;
  }

  /** Returns lines to copy: a request to the first node, and its console's address. */
  List<String> lines(LocalLayout layout) {
    Path data = layout.data();
    return List.of(
        "curl --cacert "
            + quoted(authority(data))
            + " -H \"authorization: Bearer $(cat "
            + quoted(tokenFile(data))
            + ")\" "
            + layout.url(1)
            + "/v1/cluster",
        layout.url(1) + "/#token=" + token,
        "Open this URL for the console. Accept the browser's certificate warning, or"
            + " import the CA certificate "
            + authority(data)
            + ".   Stop: Ctrl-C");
  }

  /** Omits the token. */
  @Override
  public String toString() {
    return "the credentials of a local cluster";
  }
}
