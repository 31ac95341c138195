package dev.converge.node.cli.transfer;

import java.io.IOException;
import java.io.Reader;

/**
 * A file of couchbackup in which torn lines are comments. A resumed backup appends a marker to the
 * line at which it was interrupted, and writes that line's documents again.
 */
final class ResumedBackup extends Reader {
  private static final String MARKER = "{\"marker\":\"@cloudant/couchbackup:resume\"}";

  private final Reader source;

  /** The same file, a line ahead, because a line may not fit in memory. */
  private final Reader ahead;

  private boolean isLineStart = true;

  ResumedBackup(Reader source, Reader ahead) {
    this.source = source;
    this.ahead = ahead;
  }

  @Override
  public int read(char[] buffer, int offset, int length) throws IOException {
    int count = source.read(buffer, offset, length);
    for (int i = offset; i < offset + count; i++) {
      if (isLineStart && nextLineEndsWithMarker()) {
        buffer[i] = '#';
      }
      isLineStart = buffer[i] == '\n' || buffer[i] == '\r';
    }
    return count;
  }

  private boolean nextLineEndsWithMarker() throws IOException {
    int matched = 0;
    for (int c = ahead.read(); c >= 0 && c != '\n' && c != '\r'; c = ahead.read()) {
      boolean continues = matched < MARKER.length() && c == MARKER.charAt(matched);
      matched = continues ? matched + 1 : c == '{' ? 1 : 0;
    }
    return matched == MARKER.length();
  }

  @Override
  public void close() throws IOException {
    try (ahead) {
      source.close();
    }
  }
}
