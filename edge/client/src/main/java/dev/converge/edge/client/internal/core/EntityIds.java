package dev.converge.edge.client.internal.core;

import java.nio.charset.StandardCharsets;

/** The ids that nodes accept. */
public final class EntityIds {
  private static final int MAX_BYTES = 512;

  private EntityIds() {}

  static boolean isValid(String id) {
    return !id.isEmpty() && isValidPrefix(id);
  }

  static boolean isValidPrefix(String prefix) {
    return (prefix.length() <= MAX_BYTES / 3
            || prefix.getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES)
        && prefix.indexOf('\0') < 0
        && prefix.codePoints().noneMatch(point -> Character.getType(point) == Character.SURROGATE);
  }

  /** Throws {@link IllegalArgumentException} if nodes would reject an id. */
  public static void check(String id) {
    if (!isValid(id)) {
      throw new IllegalArgumentException(
          "an entity id must be 1 to " + MAX_BYTES + " bytes of valid UTF-8, without U+0000");
    }
  }

  /** Throws {@link IllegalArgumentException} if no id can begin with a prefix. */
  public static void checkPrefix(String prefix) {
    if (!prefix.isEmpty()) {
      check(prefix);
    }
  }
}
