package dev.converge.edge.internal.mqtt;

import dev.converge.edge.internal.platform.Authorities;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The certificates for a connection to a broker.
 *
 * @param trust null for the platform's authorities
 * @param identity null if the client shows no certificate
 */
public record BrokerTls(@Nullable TrustManagerFactory trust, @Nullable KeyManagerFactory identity) {
  /**
   * Reads the broker's key store and a PEM file of authorities, either of which may be absent.
   *
   * @throws IllegalArgumentException if one cannot be read
   */
  public static BrokerTls read(Broker broker, @Nullable File authorities) {
    return new BrokerTls(
        authorities == null ? null : Authorities.read(authorities),
        broker.keyStore().isEmpty() ? null : identity(broker));
  }

  private static KeyManagerFactory identity(Broker broker) {
    char[] password = broker.keyStorePassword().toCharArray();
    try (InputStream file = new FileInputStream(broker.keyStore())) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(file, password);
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(store, password);
      return keys;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "the key store " + broker.keyStore() + " cannot be read: " + e.getMessage(), e);
    }
  }
}
