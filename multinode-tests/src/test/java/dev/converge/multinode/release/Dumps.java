package dev.converge.multinode.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** A PostgreSQL database, given by its JDBC URL, as a file of SQL. */
final class Dumps {
  private Dumps() {}

  /** Needs {@code pg_dump}. */
  static void write(String url, Path sql) throws Exception {
    Process dump =
        new ProcessBuilder(
                "pg_dump",
                "--username=postgres",
                "--no-owner",
                "--rows-per-insert=1000",
                "--file=" + sql,
                url.replace("jdbc:", ""))
            .redirectErrorStream(true)
            .start();
    String output = new String(dump.getInputStream().readAllBytes(), UTF_8);
    assertThat(dump.waitFor()).as("%s", output).isZero();
  }

  /** Runs a dump as psql does, without psql's own commands. */
  static void restore(Path sql, String url) throws IOException, SQLException {
    execute(url, Files.readString(sql).replaceAll("(?m)^\\\\.*$", ""));
  }

  static void execute(String url, String statements) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(url + "?preferQueryMode=simple", "postgres", "");
        Statement statement = connection.createStatement()) {
      statement.execute(statements);
    }
  }
}
