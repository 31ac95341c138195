package dev.converge.replica.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.postgresql.core.BaseConnection;

/** The way to log in at the hosts of a JDBC URL, with a deadline for each step. Immutable. */
final class Login {
  static final String SCHEMA = "currentSchema";
  static final String RESPONSE = "socketTimeout";

  private static final String STEP = "loginTimeout";
  private static final Pattern HOSTS = Pattern.compile("//([^/]*,[^/]*)");

  private static final Pattern ON_LOOPBACK =
      Pattern.compile(
          "jdbc:postgresql:(//((localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?,?)*(/.*)?|[^/].*|/)");
  private static final String TLS_REMEDY =
      " A server on the network must have a verified certificate; add sslrootcert=CA_FILE to the"
          + " URL, or sslmode=disable if the network encrypts the traffic.";

  /** The driver waits twice for a silent host: with TLS, and then without. */
  private static final String STEP_SECONDS = "5";

  private static final String STEP_SECONDS_AMONG_HOSTS = "3";

  private final String base;
  private final List<String> options;
  private final String user;
  private final String password;
  private final Properties defaults;

  /** {@code defaults} are driver properties, which the URL overrides. */
  Login(String url, String user, String password, Properties defaults) {
    String[] parts = url.split("\\?", 2);
    this.base = parts[0];
    this.options = parts.length == 1 ? List.of() : List.of(parts[1].split("&"));
    this.user = user;
    this.password = password;
    this.defaults = defaults;
  }

  /** Returns the hosts and the database, without secrets. */
  String shown() {
    return base.replaceFirst("//[^/]*@", "//");
  }

  String user() {
    return user;
  }

  /** Returns an option of the URL. The driver uses its last occurrence. */
  Optional<String> option(String name) {
    return options.stream()
        .filter(option -> option.startsWith(name + "="))
        .reduce((_, last) -> last)
        .map(option -> URLDecoder.decode(option.substring(name.length() + 1), UTF_8));
  }

  /**
   * Logs in. The URL's schema is not yet selected, because PgBouncer rejects it as a startup
   * parameter.
   *
   * @param preferred the host to try first, from {@link #hostOf}
   */
  Connection open(String preferred) throws SQLException {
    Matcher hosts = HOSTS.matcher(base);
    boolean isOfMany = hosts.find();
    Optional<String> chosen = option(STEP).filter(seconds -> seconds.matches("[1-9]\\d{0,5}"));
    String step = chosen.orElse(isOfMany ? STEP_SECONDS_AMONG_HOSTS : STEP_SECONDS);
    Properties properties = new Properties();
    properties.putAll(defaults);
    if (verifiesByDefault()) {
      properties.setProperty("sslmode", "verify-full");
    }
    properties.setProperty("user", user);
    properties.setProperty("password", PasswordFile.resolve(password));
    properties.setProperty("ApplicationName", "converge");
    // The name then travels in the startup message, which saves a round trip.
    properties.setProperty("assumeMinServerVersion", "9.4");
    // The driver would skip a promoted standby while it remembers the old role.
    properties.setProperty("hostRecheckSeconds", "0");

    List<String> sent = new ArrayList<>(options);
    sent.removeIf(option -> option.startsWith(SCHEMA + "="));
    // The driver would apply it to all hosts together, and never get past a frozen one.
    sent.removeIf(option -> chosen.isPresent() && option.startsWith(STEP + "="));
    sent.add("connectTimeout=" + step);
    sent.add(RESPONSE + "=" + step);
    String ordered =
        isOfMany ? base.replace(hosts.group(1), order(hosts.group(1), preferred)) : base;
    String url = ordered + "?" + String.join("&", sent);
    try {
      return DriverManager.getConnection(url, properties);
    } catch (SQLException e) {
      // The driver quotes a URL that it cannot parse, including a password in it.
      String message = String.valueOf(e.getMessage());
      if (verifiesByDefault() && message.matches("(?s).*(SSL|hostname|certificate).*")) {
        throw new SQLException(message.replace(url, shown()) + TLS_REMEDY, e.getSQLState());
      }
      throw message.contains(url)
          ? new SQLException(message.replace(url, shown()), e.getSQLState())
          : e;
    }
  }

  /** The driver's own default checks no certificate, and falls back to clear text. */
  boolean verifiesByDefault() {
    return option("sslmode").or(() -> option("ssl")).isEmpty()
        && !ON_LOOPBACK.matcher(shown()).matches();
  }

  private static String order(String hosts, String preferred) {
    return Stream.of(hosts.split(","))
        .sorted(
            Comparator.comparing(it -> !preferred.equals(it) && !preferred.equals(it + ":5432")))
        .collect(Collectors.joining(","));
  }

  /** Returns the host and port that a connection has reached. */
  static String hostOf(Connection driver) throws SQLException {
    return driver.unwrap(BaseConnection.class).getQueryExecutor().getHostSpec().toString();
  }
}
