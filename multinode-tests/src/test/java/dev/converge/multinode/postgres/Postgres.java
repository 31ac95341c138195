package dev.converge.multinode.postgres;

import static org.awaitility.Awaitility.await;

import dev.converge.node.cli.local.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A process of the installed PostgreSQL server, as a primary or a standby. Its database {@code
 * converge} belongs to {@link #USER}, which has a password and is not a superuser.
 */
public final class Postgres implements AutoCloseable {
  public static final String USER = "converge";
  public static final String PASSWORD = "first-password";

  /** The files of an empty, stopped server. Copying them is much cheaper than initdb. */
  private static @Nullable Postgres template;

  private final Path directory = Programs.newDirectory();
  private final Path data = directory.resolve("data");
  private final Thread cleanup = new Thread(this::discard);
  private int port = FreePorts.row(1, new Random());
  private volatile @Nullable Process process;

  private Postgres() {
    Runtime.getRuntime().addShutdownHook(cleanup);
  }

  /** Starts an empty primary, or skips the test if PostgreSQL is not installed. */
  public static Postgres primary() {
    return template().copy().start();
  }

  private static synchronized Postgres template() {
    if (template == null) {
      Postgres empty = new Postgres();
      Programs.run(
          Programs.command(
              "initdb",
              "-D",
              empty.data,
              "-U",
              "postgres",
              "-N",
              "-E",
              "UTF8",
              "--no-locale",
              "--wal-segsize=1"));
      empty.write(
          "pg_hba.conf",
          """
          host all,replication postgres 127.0.0.1/32 trust
          host all all 127.0.0.1/32 scram-sha-256
          """,
          StandardOpenOption.TRUNCATE_EXISTING);
      // No test here ends the operating system, so its cache is as good as the disk.
      empty.write(
          "postgresql.conf",
          "fsync = off\nshared_buffers = 16MB\nwal_keep_size = 256MB\n",
          StandardOpenOption.APPEND);
      empty.start();
      for (String statement : Manual.block("postgresql", "sql").lines().toList()) {
        empty.query("postgres", statement.replace("change-me", PASSWORD));
      }
      empty.stop();
      template = empty;
    }
    return template;
  }

  private void write(String file, String text, StandardOpenOption how) {
    try {
      Files.writeString(data.resolve(file), text, how);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a stopped copy on another port. Like a disk snapshot, it keeps the timeline. */
  public Postgres copy() {
    Postgres copy = new Postgres();
    if (process == null) {
      Programs.run(new ProcessBuilder("cp", "-a", data.toString(), copy.data.toString()));
    } else {
      Programs.run(
          Programs.command(
              "pg_basebackup",
              "-d",
              conninfo(),
              "-D",
              copy.data,
              "-c",
              "fast",
              "-N",
              "--no-manifest"));
    }
    return copy;
  }

  private String conninfo() {
    return "host=127.0.0.1 user=postgres port=" + port;
  }

  /** Starts an asynchronous standby of this server, which must be running. */
  public Postgres standby() {
    Postgres standby = copy().following(this).start();
    until(
        "the standby streams",
        () -> standby.count("pg_stat_wal_receiver WHERE status = 'streaming'") == 1);
    return standby;
  }

  /** Makes a stopped copy start as a standby. */
  private Postgres following(Postgres primary) {
    write("standby.signal", "", StandardOpenOption.CREATE);
    write(
        "postgresql.auto.conf",
        "synchronous_standby_names = ''\nprimary_conninfo = '" + primary.conninfo() + "'\n",
        StandardOpenOption.APPEND);
    return this;
  }

  /** Makes commits on this primary wait for a standby, or no longer. */
  public void setSynchronous(boolean isSynchronous) {
    set("synchronous_standby_names", isSynchronous ? "*" : "");
    if (isSynchronous) {
      until(
          "a standby is synchronous",
          () -> count("pg_stat_replication WHERE sync_state = 'sync'") > 0);
    }
  }

  /** Makes this standby lag: it gets what the primary has committed so far, and nothing more. */
  public void detachFrom(Postgres primary) {
    String position = primary.sql("SELECT pg_current_wal_flush_lsn()").get(0);
    String reached = "SELECT pg_last_wal_replay_lsn() >= '" + position + "'";
    until("the standby has caught up", () -> sql(reached).equals(List.of("t")));
    set("primary_conninfo", "");
    until("the standby is detached", () -> count("pg_stat_wal_receiver") == 0);
  }

  /** Turns this standby into a primary, on a new timeline. */
  public void promote() {
    sql("SELECT pg_promote()");
  }

  /** Changes a setting of the running server that needs no restart. */
  public void set(String name, String value) {
    sql("ALTER SYSTEM SET %s = '%s'".formatted(name, value));
    sql("SELECT pg_reload_conf()");
    until(name + " is reloaded", () -> sql("SHOW " + name).equals(List.of(value)));
  }

  /** Makes the running server accept TLS, with a self-signed certificate. */
  public void enableTls() {
    Programs.run(
        Programs.command(
            "openssl",
            "req",
            "-x509",
            "-nodes",
            "-subj",
            "/CN=localhost",
            "-keyout",
            data.resolve("server.key"),
            "-out",
            data.resolve("server.crt")));
    set("ssl", "on");
  }

  /** Restarts this server on the port of another, which has ended, as a new DNS record would. */
  public Postgres takeAddressOf(Postgres other) {
    stop();
    port = other.port;
    return start();
  }

  public Postgres start() {
    try {
      process =
          Programs.command("postgres", "-D", data, "-p", port, "-h", "127.0.0.1", "-k", "")
              .redirectOutput(Redirect.appendTo(directory.resolve("log").toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    until(
        "the server in " + directory + " has started",
        () -> !query("postgres", "SELECT 1").isEmpty());
    return this;
  }

  /** Shuts the server down gracefully. Its standbys receive everything. */
  public void stop() {
    end("INT");
  }

  /** Ends the server at once, without writing its buffers. */
  public void crash() {
    end("QUIT");
  }

  private void end(String signal) {
    Process running = process;
    if (running != null) {
      signal(signal, Stream.of(running.toHandle()));
      thaw();
      running.onExit().join();
      process = null;
    }
  }

  /** Suspends all processes. Their sockets stay open, and the kernel accepts new connections. */
  public void freeze() {
    ProcessHandle server = Objects.requireNonNull(process).toHandle();
    signal("STOP", Stream.of(server));
    signal("STOP", server.children());
  }

  public void thaw() {
    ProcessHandle server = Objects.requireNonNull(process).toHandle();
    signal("CONT", Stream.concat(server.children(), Stream.of(server)));
  }

  private static void signal(String name, Stream<ProcessHandle> processes) {
    String ids = processes.map(it -> Long.toString(it.pid())).collect(Collectors.joining(" "));
    // A backend may have ended meanwhile.
    Programs.run(new ProcessBuilder("sh", "-c", "kill -" + name + " " + ids + " || true"));
  }

  public int port() {
    return port;
  }

  /** Returns the JDBC URL of this server, followed by the hosts of others. */
  public String url(Postgres... others) {
    return Stream.concat(Stream.of(this), Stream.of(others))
        .map(it -> "127.0.0.1:" + it.port)
        .collect(Collectors.joining(",", "jdbc:postgresql://", "/converge"));
  }

  /** Runs a command line with PostgreSQL's programs, and this server's directory as PGDATA. */
  void shell(String line) {
    ProcessBuilder command = Programs.command("sh", "-c", line);
    command.environment().put("PGDATA", data.toString());
    command
        .environment()
        .put("PATH", Programs.find("postgres").getParent() + ":" + System.getenv("PATH"));
    Programs.run(command);
  }

  /** Runs a statement as the superuser, and returns the first column of its rows. */
  public List<String> sql(String statement) {
    return query("converge", statement);
  }

  public int count(String from) {
    return Integer.parseInt(sql("SELECT count(*) FROM " + from).get(0));
  }

  private List<String> query(String database, String sql) {
    String url = "jdbc:postgresql://127.0.0.1:%s/%s?sslmode=disable&socketTimeout=90";
    try (Connection connection =
            DriverManager.getConnection(url.formatted(port, database), "postgres", "");
        Statement statement = connection.createStatement()) {
      List<String> values = new ArrayList<>();
      if (statement.execute(sql)) {
        try (ResultSet rows = statement.getResultSet()) {
          while (rows.next()) {
            values.add(rows.getString(1));
          }
        }
      }
      return values;
    } catch (SQLException e) {
      throw new IllegalStateException(sql + " failed on port " + port, e);
    }
  }

  /** Waits for a condition, and ignores its exceptions until the timeout. */
  public static void until(String what, Callable<Boolean> condition) {
    await(what)
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(100))
        .pollInSameThread()
        .ignoreExceptions()
        .until(condition);
  }

  private void discard() {
    crash();
    Programs.delete(directory);
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(cleanup);
    discard();
  }
}
