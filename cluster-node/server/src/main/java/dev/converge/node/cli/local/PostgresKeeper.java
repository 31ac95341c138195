package dev.converge.node.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.security.AtomicFiles;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The process that runs the server of {@link LocalPostgres} until its standard input has a line or
 * ends. The server thus also stops if {@code converge local} is killed.
 */
final class PostgresKeeper {
  /** The line of output that reports success. Any other lines give the cause of a failure. */
  static final String STARTED = "started";

  /**
   * Runs a program as the user nobody, who may be unable to enter the data's parent directories,
   * such as /root. It gets the data as an open descriptor, which Java cannot pass on by itself.
   */
  private static final String AS_NOBODY =
      """
      if ! command -v setpriv >/dev/null; then
        echo "PostgreSQL does not run as root, and setpriv is not installed. Run the command as another user." >&2
        exit 1
      fi
      exec 9<"$0" && cd / &&
        exec setpriv --reuid="$(id -u nobody)" --regid="$(id -g nobody)" --clear-groups "$@"
      """;

  private final Path programs;
  private final Path folder;
  private final Path data;
  private final Path log;
  private final boolean isRoot;

  private PostgresKeeper(Path programs, Path folder) throws IOException {
    this.programs = programs;
    this.folder = folder;
    this.data = Files.createDirectories(folder.resolve("data"));
    this.log = folder.resolve("postgresql.log");
    AtomicFiles.write(log, new byte[0], true);
    this.isRoot =
        log.getFileSystem().supportedFileAttributeViews().contains("unix")
            && Files.getAttribute(log, "unix:uid").equals(0);
  }

  /**
   * Starts the server, and stops it again.
   *
   * @param args the directory of the programs, the one that has the file {@code password}, the
   *     port, and the maximum number of connections
   */
  public static void main(String[] args) throws InterruptedException {
    // Ctrl-C reaches the whole process group, but the workers need their database to stop.
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    Runtime.getRuntime().addShutdownHook(new Thread(ended::join));
    try {
      PostgresKeeper keeper = new PostgresKeeper(Path.of(args[0]), Path.of(args[1]));
      if (keeper.create() && keeper.start(args[2], args[3])) {
        System.out.println(STARTED);
        keeper.stop(System.in.read() < 0);
      } else {
        Files.copy(keeper.log, System.out);
      }
    } catch (IOException e) {
      System.out.writeBytes(e.toString().getBytes(UTF_8));
    } finally {
      System.out.flush();
      ended.complete(true);
    }
  }

  private boolean create() throws IOException, InterruptedException {
    giveToServer(data);
    if (Files.exists(data.resolve("PG_VERSION"))) {
      return true;
    }
    // A copy that the server's user can read. initdb requires an empty directory.
    Path copy = Files.createTempFile("converge", null);
    try {
      Files.write(copy, Files.readAllBytes(folder.resolve("password")));
      giveToServer(copy);
      return run(
          Redirect.DISCARD,
          "initdb",
          "--username=" + LocalPostgres.USER,
          "--auth=scram-sha-256",
          "--pwfile=" + copy.toAbsolutePath(),
          "--encoding=UTF8",
          "--no-locale");
    } finally {
      Files.delete(copy);
    }
  }

  private void giveToServer(Path file) throws IOException {
    if (isRoot) {
      Files.setOwner(
          file,
          file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
    }
  }

  private boolean start(String port, String connections) throws IOException, InterruptedException {
    String options =
        ("-p " + port + " -h " + LocalLayout.HOST + " -c unix_socket_directories=")
            + (" -c max_connections=" + connections + " -c max_locks_per_transaction=256");
    return control("start", "-w", "-t", "120", "-o", options);
  }

  /** Stops the server. If the launcher was killed, its workers are still stopping. */
  private void stop(boolean awaitsWorkers) throws IOException, InterruptedException {
    if (!awaitsWorkers || !control("stop", "-t", "12", "-m", "smart")) {
      control("stop", "-m", "fast");
    }
  }

  private boolean control(String... arguments) throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(List.of("-s"));
    all.addAll(List.of(arguments));
    return run(Redirect.appendTo(log.toFile()), "pg_ctl", all.toArray(String[]::new));
  }

  /** Runs a program on the data, with its errors in the log, and returns whether it succeeded. */
  private boolean run(Redirect output, String program, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    if (isRoot) {
      command.addAll(List.of("sh", "-c", AS_NOBODY, data.toString()));
    }
    command.add(PostgresPrograms.in(programs, program).toString());
    command.addAll(List.of("-D", isRoot ? "/proc/self/fd/9" : data.toString()));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(output)
            .redirectError(Redirect.appendTo(log.toFile()))
            .start();
    process.getOutputStream().close();
    return process.waitFor() == 0;
  }
}
