package dev.converge.node.cli.transfer;

import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;

/**
 * Hides control characters from Jackson's CSV parser, which would trim them like spaces. Unicode
 * reserves the 32 noncharacters that stand in for them for such internal use.
 */
final class HiddenControls extends FilterReader {
  private static final char FIRST = 0xFDD0;

  HiddenControls(Reader source) {
    super(source);
  }

  @Override
  public int read(char[] buffer, int offset, int length) throws IOException {
    int count = super.read(buffer, offset, length);
    for (int i = offset; i < offset + count; i++) {
      if (isControl(buffer[i])) {
        buffer[i] = (char) (FIRST + buffer[i]);
      } else if (isControl(buffer[i] - FIRST)) {
        throw new TransferException(
            "The file contains a Unicode noncharacter from U+FDD0 to U+FDEF. Remove it, or use JSON.");
      }
    }
    return count;
  }

  /** Returns a parsed cell with its control characters. */
  static String reveal(String cell) {
    char[] revealed = null;
    for (int i = 0; i < cell.length(); i++) {
      if (isControl(cell.charAt(i) - FIRST)) {
        revealed = revealed == null ? cell.toCharArray() : revealed;
        revealed[i] = (char) (revealed[i] - FIRST);
      }
    }
    return revealed == null ? cell : new String(revealed);
  }

  private static boolean isControl(int c) {
    return c >= 0 && c < ' ' && (c < '\t' || c > '\r');
  }
}
