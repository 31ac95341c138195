package dev.converge.node.security;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;

/** The extended key usages of certificates (RFC 5280, section 4.2.1.12). */
final class KeyUsages {
  static final String SERVER = "serverAuth";
  static final String CLIENT = "clientAuth";

  private static final Map<String, String> OIDS =
      Map.of(SERVER, "1.3.6.1.5.5.7.3.1", CLIENT, "1.3.6.1.5.5.7.3.2");
  private static final String ANY = "2.5.29.37.0";

  private KeyUsages() {}

  /** Returns whether a certificate may be used so; one that lists no usages has all. */
  static boolean allows(X509Certificate certificate, String usage) {
    try {
      List<String> listed = certificate.getExtendedKeyUsage();
      return listed == null || listed.contains(ANY) || listed.contains(OIDS.get(usage));
    } catch (CertificateParsingException e) {
      return false;
    }
  }

  /** Refuses a certificate with which a node could not both call its peers and be called. */
  static void requireForPeers(X509Certificate certificate, Path file) throws IOException {
    for (String usage : List.of(CLIENT, SERVER)) {
      if (!allows(certificate, usage)) {
        throw new IOException(
            file
                + " lacks the extended key usage "
                + usage
                + ", which is required for connections between nodes. Use a certificate from a"
                + " private CA (converge certs), and configure a certificate from a public CA as"
                + " http-certificate");
      }
    }
  }
}
