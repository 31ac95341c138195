package dev.converge.edge.android;

import android.security.keystore.KeyGenParameterSpec;
import android.security.keystore.KeyProperties;
import dev.converge.edge.client.store.StoreException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import javax.crypto.KeyGenerator;
import javax.crypto.SecretKey;

/**
 * Provides keys for {@link dev.converge.edge.client.EdgeConfig#storageKey} that never leave the
 * Android Keystore.
 */
public final class AndroidKeys {
  private static final String PROVIDER = "AndroidKeyStore";
  private static final int BITS = 256;

  private AndroidKeys() {}

  /**
   * Returns the application's key with the given alias, and generates it on the first call. The key
   * is usable while the screen is locked, so the application can sync in the background.
   *
   * @throws StoreException if the Keystore cannot load or generate the key
   */
  public static synchronized SecretKey getOrCreate(String alias) {
    try {
      KeyStore store = KeyStore.getInstance(PROVIDER);
      store.load(null);
      if (store.getKey(alias, null) instanceof SecretKey key) {
        return key;
      }
      if (store.containsAlias(alias)) {
        throw new GeneralSecurityException(
            "the alias is in use by an entry that is not an AES key");
      }
      KeyGenerator generator = KeyGenerator.getInstance(KeyProperties.KEY_ALGORITHM_AES, PROVIDER);
      generator.init(
          new KeyGenParameterSpec.Builder(
                  alias, KeyProperties.PURPOSE_ENCRYPT | KeyProperties.PURPOSE_DECRYPT)
              .setBlockModes(KeyProperties.BLOCK_MODE_GCM)
              .setEncryptionPaddings(KeyProperties.ENCRYPTION_PADDING_NONE)
              .setKeySize(BITS)
              .build());
      return generator.generateKey();
    } catch (GeneralSecurityException | IOException e) {
      throw new StoreException(
          "cannot load or generate the Keystore key '" + alias + "': " + e.getMessage(), e);
    }
  }
}
