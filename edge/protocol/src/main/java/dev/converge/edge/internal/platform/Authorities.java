package dev.converge.edge.internal.platform;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** Certificate authorities in a PEM file; read with what phones have too. */
public final class Authorities {
  private Authorities() {}

  /**
   * Returns sockets that trust only the certificates in that file.
   *
   * @throws IllegalArgumentException if it cannot be read or has none
   */
  public static SSLSocketFactory trusting(File file) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, read(file).getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("TLS is not available on this platform", e);
    }
  }

  /**
   * Trusts those in that file, and no others.
   *
   * @throws IllegalArgumentException if it cannot be read or has none
   */
  public static TrustManagerFactory read(File file) {
    try (InputStream pem = new FileInputStream(file)) {
      Collection<? extends Certificate> all =
          CertificateFactory.getInstance("X.509").generateCertificates(pem);
      if (all.isEmpty()) {
        throw new IllegalArgumentException(
            file + " contains no PEM certificate (-----BEGIN CERTIFICATE-----)");
      }
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate one : all) {
        store.setCertificateEntry("authority-" + store.size(), one);
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      return trust;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "cannot read the CA certificates in " + file + ": " + e, e);
    }
  }
}
