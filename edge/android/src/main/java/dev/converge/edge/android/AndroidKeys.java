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
 * Keys for {@link dev.converge.edge.client.EdgeConfig#storageKey} that never leave Android's
 * Keystore.
 */
public final class AndroidKeys {
  private static final String PROVIDER = "AndroidKeyStore";
  private static final int BITS = 256;

  private AndroidKeys() {}

  /**
   * Returns the app's key of this alias, which the first call generates. It needs no unlocked
   * screen, so that the app can sync in the background.
   *
   * @throws StoreException if the Keystore fails
   */
  public static synchronized SecretKey getOrCreate(String alias) {
    try {
      KeyStore store = KeyStore.getInstance(PROVIDER);
      store.load(null);
      if (store.getKey(alias, null) instanceof SecretKey key) {
        return key;
      }
      if (store.containsAlias(alias)) {
        throw new GeneralSecurityException("the alias is taken by something that is no AES key");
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
          "the Keystore cannot give the key '" + alias + "': " + e.getMessage(), e);
    }
  }
}
