package dev.converge.examples;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** An H2 database for the journal of Pekko Persistence JDBC. */
public final class JdbcJournal {
  /** The database's user, whose password is empty. */
  public static final String USER = "shop";

  private JdbcJournal() {}

  /** Creates the tables with the script that ships with the journal plugin. */
  public static void createTables(String url) throws SQLException, IOException {
    try (InputStream script =
            JdbcJournal.class.getResourceAsStream("/schema/h2/h2-create-schema.sql");
        Connection connection = DriverManager.getConnection(url, USER, "");
        Statement statement = connection.createStatement()) {
      if (script == null) {
        throw new IOException("pekko-persistence-jdbc is not on the class path");
      }
      String all = new String(script.readAllBytes(), StandardCharsets.UTF_8);
      for (String one : all.split(";")) {
        if (!one.isBlank()) {
          statement.execute(one);
        }
      }
    }
  }
}
