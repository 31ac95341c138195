package dev.converge.edge.client.crypto;

import dev.converge.node.entity.SealedValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The keys of encrypted fields by their ids: one that encrypts, and others that only decrypt.
 * Immutable.
 */
public final class Keyring {
  /** No key, for a device that works with the other fields alone. */
  public static final Keyring EMPTY = new Keyring(null, Map.of());

  private final @Nullable String current;
  private final Map<String, SecretKey> keys;

  private Keyring(@Nullable String current, Map<String, SecretKey> keys) {
    this.current = current;
    this.keys = keys;
  }

  /**
   * Returns a keyring that encrypts with this AES key.
   *
   * @param id 1 to 64 characters of {@code [A-Za-z0-9._-]}, the same on all devices; nodes see it
   */
  public static Keyring of(String id, SecretKey key) {
    return new Keyring(id, Map.of()).reading(id, key);
  }

  /** Returns a copy that also decrypts with an earlier key, or with the next one. */
  public Keyring reading(String id, SecretKey key) {
    if (!id.matches(SealedValue.KEY_ID) || keys.containsKey(id)) {
      throw new IllegalArgumentException(
          "each key has an id of its own, 1 to 64 characters of [A-Za-z0-9._-]");
    }
    Map<String, SecretKey> more = new HashMap<>(keys);
    more.put(id, Objects.requireNonNull(key, "key"));
    return new Keyring(current, more);
  }

  @Nullable String current() {
    return current;
  }

  @Nullable SecretKey get(String id) {
    return keys.get(id);
  }
}
