package dev.converge.multinode.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The installed programs of PostgreSQL and PgBouncer, which refuse to run as root. */
final class Programs {
  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  private Programs() {}

  /** Returns the command that runs a program, and skips the test if it is not installed. */
  static ProcessBuilder command(String program, Object... arguments) {
    List<String> command = new ArrayList<>();
    if (IS_ROOT) {
      command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups"));
    }
    command.add(find(program).toString());
    Stream.of(arguments).map(Object::toString).forEach(command::add);
    return new ProcessBuilder(command).directory(new File("/")).redirectErrorStream(true);
  }

  static Path find(String program) {
    List<Path> directories = new ArrayList<>();
    // A server on the PATH takes precedence over the system's.
    Stream.of(System.getenv("PATH").split(":"))
        .map(Path::of)
        .filter(it -> Files.isExecutable(it.resolve("initdb")))
        .forEach(directories::add);
    try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
      versions.sorted(Comparator.reverseOrder()).forEach(it -> directories.add(it.resolve("bin")));
    } catch (IOException e) {
      // Only Debian has this directory.
    }
    Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":"))
        .map(Path::of)
        .forEach(directories::add);
    return directories.stream()
        .map(it -> it.resolve(program))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseGet(() -> abort(program + " is not installed"));
  }

  /** Runs a command to its end, and throws with its output if it fails. */
  static void run(ProcessBuilder command) {
    try {
      Process process = command.redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new IllegalStateException(command.command() + " failed: " + output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates a directory that the programs can write. They cannot enter those of JUnit. */
  static Path newDirectory() {
    try {
      Path directory = Files.createTempDirectory("converge-postgres");
      if (IS_ROOT) {
        run(new ProcessBuilder("chown", "nobody", directory.toString()));
      }
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void delete(Path directory) {
    run(new ProcessBuilder("rm", "-rf", directory.toString()));
  }
}
