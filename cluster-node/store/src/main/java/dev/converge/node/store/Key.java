package dev.converge.node.store;

import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * The name of a value and its type.
 *
 * @param <V> the type of the value
 * @param name 1 to 512 bytes of UTF-8, without U+0000
 * @param type the type
 */
public record Key<V extends CausalCrdt<V>>(String name, StoreType<V> type) {
  /** The maximum length of a name, in bytes of UTF-8. */
  public static final int MAX_BYTES = 512;

  /**
   * Validates the name and requires a type.
   *
   * @throws StoreLimitException if the name is empty, too long or not valid Unicode
   */
  public Key {
    Objects.requireNonNull(type, "type");
    check(name);
  }

  /** Returns a key with the given name and type. */
  public static <V extends CausalCrdt<V>> Key<V> of(String name, StoreType<V> type) {
    return new Key<>(name, type);
  }

  /**
   * Validates the name of a key that may already exist.
   *
   * @throws StoreLimitException if the name is empty, too long or not valid Unicode
   */
  public static void check(String name) {
    if (isShortAscii(name)) {
      return;
    }
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes < 1 || bytes > MAX_BYTES) {
      throw StoreLimitException.badKey(
          "a key must have 1 to " + MAX_BYTES + " bytes of UTF-8, but has " + bytes);
    }
    if (name.indexOf('\0') >= 0 || !Json.isWellFormed(name)) {
      throw StoreLimitException.badKey("a key must be valid Unicode and must not contain U+0000");
    }
  }

  private static boolean isShortAscii(String name) {
    int length = name.length();
    if (length < 1 || length > MAX_BYTES) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      char c = name.charAt(i);
      if (c == 0 || c >= 0x80) {
        return false;
      }
    }
    return true;
  }

  /**
   * Validates the name of a key that is about to be created. This also rejects {@code .} and {@code
   * ..}, which cannot be addressed in a URL, and names that contain U+FFFD, which decoders
   * substitute for malformed input.
   *
   * @throws StoreLimitException if {@link #check} fails, or for one of these names
   */
  public static void checkNew(String name) {
    check(name);
    if (!isForNew(name)) {
      throw StoreLimitException.badKey(
          "a new key must not be '.' or '..', and must be valid UTF-8 without U+FFFD");
    }
  }

  @InternalApi
  public static boolean isForNew(String name) {
    return !name.equals(".") && !name.equals("..") && name.indexOf('\ufffd') < 0;
  }
}
