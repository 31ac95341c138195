package dev.converge.node.cli.transfer;

import java.io.IOException;
import java.io.Reader;

/** A reader that stops at a row too long for the heap, such as one with an unclosed quote. */
final class RowLimit extends Reader {
  /** Twice the largest document. Callers read ahead, so the limit is approximate. */
  static final int MAX_CHARACTERS = 2 << 20;

  private final Reader source;
  private long line;
  private long characters;

  RowLimit(Reader source) {
    this.source = source;
  }

  /** Starts counting for the row on that line. */
  void startRow(long line) {
    this.line = line;
    this.characters = 0;
  }

  @Override
  public int read(char[] buffer, int offset, int length) throws IOException {
    if (characters > MAX_CHARACTERS) {
      throw new TransferException(
          ("The row on line " + line + " has more than " + MAX_CHARACTERS + " characters.")
              + " Check it for an unclosed quote or missing line breaks.");
    }
    int count = source.read(buffer, offset, length);
    characters += Math.max(0, count);
    return count;
  }

  @Override
  public void close() throws IOException {
    source.close();
  }
}
