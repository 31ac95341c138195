package dev.converge.replica.journal.database;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a journal in one PostgreSQL schema. Journals in different schemas share connections
 * and transactions, so their statements name the schema instead of relying on {@code search_path}.
 * The journal's SQL quotes every table name, and no column is named like a table. Thread-safe.
 */
public final class SchemaTables {
  private static final Pattern TABLE =
      Pattern.compile(
          "\"(?:"
              + String.join("|", JournalSchema.tables(PostgresqlBackend.INSTANCE.types()))
              + ")\"");

  private static final Set<String> TAKES_SQL =
      Set.of("prepareStatement", "execute", "executeQuery", "executeUpdate", "addBatch");

  /** The most statements cached; more than the code has. */
  private static final int CAPACITY = 128;

  private final @Nullable String schema;
  private final Map<String, String> qualified = new ConcurrentHashMap<>();

  /**
   * Creates the names.
   *
   * @param schema null if connections find the tables by themselves
   */
  public SchemaTables(@Nullable String schema) {
    this.schema = schema;
  }

  /** Quotes an identifier. */
  public static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /** Returns a statement with the schema before each table name. */
  public String qualify(String sql) {
    if (schema == null) {
      return sql;
    }
    String known = qualified.get(sql);
    if (known != null) {
      return known;
    }
    String made = TABLE.matcher(sql).replaceAll(Matcher.quoteReplacement(quoted(schema)) + ".$0");
    if (qualified.size() < CAPACITY) {
      qualified.put(sql, made);
    }
    return made;
  }

  /** Returns a view of a connection that qualifies all statements. Closing it closes both. */
  public Connection on(Connection connection) {
    return schema == null ? connection : view(Connection.class, connection);
  }

  private <T> T view(Class<T> type, Object target) {
    return type.cast(
        Proxy.newProxyInstance(
            SchemaTables.class.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> invoke(target, method, arguments)));
  }

  private @Nullable Object invoke(Object target, Method method, Object @Nullable [] arguments)
      throws Throwable {
    String name = method.getName();
    if (name.equals("getSchema")) {
      return schema;
    }
    if (arguments != null && TAKES_SQL.contains(name) && arguments[0] instanceof String sql) {
      arguments[0] = qualify(sql);
    }
    try {
      Object result = method.invoke(target, arguments);
      return result != null && name.equals("createStatement")
          ? view(Statement.class, result)
          : result;
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }
}
