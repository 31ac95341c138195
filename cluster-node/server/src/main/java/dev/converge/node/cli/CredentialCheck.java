package dev.converge.node.cli;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.TlsConfig;
import dev.converge.node.security.KeyFiles;
import dev.converge.node.security.NodeTls;
import dev.converge.node.security.access.TokensFile;
import dev.converge.node.storage.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Reads a node's certificates, keys and tokens as its start would. */
final class CredentialCheck {
  private final Set<Finding> findings = new LinkedHashSet<>();
  private final boolean needsFiles;

  private interface Reading {
    void run() throws IOException;
  }

  private CredentialCheck(boolean needsFiles) {
    this.needsFiles = needsFiles;
  }

  /**
   * Returns the findings about a node's files.
   *
   * @param needsFiles whether an absent file is an error; secrets may not exist outside a
   *     deployment
   */
  static List<Finding> run(NodeConfig node, boolean needsFiles) {
    CredentialCheck check = new CredentialCheck(needsFiles);
    node.tls().ifPresent(check::tls);
    node.tls().flatMap(files -> NodeTls.httpFiles(files, node.settings())).ifPresent(check::tls);
    node.access().tokensFile().ifPresent(file -> check.read(file, () -> new TokensFile(file)));
    node.access()
        .jwt()
        .flatMap(_ -> node.rules().jwt().authorities())
        .ifPresent(file -> check.read(file, () -> KeyFiles.certificates(file)));
    return List.copyOf(check.findings);
  }

  private void tls(TlsConfig files) {
    boolean hasCertificate =
        read(files.certificate(), () -> KeyFiles.certificates(files.certificate()));
    boolean hasKey = read(files.key(), () -> KeyFiles.key(files.key()));
    read(files.authorities(), () -> KeyFiles.certificates(files.authorities()));
    if (hasCertificate && hasKey) {
      // The pair must fit even if the CA's file is absent.
      TlsConfig pair =
          new TlsConfig(
              files.certificate(), files.key(), files.certificate(), files.reload(), files.nodes());
      read(files.key(), () -> KeyFiles.read(pair));
    }
  }

  /** Returns whether the file is usable. */
  private boolean read(Path file, Reading reading) {
    if (Files.notExists(file)) {
      findings.add(
          needsFiles
              ? new Finding(
                  Finding.Kind.ERROR,
                  file + " does not exist. Create it, or correct its path in the configuration.")
              : new Finding(
                  Finding.Kind.UNCHECKED,
                  file
                      + " does not exist here, so it was not checked. The node needs it to start."));
      return false;
    }
    try {
      reading.run();
      return true;
    } catch (IOException | IllegalStateException e) {
      findings.add(new Finding(Finding.Kind.ERROR, String.valueOf(e.getMessage())));
      return false;
    }
  }
}
