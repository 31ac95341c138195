package dev.converge.entity.internal.platform;

/** Renders users' text so that it cannot control a terminal or forge lines. Pure. */
public final class Printable {
  private Printable() {}

  /**
   * Replaces the characters that terminals interpret with JSON escapes. In a line of JSON they
   * occur only within strings, so its value does not change.
   */
  public static String escape(String text) {
    StringBuilder escaped = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); ) {
      int c = text.codePointAt(i);
      if (isUnsafe(c)) {
        escaped.append('\\').append('u').append(Integer.toHexString(0x10000 | c), 1, 5);
      } else {
        escaped.appendCodePoint(c);
      }
      i += Character.charCount(c);
    }
    return escaped.toString();
  }

  /** Returns whether {@link #escape} leaves a text as it is. */
  public static boolean is(String text) {
    return text.codePoints().noneMatch(Printable::isUnsafe);
  }

  /**
   * Matches controls, line separators, bidirectional overrides and unpaired surrogates, all of
   * which are single UTF-16 units. Joiners and direction marks are part of ordinary text.
   */
  private static boolean isUnsafe(int c) {
    return Character.isISOControl(c)
        || (c >= 0x2028 && c <= 0x202e)
        || (c >= 0x2066 && c <= 0x2069)
        || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE);
  }
}
