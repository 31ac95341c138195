package dev.converge.node.security;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Distinguishes the certificates of nodes from others of the same CA: by a name of the form {@code
 * converge:node:NAME}, or by a host that is known as a node's. Immutable.
 *
 * @param hosts in lower case; a leading {@code *.} matches any one label
 */
record NodeNames(Set<String> hosts) {
  /** The prefix of a node's name in a URI among a certificate's alternative names. */
  static final String PREFIX = "converge:node:";

  /** The corresponding prefix for a client program's name. */
  static final String PROGRAM = "converge:client:";

  private static final int DNS = 2;
  private static final int URI = 6;
  private static final int ADDRESS = 7;

  boolean isNode(X509Certificate certificate) {
    Collection<List<?>> names;
    try {
      names = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException e) {
      return false;
    }
    return names != null && names.stream().anyMatch(this::isNode);
  }

  /** Returns whether one of a certificate's DNS names matches {@code host}. */
  static boolean isFor(X509Certificate certificate, String host) {
    Collection<List<?>> names;
    try {
      names = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException e) {
      return false;
    }
    return names != null
        && names.stream()
            .filter(name -> (Integer) name.get(0) == DNS)
            .map(
                name -> new NodeNames(Set.of(String.valueOf(name.get(1)).toLowerCase(Locale.ROOT))))
            .anyMatch(pattern -> pattern.isHost(host.toLowerCase(Locale.ROOT)));
  }

  /** Returns the name of the program whose certificate that is; empty if it is no program's. */
  static String program(X509Certificate certificate) {
    Collection<List<?>> names;
    try {
      names = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException e) {
      return "";
    }
    return names == null
        ? ""
        : names.stream()
            .filter(name -> (Integer) name.get(0) == URI)
            .map(name -> String.valueOf(name.get(1)))
            .filter(name -> name.startsWith(PROGRAM))
            .map(name -> name.substring(PROGRAM.length()))
            .findFirst()
            .orElse("");
  }

  private boolean isNode(List<?> name) {
    int kind = (Integer) name.get(0);
    if (!(name.get(1) instanceof String text)) {
      return false;
    }
    return switch (kind) {
      case URI -> text.startsWith(PREFIX) && text.length() > PREFIX.length();
      case ADDRESS -> hosts.contains(text);
      case DNS -> isHost(text.toLowerCase(Locale.ROOT));
      default -> false;
    };
  }

  private boolean isHost(String host) {
    int dot = host.indexOf('.');
    return hosts.contains(host) || (dot > 0 && hosts.contains("*" + host.substring(dot)));
  }
}
