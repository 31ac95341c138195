package dev.converge.replica.journal;

import static java.util.Objects.requireNonNull;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.database.Backend;
import dev.converge.replica.journal.index.EntityIndex;
import dev.converge.replica.journal.index.EntityPositions;
import dev.converge.replica.journal.index.EntityRuns;
import dev.converge.replica.journal.index.ErasedEntities;
import dev.converge.replica.journal.index.PersistenceIds;
import dev.converge.replica.journal.index.RecentRuns;
import dev.converge.replica.journal.row.Columns;
import dev.converge.replica.journal.row.DependencyCodec;
import dev.converge.replica.journal.row.ReplicaTable;
import dev.converge.replica.journal.row.RowKind;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.sql.IdOrder;
import dev.converge.replica.wire.LogRow;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import javax.sql.DataSource;
import org.slf4j.Logger;

/**
 * A reader of a replica's database: an entity's rows by their positions, and an origin's rows by
 * their LSNs. Page by page, so that neither memory nor a transaction grows with the journal. A
 * damaged row ends a page, and is an error when it is the first.
 *
 * <p>Thread-safe; every method blocks on the database.
 */
final class LogReader {
  private static final Logger LOG = Loggers.of(LogReader.class);
  private static final int PAGE = 500;

  /** The most unrelated rows that a range scan may skip for each row of the entity. */
  private static final int DENSE = 3;

  /** The most rows of an entity that is read together with others. */
  private static final int FEW_ROWS = 16;

  /** The number of rows requested before their size is known. */
  private static final int FIRST_ROWS = 50;

  static final String RANGE = "\"position\" BETWEEN ? AND ? ORDER BY \"position\"";

  static final String LOG_ROWS =
      "\"origin\" = ? AND \"lsn\" > ? ORDER BY \"origin\", \"lsn\" LIMIT ?";

  private static final String EVENT_SIZES =
      "SELECT \"position\", \"origin\", \"lsn\", \"hlc\", OCTET_LENGTH(\"event_payload\")"
          + (" FROM \"event_log\" WHERE \"kind\" = " + RowKind.EVENT.code() + " AND ");

  private final Backend backend;
  private final DataSource source;
  private final ReplicaTable replicas;
  private final EntityIndex index;
  private final ErasedEntities erased;
  private final EntityPositions entityPositions;
  private final RowQueries queries;

  LogReader(
      Backend backend,
      DataSource source,
      ReplicaTable replicas,
      EntityIndex index,
      ErasedEntities erased,
      RecentRuns recent) {
    this.backend = backend;
    this.source = source;
    this.replicas = replicas;
    this.index = index;
    this.erased = erased;
    this.entityPositions = new EntityPositions(index, recent);
    this.queries = new RowQueries(replicas, erased);
  }

  /** Returns whether an entity is erased: what is read of it then has no contents. */
  boolean isErased(String key) {
    return erased.contains(key);
  }

  /**
   * Returns an entity's rows of positions {@code from} to {@code to}, in ascending order; at most
   * {@code limit}, and one page. Not verified. Costs a look-up of the runs, and one for each row.
   */
  List<StoredRow> rows(String key, long from, long to, long limit) throws SQLException {
    return rows(key, from, to, limit, Long.MAX_VALUE);
  }

  private List<StoredRow> rows(String key, long from, long to, long limit, long maxBytes)
      throws SQLException {
    return page(
        key, from, to, limit, (connection, positions) -> at(connection, positions, maxBytes));
  }

  private interface Lookup {
    List<StoredRow> at(Connection connection, long[] positions) throws SQLException;
  }

  private List<StoredRow> page(String key, long from, long to, long limit, Lookup lookup)
      throws SQLException {
    long next = from;
    try (Connection connection = source.getConnection()) {
      while (next <= to) {
        long[] positions =
            entityPositions.between(connection, key, next, to, (int) Math.min(limit, PAGE));
        if (positions.length == 0) {
          break;
        }
        List<StoredRow> page = lookup.at(connection, positions);
        if (!page.isEmpty()) {
          return page;
        }
        next = positions[positions.length - 1] + 1; // all of them were compacted away
      }
    }
    return List.of();
  }

  /**
   * Returns all rows up to {@code to} of those entities that have few rows and no snapshot, with
   * three queries for all of them. Not verified. The others are left out, to be read one by one.
   *
   * @param keys in {@link IdOrder}
   */
  Map<String, List<StoredRow>> rowsOfSmall(List<String> keys, long to) throws SQLException {
    Map<String, List<StoredRow>> small = new HashMap<>();
    if (keys.isEmpty()) {
      return small;
    }
    // First what is in memory: it may become runs meanwhile, and would then be missed.
    List<long[]> newest = keys.stream().map(index::positions).toList();
    try (Connection connection = source.getConnection()) {
      Map<String, long[]> runs = EntityRuns.readAll(connection, keys);
      List<String> saved = PersistenceIds.page(connection, "snapshot", keys.get(0), keys.size());
      Set<String> withSnapshot = new HashSet<>(saved);
      String unknownFrom = saved.size() < keys.size() ? null : saved.getLast();
      Map<Long, String> owners = new TreeMap<>();
      for (int i = 0; i < keys.size() && owners.size() < PAGE; i++) {
        String key = keys.get(i);
        long[] inRuns = runs.get(key);
        if (inRuns == null
            || (unknownFrom != null && IdOrder.BY_CODE_POINT.compare(key, unknownFrom) >= 0)) {
          break;
        }
        long[] positions = EntityIndex.merged(inRuns, newest.get(i));
        if (positions.length <= FEW_ROWS && !withSnapshot.contains(key)) {
          small.put(key, new ArrayList<>());
          Arrays.stream(positions).filter(at -> at <= to).forEach(at -> owners.put(at, key));
        }
      }
      long[] all = owners.keySet().stream().mapToLong(Long::longValue).toArray();
      try {
        for (StoredRow row :
            queries.query(connection, Columns.EVENT, at(backend), backend.array(connection, all))) {
          requireNonNull(small.get(owners.get(row.position()))).add(row);
        }
      } catch (SQLException e) {
        LOG.debug("reading rows entity by entity to find the unreadable one", e);
        small.clear();
      }
    }
    return small;
  }

  /** Works like {@link #rows}, without the rows' contents. */
  List<StoredRow> keys(String key, long from, long to, long limit) throws SQLException {
    return page(
        key,
        from,
        to,
        limit,
        (connection, positions) ->
            queries.query(
                connection, Columns.KEYS, at(backend), backend.array(connection, positions)));
  }

  /** Returns the rows at ascending positions that exist, up to the one that exceeds a size. */
  private List<StoredRow> at(Connection connection, long[] positions, long maxBytes)
      throws SQLException {
    long first = positions[0];
    long last = positions[positions.length - 1];
    // If most rows in the range are this entity's, one walk is cheaper than a look-up for each.
    boolean isDense = last - first < DENSE * (long) positions.length;
    String condition = isDense ? RANGE : at(backend);
    Object[] values =
        isDense ? new Object[] {first, last} : new Object[] {backend.array(connection, positions)};
    LongPredicate isWanted = position -> Arrays.binarySearch(positions, position) >= 0;
    return queries.select(connection, isWanted, maxBytes, condition, values);
  }

  /** Returns the condition for rows at given positions, which are its one parameter. */
  static String at(Backend backend) {
    return backend.among("\"position\"") + " ORDER BY \"position\"";
  }

  /** See {@link ReplicaLog#entityRows}. */
  List<LogRow> entityRows(String key, long afterPosition, int maxRows) throws SQLException {
    return entityRows(key, afterPosition, maxRows, Long.MAX_VALUE);
  }

  List<LogRow> entityRows(String key, long afterPosition, int maxRows, long maxBytes)
      throws SQLException {
    return inLogs(rows(key, afterPosition + 1, Long.MAX_VALUE, maxRows, maxBytes));
  }

  /** See {@link ReplicaLog#entityRowsAt}. */
  List<LogRow> entityRowsAt(String key, long[] positions) throws SQLException {
    try (Connection connection = source.getConnection()) {
      List<StoredRow> rows = at(connection, positions, Long.MAX_VALUE);
      return inLogs(rows.stream().filter(row -> row.key().equals(key)).toList());
    }
  }

  /** See {@link ReplicaLog#log}. */
  List<LogRow> log(ReplicaId origin, long after, int maxRows, long maxBytes) throws SQLException {
    Integer number = replicas.all().get(origin);
    if (number == null) {
      return List.of();
    }
    List<LogRow> found = new ArrayList<>();
    long bytes = 0;
    long next = after;
    int ask = Math.min(maxRows, FIRST_ROWS);
    try (Connection connection = source.getConnection()) {
      while (true) {
        List<StoredRow> page =
            queries.select(connection, _ -> true, maxBytes - bytes, LOG_ROWS, number, next, ask);
        int fit = 0;
        while (fit < page.size()
            && ((found.isEmpty() && fit == 0)
                || bytes + page.get(fit).payload().length <= maxBytes)) {
          bytes += page.get(fit++).payload().length;
        }
        List<LogRow> good;
        try {
          good = inLogs(page.subList(0, fit));
        } catch (DamagedRowException e) {
          if (found.isEmpty()) {
            throw e;
          }
          return found;
        }
        found.addAll(good);
        if (good.size() < ask || found.size() >= maxRows) {
          return found;
        }
        next = found.getLast().lsn();
        long average = 1 + bytes / found.size();
        ask = (int) Math.min(maxRows - found.size(), 1 + (maxBytes - bytes) / average);
      }
    }
  }

  /** Returns the next rows of a log, without their contents. */
  List<StoredRow> logKeys(ReplicaId origin, long after, int limit) throws SQLException {
    Integer number = replicas.all().get(origin);
    if (number == null) {
      return List.of();
    }
    try (Connection connection = source.getConnection()) {
      return queries.query(connection, Columns.KEYS, LOG_ROWS, number, after, limit);
    }
  }

  /** The first events of an entity, and the total size of their payloads. */
  record Events(List<Compactor.Key> rows, long payloadBytes) {}

  /** Works like {@link #keys} for the first page of an entity's events. */
  Events events(String key) throws SQLException {
    List<Compactor.Key> events = new ArrayList<>();
    long bytes = 0;
    try (Connection connection = source.getConnection();
        PreparedStatement query = connection.prepareStatement(EVENT_SIZES + at(backend))) {
      long[] positions = entityPositions.between(connection, key, 1, Long.MAX_VALUE, PAGE);
      query.setObject(1, backend.array(connection, positions));
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          int number = rows.getInt(2);
          ReplicaId origin = replicas.replicaOf(number);
          if (origin != null) {
            HybridTimestamp time = HybridTimestamp.ofPacked(rows.getLong(4));
            events.add(new Compactor.Key(rows.getLong(1), origin, number, rows.getLong(3), time));
            bytes += rows.getLong(5);
          }
        }
      }
    }
    return new Events(events, bytes);
  }

  /** See {@link ReplicaLog#row}. */
  Optional<LogRow> row(ReplicaId origin, long lsn) throws SQLException {
    return stored(origin, lsn).map(row -> row.toLogRow(new DependencyCodec(), replicas));
  }

  /** Reads one row of a log, not verified. */
  Optional<StoredRow> stored(ReplicaId origin, long lsn) throws SQLException {
    Integer number = replicas.all().get(origin);
    if (number == null) {
      return Optional.empty();
    }
    try (Connection connection = source.getConnection()) {
      return queries.select(connection, "\"origin\" = ? AND \"lsn\" = ?", number, lsn).stream()
          .findFirst();
    }
  }

  /**
   * Returns the rows of all logs, after one vector and up to another, in the order of their
   * positions. Damaged ones are left out: reading them directly reports the damage.
   */
  List<LogRow> between(Connection connection, VersionVector behind, VersionVector to)
      throws SQLException {
    List<LogRow> found = new ArrayList<>();
    for (Map.Entry<ReplicaId, Long> log : to.entries().entrySet()) {
      long after = behind.get(log.getKey());
      while (after < log.getValue()) {
        List<StoredRow> page =
            queries.query(
                connection, Columns.EVENT, LOG_ROWS, replicas.numberOf(log.getKey()), after, PAGE);
        for (StoredRow row : page) {
          try {
            found.add(row.toLogRow(new DependencyCodec(), replicas));
          } catch (DamagedRowException e) {
            LOG.warn("{}", e.getMessage());
          }
          after = row.lsn();
        }
        if (page.size() < PAGE) {
          break;
        }
      }
    }
    found.sort(Comparator.comparingLong(LogRow::position));
    return found;
  }

  /** Returns the rows before the first damaged one; if that is the first of all, its error. */
  private List<LogRow> inLogs(List<StoredRow> rows) {
    DependencyCodec dependencyCodec = new DependencyCodec();
    List<LogRow> good = new ArrayList<>(rows.size());
    for (StoredRow row : rows) {
      try {
        good.add(row.toLogRow(dependencyCodec, replicas));
      } catch (DamagedRowException e) {
        if (good.isEmpty()) {
          throw e;
        }
        break;
      }
    }
    return good;
  }

  /** Returns an entity's highest position; 0 if it has no rows. */
  long highest(String key) throws SQLException {
    return entityPositions.highest(source, key);
  }

  /** Returns the LSN from which each log with holes is complete. */
  Map<ReplicaId, Long> fullFrom() throws SQLException {
    Map<ReplicaId, Long> logs = new TreeMap<>();
    try (Connection connection = source.getConnection();
        PreparedStatement query =
            connection.prepareStatement("SELECT \"origin\", \"full_from\" FROM \"log_compacted\"");
        ResultSet rows = query.executeQuery()) {
      while (rows.next()) {
        ReplicaId origin = replicas.replicaOf(rows.getInt(1));
        if (origin != null) {
          logs.put(origin, rows.getLong(2));
        }
      }
    }
    return logs;
  }

  /** Returns the value last stored under a name. */
  Optional<byte[]> value(String name) throws SQLException {
    try (Connection connection = source.getConnection();
        PreparedStatement query =
            connection.prepareStatement(
                "SELECT \"content\" FROM \"converge_state\" WHERE \"name\" = ?")) {
      query.setString(1, name);
      try (ResultSet rows = query.executeQuery()) {
        return rows.next() ? Optional.of(rows.getBytes(1)) : Optional.empty();
      }
    }
  }

  Map<String, byte[]> values() throws SQLException {
    Map<String, byte[]> values = new TreeMap<>();
    try (Connection connection = source.getConnection();
        PreparedStatement query =
            connection.prepareStatement("SELECT \"name\", \"content\" FROM \"converge_state\"");
        ResultSet rows = query.executeQuery()) {
      while (rows.next()) {
        values.put(rows.getString(1), rows.getBytes(2));
      }
    }
    return values;
  }

  /** See {@link PersistenceIds#list}. */
  List<String> persistenceIds(String prefix, String after, int limit) throws SQLException {
    try (Connection connection = source.getConnection()) {
      return PersistenceIds.list(connection, index, prefix, after, limit);
    }
  }
}
