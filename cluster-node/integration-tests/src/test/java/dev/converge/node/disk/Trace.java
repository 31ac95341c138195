package dev.converge.node.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A process's operations on the files of one folder, in order, as recorded by {@code strace}. Files
 * in folders below are left out, and so is SQLite's {@code -shm}, which is made anew.
 */
final class Trace {
  /**
   * The traced system calls. Not every processor has all of them; one without a model fails the
   * test.
   */
  private static final String CALLS =
      Stream.of(
              "openat",
              "lseek",
              "write",
              "writev",
              "pwrite64",
              "pwritev",
              "ftruncate",
              "fallocate",
              "fsync",
              "fdatasync",
              "unlink",
              "unlinkat",
              "rename",
              "renameat",
              "renameat2",
              "copy_file_range",
              "sendfile")
          .map(call -> "?" + call)
          .collect(Collectors.joining(",", "trace=", ""));

  private static final Pattern LINE =
      Pattern.compile("(\\w+)\\((.*)\\)\\s+= (-?\\d+)(?:<(.*)>)?(?: .*)?", Pattern.DOTALL);
  private static final Pattern UNFINISHED =
      Pattern.compile("(.*) <unfinished \\.\\.\\.>", Pattern.DOTALL);
  private static final Pattern RESUMED = Pattern.compile("<\\.\\.\\. \\w+ resumed>(.*)");

  /** One call. */
  interface Call {
    /** Does to the model what it did to the files. */
    void apply(Disk disk);
  }

  /** An acknowledgement at this point of the trace. */
  record Said(String name, long value, boolean isForced) implements Call {
    @Override
    public void apply(Disk disk) {
      // it is no file of the product
    }

    /** Reads a line of {@link DiskWriter}. */
    static Said read(String line) {
      String[] words = line.strip().split(" ", -1);
      return new Said(words[0], Long.parseLong(words[1]), words.length > 2);
    }
  }

  private final Path folder;
  private final List<Call> calls = new ArrayList<>();

  /** Of each descriptor, where it was opened or last moved; one write may follow. */
  private final Map<String, Long> offsets = new HashMap<>();

  private Trace(Path folder) {
    this.folder = folder;
  }

  /** Runs a main class under strace, and returns the trace's file, which is in {@code folder}. */
  static Path record(Path folder, Class<?> main, Object... arguments) throws Exception {
    return record(
        folder,
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            main.getName()),
        arguments);
  }

  /** Runs any program in that way. */
  static Path record(Path folder, List<String> program, Object... arguments) throws Exception {
    Path trace = folder.resolve("trace");
    List<String> command = new ArrayList<>(command(trace));
    command.addAll(program);
    Stream.of(arguments).map(String::valueOf).forEach(command::add);
    Path output = folder.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder
        .environment()
        .put(
            "CLASSPATH",
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
    Process process;
    try {
      process = builder.start();
    } catch (IOException e) {
      assumeTrue(false, "there is no strace here: " + e.getMessage());
      throw e;
    }
    try {
      assertThat(process.waitFor(10, TimeUnit.MINUTES)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    String said = Files.readString(output);
    assumeTrue(!said.contains("ptrace"), () -> "strace may not look on here: " + said);
    assertThat(process.exitValue()).as(said).isZero();
    return trace;
  }

  private static List<String> command(Path file) {
    return List.of(
        "strace",
        "-f",
        "--seccomp-bpf",
        "-qq",
        "-y",
        "-s",
        "100000000",
        "-e",
        "signal=none",
        "-e",
        CALLS,
        "-o",
        file.toString());
  }

  /** Reads what concerns a folder. */
  static List<Call> read(Path file, Path folder) throws IOException {
    Trace trace = new Trace(folder);
    Map<String, String> begun = new HashMap<>();
    try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        int space = line.indexOf(' ');
        String process = line.substring(0, space);
        String text = line.substring(space).stripLeading();
        if (!text.contains(folder.toString()) && !text.startsWith("<...")) {
          continue;
        }
        Matcher unfinished = UNFINISHED.matcher(text);
        Matcher resumed = RESUMED.matcher(text);
        if (unfinished.matches()) {
          begun.put(process, unfinished.group(1));
        } else if (resumed.matches()) {
          String beginning = begun.remove(process);
          if (beginning != null) {
            trace.add(beginning + resumed.group(1));
          }
        } else {
          trace.add(text);
        }
      }
    }
    return trace.calls;
  }

  private void add(String text) {
    Matcher line = LINE.matcher(text);
    if (!line.matches()) {
      throw new IllegalArgumentException("strace says " + text);
    }
    if (line.group(3).startsWith("-")) {
      return;
    }
    String call = line.group(1);
    String arguments = line.group(2);
    switch (call) {
      case "openat" -> open(arguments, line.group(3), line.group(4));
      case "unlink", "unlinkat" -> {
        String name = name(quoted(arguments, 0));
        if (name != null) {
          calls.add(disk -> disk.delete(name));
        }
      }
      case "rename", "renameat", "renameat2" -> move(arguments);
      case "lseek" -> offsets.put(descriptor(arguments), Long.parseLong(line.group(3)));
      default -> ofFile(call, arguments);
    }
  }

  private static String descriptor(String arguments) {
    return arguments.substring(0, arguments.indexOf('>'));
  }

  private void open(String arguments, String descriptor, @Nullable String opened) {
    String name = opened == null ? null : name(opened);
    if (name != null && arguments.contains("O_CREAT")) {
      calls.add(disk -> disk.create(name));
    }
    if (name != null && arguments.contains("O_TRUNC")) {
      calls.add(disk -> disk.truncate(name, 0));
      offsets.put(descriptor + "<" + opened, 0L);
    }
  }

  private void move(String arguments) {
    String from = quoted(arguments, 0);
    int end = arguments.lastIndexOf('"');
    String to = quoted(arguments, arguments.lastIndexOf('"', end - 1));
    String old = name(from);
    String name = name(to);
    if (old != null && name != null) {
      calls.add(disk -> disk.move(old, name));
    } else if (old != null || name != null) {
      throw new IllegalArgumentException(from + " and " + to + " are in two folders");
    }
  }

  private void ofFile(String call, String arguments) {
    int end = arguments.indexOf('>');
    String path = arguments.substring(arguments.indexOf('<') + 1, end);
    if (path.equals(folder.toString()) && call.equals("fsync")) {
      calls.add(Disk::syncFolder);
      return;
    }
    String name = name(path);
    if (name == null) {
      return;
    }
    switch (call) {
      case "write" -> {
        byte[] data = data(arguments);
        Long at = name.equals(DiskWriter.SAID) ? null : offsets.remove(descriptor(arguments));
        if (at == null) {
          say(new String(data, StandardCharsets.US_ASCII), name);
        } else {
          calls.add(disk -> disk.write(name, at, data));
        }
      }
      case "pwrite64" -> {
        byte[] data = data(arguments);
        long at = Long.parseLong(arguments.substring(arguments.lastIndexOf(' ') + 1));
        calls.add(disk -> disk.write(name, at, data));
      }
      case "ftruncate" -> {
        long size = Long.parseLong(arguments.substring(arguments.lastIndexOf(' ') + 1));
        calls.add(disk -> disk.truncate(name, size));
      }
      case "fsync", "fdatasync" -> calls.add(disk -> disk.sync(name));
      default -> throw new IllegalArgumentException("no model of " + call + " to " + path);
    }
  }

  private void say(String line, String file) {
    if (!file.equals(DiskWriter.SAID)) {
      throw new IllegalArgumentException("no model of writes without a place, to " + file);
    }
    calls.add(Said.read(line));
  }

  /** Returns the name of a file in the folder that counts, or null. */
  private @Nullable String name(String path) {
    Path file = Path.of(path.replace("(deleted)", ""));
    return folder.equals(file.getParent()) && !path.endsWith("-shm")
        ? file.getFileName().toString()
        : null;
  }

  private static String quoted(String arguments, int from) {
    int start = arguments.indexOf('"', from) + 1;
    return arguments.substring(start, arguments.indexOf('"', start));
  }

  private static byte[] data(String arguments) {
    int start = arguments.indexOf(">, \"") + 4;
    return unescape(arguments, start, arguments.lastIndexOf('"'));
  }

  /** Decodes C escapes, with up to three octal digits. */
  private static byte[] unescape(String text, int from, int to) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(to - from);
    for (int at = from; at < to; at++) {
      char c = text.charAt(at);
      if (c != '\\') {
        bytes.write(c);
        continue;
      }
      char escaped = text.charAt(++at);
      int known = "abtnvfr".indexOf(escaped);
      if (known >= 0) {
        bytes.write(7 + known);
      } else if (escaped < '0' || escaped > '7') {
        bytes.write(escaped);
      } else {
        int number = escaped - '0';
        for (int digits = 1;
            digits < 3 && text.charAt(at + 1) >= '0' && text.charAt(at + 1) <= '7';
            digits++) {
          number = 8 * number + text.charAt(++at) - '0';
        }
        bytes.write(number);
      }
    }
    return bytes.toByteArray();
  }
}
