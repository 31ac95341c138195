package dev.converge.crdt.internal;

/** Bytes as hexadecimal digits, in place of {@code HexFormat}. */
public final class Hex {
  private static final char[] DIGITS = "0123456789abcdef".toCharArray();

  private Hex() {}

  /** Returns two lower-case digits for each byte. */
  public static String format(byte[] bytes) {
    char[] text = new char[bytes.length * 2];
    for (int i = 0; i < bytes.length; i++) {
      text[2 * i] = DIGITS[(bytes[i] >> 4) & 15];
      text[2 * i + 1] = DIGITS[bytes[i] & 15];
    }
    return new String(text);
  }

  /**
   * Reads digits of either case.
   *
   * @throws IllegalArgumentException if their number is odd, or a character is no ASCII digit
   */
  public static byte[] parse(String text) {
    if (text.length() % 2 != 0) {
      throw new IllegalArgumentException("an odd number of hexadecimal digits: " + text.length());
    }
    byte[] bytes = new byte[text.length() / 2];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (digit(text.charAt(2 * i)) << 4 | digit(text.charAt(2 * i + 1)));
    }
    return bytes;
  }

  private static int digit(char character) {
    int value = character < 128 ? Character.digit(character, 16) : -1;
    if (value < 0) {
      throw new NumberFormatException("not a hexadecimal digit: \"" + character + "\"");
    }
    return value;
  }
}
