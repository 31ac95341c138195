package dev.converge.benchmarks;

import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.Dialect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three databases, one for each replica, with the settings that Converge uses itself. They count
 * what is asked of them: H2 the statements, PostgreSQL the transactions; SQLite does not.
 */
final class ReportDatabases {
  /** Each commit reaches the file before it returns, as with SQLite. */
  private static final String H2_SETTINGS =
      ";WRITE_DELAY=0;MAX_COMPACT_TIME=0;REUSE_SPACE=FALSE;DB_CLOSE_ON_EXIT=FALSE;ANALYZE_AUTO=0"
          + ";MAX_LENGTH_INPLACE_LOB=1073741824";

  /** What a JDBC connection needs. */
  record Login(String url, String user, String password) {}

  private final List<Login> logins;

  /** Empty for H2, which only Pekko's plugin can use. */
  private final List<DatabaseAddress> addresses;

  private ReportDatabases(List<Login> logins, List<DatabaseAddress> addresses) {
    this.logins = logins;
    this.addresses = addresses;
  }

  private static ReportDatabases at(List<DatabaseAddress> addresses) {
    return new ReportDatabases(
        addresses.stream().map(it -> new Login(it.url(), it.user(), it.password())).toList(),
        addresses);
  }

  /** Creates SQLite databases. */
  static ReportDatabases sqlite(Path folder) throws IOException {
    return at(files(folder).map(DatabaseAddress::sqlite).toList());
  }

  /** Creates H2 databases. */
  static ReportDatabases h2(Path folder) throws IOException {
    return new ReportDatabases(
        files(folder)
            .map(file -> new Login("jdbc:h2:file:" + file + H2_SETTINGS, "converge", ""))
            .toList(),
        List.of());
  }

  private static Stream<Path> files(Path folder) throws IOException {
    Path created = Files.createDirectories(folder).toAbsolutePath();
    return IntStream.range(0, Arrivals.REPLICAS).mapToObj(i -> created.resolve("replica-" + i));
  }

  /**
   * Creates databases on a server, made anew.
   *
   * @param server {@code jdbc:postgresql://host:port/}
   * @param prefix of the databases' names
   */
  static ReportDatabases postgresql(String server, String user, String password, String prefix)
      throws SQLException {
    List<DatabaseAddress> addresses = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(server + "postgres", user, password);
        Statement statement = connection.createStatement()) {
      for (int i = 0; i < Arrivals.REPLICAS; i++) {
        String database = prefix + "_" + i;
        statement.execute("DROP DATABASE IF EXISTS " + database);
        statement.execute("CREATE DATABASE " + database);
        addresses.add(DatabaseAddress.postgresql(server + database, user, password));
      }
    }
    return at(addresses);
  }

  DatabaseAddress of(int replica) {
    return addresses.get(replica);
  }

  Login login(int replica) {
    return logins.get(replica);
  }

  boolean isH2() {
    return addresses.isEmpty();
  }

  private Connection connect(int replica) throws SQLException {
    Login login = login(replica);
    return DriverManager.getConnection(login.url(), login.user(), login.password());
  }

  /** Begins to count. */
  void count() throws SQLException {
    for (int i = 0; isH2() && i < Arrivals.REPLICAS; i++) {
      try (Connection connection = connect(i);
          Statement statement = connection.createStatement()) {
        statement.execute("SET QUERY_STATISTICS_MAX_ENTRIES 1000");
        statement.execute("SET QUERY_STATISTICS FALSE");
        statement.execute("SET QUERY_STATISTICS TRUE");
      }
    }
  }

  /**
   * Returns the total of all three databases: H2's statements since counting began, or PostgreSQL's
   * transactions ever; 0 for SQLite.
   */
  long counted() throws SQLException {
    if (!isH2() && of(0).dialect() == Dialect.SQLITE) {
      return 0;
    }
    String question =
        isH2()
            ? "SELECT SUM(EXECUTION_COUNT) FROM INFORMATION_SCHEMA.QUERY_STATISTICS"
            : "SELECT SUM(xact_commit + xact_rollback) FROM pg_stat_database"
                + " WHERE datname = current_database()";
    long sum = 0;
    for (int i = 0; i < Arrivals.REPLICAS; i++) {
      try (Connection connection = connect(i);
          Statement statement = connection.createStatement();
          ResultSet rows = statement.executeQuery(question)) {
        rows.next();
        sum += rows.getLong(1);
      }
    }
    return sum;
  }
}
