package dev.converge.edge.client.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.store.StorageKeyException;
import java.io.File;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The encryption of a device's folder. Each value is bound to the place where it is stored.
 * Thread-safe.
 */
public final class StorageCipher {
  /** The cipher of a folder without a key, which leaves values as they are. */
  public static final StorageCipher PLAIN = new StorageCipher(null);

  private static final List<String> CHECK = List.of("key check");

  private final @Nullable SecretKey key;

  private StorageCipher(@Nullable SecretKey key) {
    this.key = key;
  }

  /**
   * Unlocks a folder, and gives it a data key if it gets the app's first key.
   *
   * @param appKeys the present key, then earlier ones; none for plain data
   * @param keyCheck the {@link #keyCheck} that was stored with the data; null if there is none
   * @throws StorageKeyException if the data is encrypted, and with none of these keys
   */
  public static StorageCipher open(
      File folder, List<SecretKey> appKeys, @Nullable String keyCheck) {
    KeyFile file = new KeyFile(folder);
    if (keyCheck == null && !file.exists()) {
      return appKeys.isEmpty()
          ? PLAIN
          : new StorageCipher(file.write(AesGcm.newKey(), appKeys.get(0)));
    }
    StorageCipher cipher = new StorageCipher(file.read(appKeys));
    if (keyCheck != null && !cipher.decrypt(keyCheck, CHECK).isPresent()) {
      throw new StorageKeyException(
          "edge.key in "
              + folder
              + " does not match the data in that directory; restore the entire directory");
    }
    return cipher;
  }

  /** Tells whether there is a key. */
  public boolean encrypts() {
    return key != null;
  }

  /** Returns a text by which {@link #open} recognizes this cipher's key. */
  public String keyCheck() {
    return encrypt("", CHECK);
  }

  /** Encrypts bytes. */
  public byte[] encrypt(byte[] plain, List<String> place) {
    return key == null ? plain : AesGcm.encrypt(key, plain, place);
  }

  /** Encrypts a text to Base64. */
  public String encrypt(String plain, List<String> place) {
    return key == null
        ? plain
        : Base64.getEncoder()
            .withoutPadding()
            .encodeToString(encrypt(plain.getBytes(UTF_8), place));
  }

  /** Decrypts bytes; empty if they are damaged. */
  public Optional<byte[]> decrypt(byte[] stored, List<String> place) {
    return key == null ? Optional.of(stored) : AesGcm.decrypt(key, stored, place);
  }

  /** Decrypts a text; empty if it is damaged. */
  public Optional<String> decrypt(String stored, List<String> place) {
    if (key == null) {
      return Optional.of(stored);
    }
    try {
      return decrypt(Base64.getDecoder().decode(stored), place)
          .map(plain -> new String(plain, UTF_8));
    } catch (IllegalArgumentException noBase64) {
      return Optional.empty();
    }
  }

  /** Returns the size of a text from the length of its stored form. */
  int plainSize(long stored) {
    return (int) (key == null ? stored : stored * 3 / 4 - AesGcm.OVERHEAD);
  }
}
