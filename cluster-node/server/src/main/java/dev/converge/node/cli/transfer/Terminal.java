package dev.converge.node.cli.transfer;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** A command's messages, and a progress line if standard error is a terminal. Not thread-safe. */
public final class Terminal {
  private static final String ERASE_LINE = "\r\033[K";
  private static final long REDRAW_NANOS = 100_000_000;
  private static final int BAR_WIDTH = 30;

  private final PrintWriter out;
  private final PrintWriter err;
  private final UnaryOperator<String> escape;
  private final boolean isInteractive;
  private long drawnAt;
  private boolean isDrawn;

  /**
   * Creates a terminal.
   *
   * @param escape makes a message safe to print, since it may quote a file or an entity
   */
  public Terminal(
      PrintWriter out, PrintWriter err, UnaryOperator<String> escape, boolean isInteractive) {
    this.out = out;
    this.err = err;
    this.escape = escape;
    this.isInteractive = isInteractive;
  }

  /** Returns whether this process's standard error is a terminal that can redraw a line. */
  @SuppressWarnings("SystemConsoleNull") // Java 25 returns null again.
  public static boolean isStandardErrorInteractive() {
    if (System.getenv().getOrDefault("TERM", "dumb").equals("dumb")) {
      return false;
    }
    try {
      // System.console() says nothing about standard error, and is null during "export > file".
      String device = Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString();
      return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
    } catch (IOException e) {
      Console console = System.console();
      return console != null && console.isTerminal();
    }
  }

  /** Prints a line of the command's result. */
  void result(String line) {
    print(out, line);
  }

  /** Prints a line to standard error. */
  void notice(String line) {
    print(err, line);
  }

  private void print(PrintWriter writer, String line) {
    clear();
    writer.println(escape.apply(line));
    writer.flush();
  }

  /** Shows progress towards an unknown total. */
  void count(String label, long count) {
    if (isDue()) {
      draw(label + " " + number(count));
    }
  }

  /** Shows a progress bar for an import of that many rows. */
  void bar(double fraction, long rows) {
    if (isDue()) {
      int filled = (int) (fraction * BAR_WIDTH);
      draw(
          ("[" + "#".repeat(filled) + "-".repeat(BAR_WIDTH - filled) + "] ")
              + ((int) (fraction * 100) + "% of " + number(rows) + " rows"));
    }
  }

  /** Removes the progress line. */
  public void clear() {
    if (isDrawn) {
      err.print(ERASE_LINE);
      err.flush();
      isDrawn = false;
    }
  }

  private boolean isDue() {
    return isInteractive && (!isDrawn || System.nanoTime() - drawnAt >= REDRAW_NANOS);
  }

  private void draw(String line) {
    err.print(ERASE_LINE + line);
    err.flush();
    drawnAt = System.nanoTime();
    isDrawn = true;
  }

  static String number(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }
}
