package dev.converge.node.cli.local;

import dev.converge.replica.threads.Daemon;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;

/**
 * A running process of a node, with the last lines it has printed. Its standard input is open as
 * long as this JVM lives: when it ends, in whatever way, the child reads the end and stops itself.
 * Thread-safe.
 */
final class ChildProcess {
  private static final int LINES_KEPT = 20;
  private static final Pattern STACK_FRAME = Pattern.compile("\\s+(at |\\.\\.\\. \\d+ )");

  private final Process process;
  private final Path log;
  private final Deque<String> lines = new ArrayDeque<>();
  private final Thread reader;

  private ChildProcess(Process process, String name, Path log) {
    this.log = log;
    this.process = process;
    this.reader = Daemon.thread("output of " + name, this::readAll);
  }

  /** Starts it; {@code onExit} is called once, with the exit code, after its output is read. */
  static ChildProcess start(ProcessBuilder builder, String name, Path log, IntConsumer onExit)
      throws IOException {
    ChildProcess child = new ChildProcess(builder.start(), name, log);
    child.reader.start();
    exitCode(child.process)
        .thenAccept(code -> {
          child.awaitOutput();
          onExit.accept(code);
        });
    return child;
  }

  /** Works like {@link Process#onExit}, which needs the common pool. */
  static CompletableFuture<Integer> exitCode(Process process) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return process.waitFor();
          } catch (InterruptedException e) {
            throw new CompletionException(e);
          }
        },
        Daemon.SHARED);
  }

  private void readAll() {
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        append(line);
        if (STACK_FRAME.matcher(line).lookingAt()) {
          continue; // Frames would push the exception and its causes out.
        }
        synchronized (lines) {
          lines.addLast(line);
          if (lines.size() > LINES_KEPT) {
            lines.removeFirst();
          }
        }
      }
    } catch (IOException e) {
      // The pipe broke with the process; what was read is what there is.
    }
  }

  /** Adds to the node's log what bypassed its logger, such as the trace of a crash. */
  private void append(String line) {
    try {
      Files.writeString(log, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      // The pipe must be drained even if the disk is full; the last lines are still shown.
    }
  }

  /** Waits only briefly for the last output, since a grandchild may hold the pipe open. */
  private void awaitOutput() {
    try {
      reader.join(500);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  long pid() {
    return process.pid();
  }

  List<String> lastLines() {
    synchronized (lines) {
      return List.copyOf(lines);
    }
  }

  void endInput() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      // It has ended already.
    }
  }

  void kill() {
    process.destroyForcibly();
  }
}
