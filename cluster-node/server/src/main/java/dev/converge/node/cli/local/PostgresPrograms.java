package dev.converge.node.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.lifecycle.StartupException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The search for an installed PostgreSQL server. Stateless. */
final class PostgresPrograms {
  private static final List<String> NEEDED = List.of("initdb", "pg_ctl", "postgres");

  /**
   * Where Debian, Red Hat, Homebrew, Postgres.app and Windows keep a directory for each version.
   */
  private static final List<String> PARENTS =
      List.of(
          "/usr/lib/postgresql",
          "/usr",
          "/opt/homebrew/opt",
          "/usr/local/opt",
          "/home/linuxbrew/.linuxbrew/opt",
          "/Applications/Postgres.app/Contents/Versions",
          System.getenv().getOrDefault("ProgramFiles", "") + "/PostgreSQL");

  private static final Pattern VERSION = Pattern.compile("(?:postgresql@|pgsql-)?([0-9]{1,3})");

  private PostgresPrograms() {}

  /**
   * Returns the directory of the server's programs.
   *
   * @throws StartupException if there is none, with advice on installing them
   */
  static Path find() throws StartupException {
    List<Path> candidates = new ArrayList<>();
    Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .filter(entry -> new File(entry).isDirectory()) // on Windows, others may be no valid path
        .forEach(entry -> candidates.add(Path.of(entry)));
    fromPgConfig().ifPresent(candidates::add);
    PARENTS.forEach(parent -> candidates.addAll(versionsIn(Path.of(parent))));
    return firstComplete(candidates);
  }

  /** Returns the file of a program. */
  static Path in(Path directory, String program) {
    return directory.resolve(File.separatorChar == '\\' ? program + ".exe" : program);
  }

  /** Skips directories that have only the client programs. */
  static Path firstComplete(List<Path> candidates) throws StartupException {
    for (Path directory : candidates) {
      if (NEEDED.stream().map(name -> in(directory, name)).allMatch(Files::isExecutable)) {
        return directory.toAbsolutePath();
      }
    }
    throw new StartupException(
        "Regions require PostgreSQL, but its programs initdb, pg_ctl and postgres were not found."
            + " Install them (apt install postgresql, or brew install postgresql@17), add their"
            + " directory to the PATH, or name a running server with --database.");
  }

  /** Returns the program directories of the versions in {@code parent}, newest first. */
  static List<Path> versionsIn(Path parent) {
    try (Stream<Path> entries = Files.list(parent)) {
      return entries
          .filter(entry -> version(entry) > 0)
          .sorted(Comparator.comparingInt(PostgresPrograms::version).reversed())
          .map(entry -> entry.resolve("bin"))
          .toList();
    } catch (IOException e) {
      return List.of(); // each system has only some of these directories
    }
  }

  private static int version(Path directory) {
    Matcher name = VERSION.matcher(String.valueOf(directory.getFileName()));
    return name.matches() ? Integer.parseInt(name.group(1)) : 0;
  }

  private static Optional<Path> fromPgConfig() {
    ProcessBuilder command =
        new ProcessBuilder("pg_config", "--bindir").redirectError(Redirect.DISCARD);
    try (InputStream output = command.start().getInputStream()) {
      return new String(output.readAllBytes(), UTF_8).lines().findFirst().map(Path::of);
    } catch (IOException e) {
      return Optional.empty(); // it is not installed
    }
  }
}
