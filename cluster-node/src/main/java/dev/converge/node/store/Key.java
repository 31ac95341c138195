package dev.converge.node.store;

import dev.converge.crdt.causal.CausalCrdt;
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
  /** The longest name, in bytes of UTF-8. */
  public static final int MAX_BYTES = 512;

  /**
   * Validates the name and requires a type.
   *
   * @throws StoreLimitException if the name is too short, too long or no valid Unicode
   */
  public Key {
    Objects.requireNonNull(type, "type");
    check(name);
  }

  /** Returns the key {@code name} of this type. */
  public static <V extends CausalCrdt<V>> Key<V> of(String name, StoreType<V> type) {
    return new Key<>(name, type);
  }

  /**
   * Checks the name of a key that may be there.
   *
   * @throws StoreLimitException if the name is too short, too long or no valid Unicode
   */
  public static void check(String name) {
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes < 1 || bytes > MAX_BYTES) {
      throw StoreLimitException.badKey(
          "a key has 1 to " + MAX_BYTES + " bytes of UTF-8, not " + bytes);
    }
    if (name.indexOf('\0') >= 0 || !Json.isWellFormed(name)) {
      throw StoreLimitException.badKey("a key is valid Unicode without the character U+0000");
    }
  }

  /**
   * Checks the name of a key that is to come into being. No URL can name {@code .} and {@code ..},
   * and U+FFFD is what a decoder leaves of broken text.
   *
   * @throws StoreLimitException as {@link #check} does, and for these
   */
  public static void checkNew(String name) {
    check(name);
    if (!isForNew(name)) {
      throw StoreLimitException.badKey(
          "a new key is neither '.' nor '..', and is valid UTF-8, without U+FFFD");
    }
  }

  static boolean isForNew(String name) {
    return !name.equals(".") && !name.equals("..") && name.indexOf('\ufffd') < 0;
  }
}
