package dev.converge.edge.client.crypto;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.builtin.SealedValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The keys for end-to-end encrypted fields, by key id. One key encrypts, and all keys decrypt.
 * Immutable.
 */
public final class Keyring {
  /** An empty keyring, for a device that uses only the unencrypted fields. */
  public static final Keyring EMPTY = new Keyring(null, Map.of());

  private final @Nullable String current;
  private final Map<String, SecretKey> keys;

  private Keyring(@Nullable String current, Map<String, SecretKey> keys) {
    this.current = current;
    this.keys = keys;
  }

  /**
   * Returns a keyring that encrypts with the given AES key.
   *
   * @param id the key id: 1 to 64 characters of {@code [A-Za-z0-9._-]}, identical on all devices.
   *     It is visible to nodes
   */
  public static Keyring of(String id, SecretKey key) {
    return new Keyring(id, Map.of()).reading(id, key);
  }

  /**
   * Returns a copy with an additional key that is used only for decryption, such as the previous or
   * next key during a key rotation.
   */
  public Keyring reading(String id, SecretKey key) {
    if (!id.matches(SealedValue.KEY_ID) || keys.containsKey(id)) {
      throw new IllegalArgumentException(
          "key ids must be unique and have 1 to 64 characters of [A-Za-z0-9._-]");
    }
    Map<String, SecretKey> more = new HashMap<>(keys);
    more.put(id, Objects.requireNonNull(key, "key"));
    return new Keyring(current, more);
  }

  @InternalApi
  public @Nullable String current() {
    return current;
  }

  @InternalApi
  public @Nullable SecretKey get(String id) {
    return keys.get(id);
  }
}
