package dev.converge.edge.client.store;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.Area;
import dev.converge.edge.client.core.Contents;
import dev.converge.edge.client.core.Effect;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Known;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.FrameCodec;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * A file of SQLite, which one process uses at a time. What is stored survives the death of the
 * process; also a loss of power, where that is asked for.
 */
public final class SqliteStore implements DeviceStore {
  static final String DEVICE = "device";
  private static final String CHECKPOINT = "checkpoint";
  private static final String FINAL_TO = "finalTo";
  private static final String LAST_SYNC = "lastSync";

  private final File file;
  private final Connection connection;
  private final Map<String, PreparedStatement> statements = new HashMap<>();
  private @Nullable Damage damage;

  private SqliteStore(File file, Connection connection) {
    this.file = file;
    this.connection = connection;
  }

  /**
   * Opens or creates the database. If it is damaged, what can be read of its writes is taken over
   * into a new one: see {@link #damage}.
   *
   * @param file where it is; its folder exists
   * @param device the name of the device, if the file has none yet
   * @param survivesPowerLoss whether each write waits for the disk itself: some ten times slower
   */
  public static SqliteStore open(File file, String device, boolean survivesPowerLoss) {
    try {
      return start(file, device, survivesPowerLoss);
    } catch (SQLException e) {
      if (!Rescue.isDamage(e)) {
        throw problem(file, e);
      }
    }
    try {
      return Rescue.open(file, device, survivesPowerLoss);
    } catch (SQLException e) {
      throw problem(file, e);
    }
  }

  static SqliteStore start(File file, String device, boolean survivesPowerLoss)
      throws SQLException {
    SqliteStore store = new SqliteStore(file, DriverManager.getConnection("jdbc:sqlite:" + file));
    try {
      store.begin(device, survivesPowerLoss);
      return store;
    } catch (SQLException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private void begin(String device, boolean survivesPowerLoss) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("PRAGMA locking_mode = EXCLUSIVE");
      statement.execute("PRAGMA journal_mode = WAL");
      statement.execute("PRAGMA synchronous = " + (survivesPowerLoss ? "FULL" : "NORMAL"));
      int format;
      try (ResultSet version = statement.executeQuery("PRAGMA user_version")) {
        format = version.next() ? version.getInt(1) : 0;
      }
      if (format > Tables.FORMAT) {
        throw new StoreException(
            file + " was written by a newer version of this program: update it", null);
      }
      try (ResultSet check = statement.executeQuery("PRAGMA quick_check(1)")) {
        if (check.next() && !check.getString(1).equals("ok")) {
          throw new SQLiteException(check.getString(1), SQLiteErrorCode.SQLITE_CORRUPT);
        }
      }
      connection.setAutoCommit(false);
      if (format == 0) {
        for (String sql : Tables.CREATE) {
          statement.execute(sql);
        }
        run(Tables.WRITE_META, DEVICE, device);
      }
      for (int from = Math.max(1, format); from < Tables.FORMAT; from++) {
        for (String sql : Tables.UPGRADES.get(from - 1)) {
          statement.execute(sql);
        }
        statement.execute("PRAGMA user_version = " + (from + 1));
      }
      connection.commit();
    }
  }

  /** Returns the damage found when the database was opened; null if there was none. */
  public @Nullable Damage damage() {
    return damage;
  }

  /** Commits a rescue, once everything readable is copied. */
  void end(Damage found) throws SQLException {
    connection.commit();
    damage = found;
  }

  @Override
  public Contents load() {
    try {
      Tables.Interner shared = new Tables.Interner();
      List<Queued> writes = new ArrayList<>();
      read(Tables.READ_PENDING, row -> writes.add(Tables.write(row, shared)));
      Map<EntityName, Known> entities = new HashMap<>();
      read(
          Tables.READ_ENTITIES,
          row -> entities.put(shared.name(row.text(1), row.text(2)), Tables.known(row, shared)));
      Map<Area, Boolean> areas = new HashMap<>();
      read(
          Tables.READ_AREAS,
          row ->
              areas.put(
                  new Area(
                      String.valueOf(row.text(1)),
                      String.valueOf(row.text(2)),
                      String.valueOf(row.text(4))),
                  row.number(3) != 0));
      return new Contents(
          String.valueOf(meta(DEVICE)),
          writes,
          entities,
          areas,
          meta(CHECKPOINT),
          number(FINAL_TO),
          number(LAST_SYNC));
    } catch (SQLException e) {
      throw problem(file, e);
    }
  }

  @Override
  public void save(Effect.Save what, @Nullable JsonNode command) {
    try {
      write(what, command);
      connection.commit();
    } catch (SQLException e) {
      try {
        connection.rollback();
      } catch (SQLException again) {
        e.addSuppressed(again);
      }
      throw problem(file, e);
    }
  }

  private void write(Effect.Save what, @Nullable JsonNode command) throws SQLException {
    Queued made = what.made();
    if (made != null && command != null) {
      List<@Nullable Object> values = new ArrayList<>();
      Collections.addAll(values, Tables.changing(made));
      Collections.addAll(values, Tables.lasting(made));
      values.add(text(command));
      run(Tables.INSERT_PENDING, values.toArray());
    }
    for (Queued write : what.writes()) {
      run(Tables.UPDATE_PENDING, Tables.changing(write));
    }
    for (Queued write : what.forgotten()) {
      run(Tables.DELETE_PENDING, write.seq());
    }
    for (EntityState state : what.states()) {
      run(
          Tables.WRITE_STATE,
          state.type(),
          state.id(),
          state.seen(),
          state.time(),
          state.state() == null ? null : text(state.state()),
          state.form(),
          state.version(),
          state.erased());
    }
    for (EntityName name : what.behind()) {
      run(Tables.WRITE_BEHIND, name.type(), name.id());
    }
    for (Map.Entry<EntityName, Boolean> match : what.matches().entrySet()) {
      run(Tables.WRITE_MATCH, match.getValue() ? 1 : 0, match.getKey().type(), match.getKey().id());
    }
    for (EntityName name : what.left()) {
      run(Tables.DELETE_ENTITY, name.type(), name.id());
    }
    if (what.checkpoint() != null) {
      run(Tables.WRITE_META, CHECKPOINT, what.checkpoint());
    }
    if (what.areas() != null) {
      run(Tables.DELETE_AREAS);
      for (Map.Entry<Area, Boolean> area : what.areas().entrySet()) {
        Area is = area.getKey();
        run(Tables.WRITE_AREA, is.type(), is.prefix(), area.getValue() ? 1 : 0, is.where());
      }
    }
    if (what.finalTo() != 0) {
      run(Tables.WRITE_META, FINAL_TO, String.valueOf(what.finalTo()));
    }
    if (what.lastSync() != 0) {
      run(Tables.WRITE_META, LAST_SYNC, String.valueOf(what.lastSync()));
    }
  }

  @Override
  public JsonNode command(long seq) {
    JsonNode[] found = {null};
    try {
      read(Tables.READ_COMMAND, row -> found[0] = json(row.text(1)), seq);
    } catch (SQLException e) {
      throw problem(file, e);
    }
    if (found[0] == null) {
      throw new IllegalArgumentException("there is no write " + seq);
    }
    return found[0];
  }

  @Override
  public @Nullable EntityState state(EntityName name) {
    @Nullable EntityState[] found = {null};
    try {
      read(
          Tables.READ_STATE,
          row -> {
            JsonNode state = json(row.text(3));
            if (state != null || row.text(6) != null) {
              found[0] =
                  new EntityState(
                      name.type(),
                      name.id(),
                      String.valueOf(row.text(1)),
                      row.number(2),
                      state,
                      (int) row.number(4),
                      row.text(5),
                      row.text(6));
            }
          },
          name.type(),
          name.id());
    } catch (SQLException e) {
      throw problem(file, e);
    }
    return found[0];
  }

  private @Nullable String meta(String name) throws SQLException {
    @Nullable String[] found = {null};
    read(Tables.READ_META, row -> found[0] = row.text(1), name);
    return found[0];
  }

  private long number(String name) throws SQLException {
    String text = meta(name);
    return text == null ? 0 : Long.parseLong(text);
  }

  private static String text(JsonNode json) {
    return new String(FrameCodec.bytes(json), StandardCharsets.UTF_8);
  }

  private static @Nullable JsonNode json(@Nullable String text) {
    return text == null ? null : FrameCodec.json(text.getBytes(StandardCharsets.UTF_8));
  }

  private PreparedStatement prepared(String sql, @Nullable Object... values) throws SQLException {
    PreparedStatement statement = statements.get(sql);
    if (statement == null) {
      statement = connection.prepareStatement(sql);
      statements.put(sql, statement);
    }
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i]);
    }
    return statement;
  }

  int run(String sql, @Nullable Object... values) throws SQLException {
    return prepared(sql, values).executeUpdate();
  }

  private void read(String sql, Consumer<Tables.Row> action, @Nullable Object... values)
      throws SQLException {
    try (ResultSet rows = prepared(sql, values).executeQuery()) {
      while (rows.next()) {
        action.accept(new JdbcRow(rows));
      }
    }
  }

  /** Reading fails as the whole does: with the file's name. */
  private final class JdbcRow implements Tables.Row {
    private final ResultSet rows;

    JdbcRow(ResultSet rows) {
      this.rows = rows;
    }

    @Override
    public @Nullable String text(int column) {
      try {
        return rows.getString(column);
      } catch (SQLException e) {
        throw problem(file, e);
      }
    }

    @Override
    public long number(int column) {
      try {
        return rows.getLong(column);
      } catch (SQLException e) {
        throw problem(file, e);
      }
    }
  }

  private static StoreException problem(File file, SQLException e) {
    SQLiteErrorCode code = e instanceof SQLiteException sqlite ? sqlite.getResultCode() : null;
    if (code == SQLiteErrorCode.SQLITE_FULL) {
      return new StorageFullException("there is no room for " + file + ": free some space", e);
    }
    if (code == SQLiteErrorCode.SQLITE_BUSY) {
      return new StoreException(
          file + " is used by another process: a device's data belongs to one at a time", e);
    }
    return new StoreException("cannot use " + file + ": " + e.getMessage(), e);
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      throw problem(file, e);
    }
  }
}
