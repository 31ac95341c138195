package dev.converge.multinode.postgres;

import dev.converge.node.cli.local.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.Random;

/**
 * A process of the installed PgBouncer in front of a server, with no setting for Converge's sake.
 */
final class PgBouncer implements AutoCloseable {
  private final Path directory = Programs.newDirectory();
  private final int port = FreePorts.row(1, new Random());
  private final Thread cleanup = new Thread(this::discard);
  private final Process process;

  /** Starts a pooler that opens at most {@code size} server connections. */
  PgBouncer(Postgres server, String mode, int size) throws IOException {
    Path users =
        Files.writeString(
            directory.resolve("users"),
            "\"%s\" \"%s\"%n".formatted(Postgres.USER, Postgres.PASSWORD));

    // The manual's text, so that PgBouncer is known to accept it. Later lines override earlier
    // ones.
    String settings =
        Manual.block("postgresql", "ini")
                .replace("host=pg-a", "host=127.0.0.1 port=" + server.port())
                .replace("/etc/pgbouncer/userlist.txt", users.toString())
            + """
            listen_addr = 127.0.0.1
            listen_port = %s
            unix_socket_dir =
            pool_mode = %s
            default_pool_size = %s
            ; Consecutive transactions get different sessions, which exposes any state in them.
            server_round_robin = 1
            """
                .formatted(port, mode, size);
    process =
        Programs.command("pgbouncer", Files.writeString(directory.resolve("ini"), settings))
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(cleanup);
    Postgres.until(
        "the pooler in " + directory + " has started",
        () -> {
          DriverManager.getConnection(url(), Postgres.USER, Postgres.PASSWORD).close();
          return true;
        });
  }

  String url() {
    return "jdbc:postgresql://127.0.0.1:" + port + "/converge";
  }

  private void discard() {
    process.destroyForcibly().onExit().join();
    Programs.delete(directory);
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(cleanup);
    discard();
  }
}
