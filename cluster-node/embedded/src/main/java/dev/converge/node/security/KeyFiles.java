package dev.converge.node.security;

import dev.converge.node.config.TlsConfig;
import dev.converge.node.config.internal.Utf8Files;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMException;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.X509TrustedCertificateBlock;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;

/**
 * A certificate, its key and the trusted CA certificates, read from PEM files and validated
 * together, so that a half-rotated set is rejected.
 *
 * @param chain the certificate, then its intermediate certificates
 * @param key its private key
 * @param authorities the trusted CA certificates
 */
public record KeyFiles(
    List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {
  /**
   * Reads the files.
   *
   * @throws IOException if one of them cannot be read or they do not fit together; says which, and
   *     what to do
   */
  public static KeyFiles read(TlsConfig files) throws IOException {
    List<X509Certificate> chain = certificates(files.certificate());
    PrivateKey key = key(files.key());
    List<X509Certificate> authorities = certificates(files.authorities());
    X509Certificate own = chain.get(0);
    if (!isOf(key, own.getPublicKey())) {
      throw new IOException(
          files.key() + " does not match the first certificate in " + files.certificate());
    }
    Instant end = own.getNotAfter().toInstant();
    if (end.isBefore(Instant.now())) {
      throw new IOException(
          files.certificate() + " expired at " + end + "; replace the certificate");
    }
    return new KeyFiles(chain, key, authorities);
  }

  private interface Use {
    void take(Object part) throws IOException, GeneralSecurityException;
  }

  /** Gives each part of a PEM file. */
  private static void parse(Path file, Use use) throws IOException {
    if (!Files.isReadable(file)) {
      throw new IOException(
          file + (Files.exists(file) ? " is not readable by this user" : " does not exist"));
    }
    try {
      for (Object part : parts(file)) {
        use.take(part);
      }
    } catch (GeneralSecurityException | PEMException e) {
      throw unreadable(file, e);
    }
  }

  private static List<Object> parts(Path file) throws IOException {
    String text = Utf8Files.readSecret(file);
    List<Object> parts = new ArrayList<>();
    // The parser sees a block only at the start of a line, and files are often joined with cat.
    try (PEMParser parser =
        new PEMParser(new StringReader(text.replace("-----BEGIN ", "\n-----BEGIN ")))) {
      for (Object part = parser.readObject(); part != null; part = parser.readObject()) {
        parts.add(part);
      }
      return parts;
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      throw unreadable(file, e);
    }
  }

  private static IOException unreadable(Path file, Exception e) {
    return new IOException(
        file + " contains a PEM block that cannot be parsed: " + e.getMessage(), e);
  }

  /** Returns all certificates of a PEM file; at least one. */
  public static List<X509Certificate> certificates(Path file) throws IOException {
    JcaX509CertificateConverter converter = new JcaX509CertificateConverter();
    List<X509Certificate> found = new ArrayList<>();
    parse(
        file,
        part -> {
          if (part instanceof X509CertificateHolder holder) {
            found.add(converter.getCertificate(holder));
          } else if (part instanceof X509TrustedCertificateBlock trusted) {
            found.add(converter.getCertificate(trusted.getCertificateHolder()));
          }
        });
    if (found.isEmpty()) {
      throw new IOException(file + " contains no PEM certificate (-----BEGIN CERTIFICATE-----)");
    }
    return List.copyOf(found);
  }

  /** Returns the first private key of a PEM file. */
  public static PrivateKey key(Path file) throws IOException {
    JcaPEMKeyConverter converter = new JcaPEMKeyConverter();
    List<PrivateKey> found = new ArrayList<>();
    parse(
        file,
        part -> {
          switch (part) {
            case PrivateKeyInfo pkcs8 -> found.add(converter.getPrivateKey(pkcs8));
            case PEMKeyPair pair -> found.add(converter.getPrivateKey(pair.getPrivateKeyInfo()));
            case PKCS8EncryptedPrivateKeyInfo _, PEMEncryptedKeyPair _ ->
                throw new IOException(
                    file
                        + " is encrypted; remove the passphrase (openssl pkey -in ... -out ...) and"
                        + " make the file readable only by the node's user");
            default -> {}
          }
        });
    if (found.isEmpty()) {
      throw new IOException(file + " contains no PEM private key (-----BEGIN PRIVATE KEY-----)");
    }
    return found.get(0);
  }

  private static boolean isOf(PrivateKey key, PublicKey certified) {
    String algorithm =
        switch (certified.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> certified.getAlgorithm();
        };
    byte[] text = "is this its key".getBytes(StandardCharsets.US_ASCII);
    try {
      Signature signing = Signature.getInstance(algorithm);
      signing.initSign(key);
      signing.update(text);
      Signature checking = Signature.getInstance(algorithm);
      checking.initVerify(certified);
      checking.update(text);
      return checking.verify(signing.sign());
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
