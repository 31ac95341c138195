package dev.converge.entity.internal.types;

/**
 * The key of an entity in the journal and in the index: {@code type|id}. A type's name has no bar
 * in it.
 */
public final class Keys {
  private static final char SEPARATOR = '|';

  private Keys() {}

  /** Returns the key of an entity. */
  public static String key(String type, String id) {
    return type + SEPARATOR + id;
  }

  /** Returns the type in a key; empty if there is none. */
  public static String typeOf(String key) {
    return key.substring(0, Math.max(0, key.indexOf(SEPARATOR)));
  }

  /** Returns a key as messages show it: {@code type/id}. */
  public static String shown(String key) {
    return typeOf(key) + '/' + idOf(key);
  }

  /** Returns the id in a key. */
  public static String idOf(String key) {
    return key.substring(key.indexOf(SEPARATOR) + 1);
  }
}
