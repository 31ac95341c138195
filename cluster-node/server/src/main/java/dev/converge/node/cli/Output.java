package dev.converge.node.cli;

import dev.converge.node.cli.common.CommandFailedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/** The standard output of a command that prints data. Not thread-safe. */
final class Output {
  // The file type bits of stat(2).
  private static final int FILE_TYPE = 0xf000;
  private static final int PIPE = 0x1000;
  private static final int SOCKET = 0xc000;

  private final PrintWriter out;

  Output(PrintWriter out) {
    this.out = out;
  }

  /** Buffers a line. A failure to write it is reported by {@link #flush}. */
  void line(String text) {
    out.print(text);
    out.print('\n');
  }

  /**
   * Writes the buffered lines.
   *
   * @return false if the reader has closed the pipe, as {@code head} does
   * @throws CommandFailedException if lines were lost for another reason
   */
  boolean flush() throws CommandFailedException {
    if (!out.checkError()) {
      return true;
    }
    if (isPipe()) {
      return false;
    }
    throw new CommandFailedException(
        "Cannot write to standard output, so the output is incomplete; check the free disk space.");
  }

  /** {@code System.out} hides the cause of a failure, so the type of the file has to tell. */
  private static boolean isPipe() {
    try {
      int type = (Integer) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & FILE_TYPE;
      return type == PIPE || type == SOCKET;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }
}
