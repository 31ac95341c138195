package dev.converge.edge.client.internal.store;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.internal.core.Batches;
import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.store.SqlDatabase.Row;
import dev.converge.edge.client.internal.value.ClusterFacts;
import dev.converge.edge.client.internal.value.Tokens;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Loss;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The SQL of a device's database, for whatever runs it, and its rows. All columns are numbers or
 * text, so that anybody can look into it. Statements stay within SQLite 3.18, which Android 8 has:
 * no UPSERT, no RETURNING.
 */
final class Tables {
  /** The format version that this code writes; kept in {@code PRAGMA user_version}. */
  static final int FORMAT = 3;

  /** Format 3 with encrypted contents. Its own number keeps older programs from misreading it. */
  static final int ENCRYPTED_FORMAT = 4;

  /** The statements that lead from format 1 to 2, from 2 to 3, and so on. */
  static final List<List<String>> UPGRADES =
      List.of(
          List.of(
              "CREATE TABLE area (type TEXT, prefix TEXT, lacking INT, PRIMARY KEY (type, prefix))"
                  + " WITHOUT ROWID"),
          List.of(
              "ALTER TABLE pending ADD priority TEXT",
              "ALTER TABLE pending ADD coalesces INT",
              "ALTER TABLE pending ADD needs INT",
              "ALTER TABLE entity ADD matched INT",
              "CREATE TABLE area3 AS SELECT type, prefix, lacking, '' AS conditions FROM area",
              "DROP TABLE area",
              "ALTER TABLE area3 RENAME TO area"));

  /** Format 1. */
  static final List<String> CREATE =
      List.of(
          "CREATE TABLE meta (name TEXT PRIMARY KEY, value TEXT) WITHOUT ROWID",
          "CREATE TABLE entity (type TEXT, id TEXT, behind INT, seen TEXT, time INT, state TEXT,"
              + " form INT, version TEXT, erased TEXT, PRIMARY KEY (type, id)) WITHOUT ROWID",
          "CREATE INDEX entity_time ON entity (type, time)",
          "CREATE TABLE pending (seq INTEGER PRIMARY KEY, run TEXT, n INT, type TEXT, id TEXT,"
              + " command TEXT, seen TEXT, version INT, at INT, steady INT, status TEXT, inside INT,"
              + " place TEXT, tried INT, last INT, tries INT, rule TEXT, why TEXT, conflict TEXT)",
          "CREATE INDEX pending_status ON pending (status, at)",
          "CREATE INDEX pending_entity ON pending (type, id, seq)");

  static final String READ_META = "SELECT value FROM meta WHERE name = ?";
  static final String WRITE_META = "INSERT OR REPLACE INTO meta (name, value) VALUES (?, ?)";
  static final String DELETE_META = "DELETE FROM meta WHERE name = ?";

  static final String READ_AREAS = "SELECT * FROM area";
  static final String WRITE_AREA = "INSERT INTO area VALUES (?, ?, ?, ?)";
  static final String DELETE_AREAS = "DELETE FROM area";

  static final String READ_ENTITIES = "SELECT type, id, behind, seen, time, matched FROM entity";
  static final String WRITE_MATCH = "UPDATE entity SET matched = ? WHERE type = ? AND id = ?";
  static final String READ_STATE =
      "SELECT seen, time, form, version, erased FROM entity WHERE type = ? AND id = ?";
  static final String READ_ERASED = "SELECT erased FROM entity WHERE type = ? AND id = ?";
  static final String WRITE_STATE =
      "INSERT OR REPLACE INTO entity (type, id, behind, seen, time, state, form, version, erased)"
          + " VALUES (?, ?, 0, ?, ?, ?, ?, ?, ?)";
  static final String INSERT_WANTED =
      "INSERT OR IGNORE INTO entity (type, id, behind, seen, time, form) VALUES (?, ?, 1, '', 0, 0)";
  static final String WRITE_BEHIND = "UPDATE entity SET behind = 1 WHERE type = ? AND id = ?";
  static final String WRITE_PROVISIONAL =
      "UPDATE entity SET seen = ?, time = ? WHERE type = ? AND id = ?";
  static final String DELETE_ENTITY = "DELETE FROM entity WHERE type = ? AND id = ?";

  static final String READ_PENDING =
      "SELECT seq, run, n, type, id, length(command), seen, version, at, steady, status, inside,"
          + " place, tried, last, tries, rule, why, conflict, priority, coalesces, needs"
          + " FROM pending ORDER BY seq";
  static final String PENDING =
      "run, n, status, inside, place, tried, last, tries, rule, why, conflict, seen,"
          + " seq, type, id, version, at, steady, priority, coalesces, needs, command";
  static final String INSERT_PENDING =
      "INSERT OR REPLACE INTO pending ("
          + PENDING
          + ") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)";
  static final String UPDATE_PENDING =
      "UPDATE pending SET run = ?, n = ?, status = ?, inside = ?, place = ?, tried = ?, last = ?,"
          + " tries = ?, rule = ?, why = ?, conflict = ?, seen = ? WHERE seq = ?";
  static final String WRITE_COMMAND = "UPDATE pending SET command = ? WHERE seq = ?";
  static final String DELETE_PENDING = "DELETE FROM pending WHERE seq = ?";

  /**
   * A part of a batch never coalesces, so that column has its position, as a negative number. The
   * database thus keeps its format, and older clients can open it.
   */
  private static final int PART_BASE = 1_000;

  /** The code of a refusal follows its rule in one column, for the same reason. */
  private static final char BEFORE_CODE = ':';

  /**
   * No resolver's rule has it, because a rule ends before the first colon and space of a reason.
   */
  private static final String BEFORE_LOSS = ": ";

  private Tables() {}

  private static @Nullable String ruleWithCode(Queued write) {
    if (write.hasLoss()) {
      return (write.rule() == null ? Loss.RULE : write.rule()) + BEFORE_LOSS + write.refusalCode();
    }
    return write.refusalCode() == null
        ? write.rule()
        : write.rule() + BEFORE_CODE + write.refusalCode();
  }

  static Map<Long, Batches.Position> readParts(SqlDatabase database) {
    Map<Long, Batches.Position> parts = new HashMap<>();
    database.query(
        "SELECT seq, -coalesces FROM pending WHERE coalesces < 0",
        row ->
            parts.put(
                row.number(1),
                new Batches.Position(
                    (int) row.number(2) % PART_BASE, (int) row.number(2) / PART_BASE)));
    return parts;
  }

  /** Returns whether one of the tables exists that are created only when they are needed. */
  static boolean exists(SqlDatabase database, String table) {
    return database.value("SELECT name FROM sqlite_master WHERE name = ?", table) != null;
  }

  static ClusterFacts readFacts(SqlDatabase database) {
    String limit = database.value(READ_META, "commandLimit");
    String fileLimit = database.value(READ_META, "fileLimit");
    return new ClusterFacts(
        database.value(READ_META, "history"),
        database.value(READ_META, "user"),
        limit == null ? 0 : Integer.parseInt(limit),
        null,
        database.value(READ_META, "subject"),
        database.value(READ_META, "owner"),
        fileLimit == null ? 0 : Long.parseLong(fileLimit),
        database.value(READ_META, "growing") != null);
  }

  static void writeFacts(SqlDatabase database, ClusterFacts facts) {
    database.execute(WRITE_META, "history", facts.history());
    database.execute(WRITE_META, "user", facts.user());
    database.execute(WRITE_META, "subject", facts.subject());
    database.execute(WRITE_META, "owner", facts.owner());
    database.execute(WRITE_META, "commandLimit", String.valueOf(facts.commandLimit()));
    database.execute(WRITE_META, "fileLimit", String.valueOf(facts.fileLimit()));
    database.execute(WRITE_META, "growing", facts.isGrowing() ? "1" : null);
  }

  static Map<EntityRange, Boolean> readAreas(SqlDatabase database, StorageCipher cipher) {
    Map<EntityRange, Boolean> ranges = new HashMap<>();
    database.query(READ_AREAS, row -> ranges.put(area(row, cipher), row.number(3) != 0));
    return ranges;
  }

  /** Decodes a row of {@link #READ_AREAS}. */
  static EntityRange area(Row row, StorageCipher cipher) {
    String conditions = ContentColumn.CONDITIONS.decrypt(cipher, row.text(4));
    return new EntityRange(
        String.valueOf(row.text(1)),
        String.valueOf(row.text(2)),
        conditions == null ? "" : conditions);
  }

  static void writeAreas(
      SqlDatabase database, StorageCipher cipher, Map<EntityRange, Boolean> ranges) {
    database.execute(DELETE_AREAS);
    ranges.forEach((area, isLacking) ->
        database.execute(
            WRITE_AREA,
            area.type(),
            area.prefix(),
            isLacking ? 1 : 0,
            ContentColumn.CONDITIONS.encrypt(cipher, area.where())));
  }

  /** One instance for equal values: a long queue has few runs, tokens and options. */
  static final class Interner {
    private final Tokens tokens = new Tokens();
    private final Map<Object, Object> values = new HashMap<>();

    @SuppressWarnings("unchecked") // equal values are of one class
    <T> T of(T value) {
      return (T) values.computeIfAbsent(value, same -> same);
    }

    EntityName name(@Nullable String type, @Nullable String id) {
      return of(new EntityName(of(String.valueOf(type)), String.valueOf(id)));
    }
  }

  /** Decodes a row of {@link #READ_PENDING}. */
  static Queued write(Row row, Interner shared, StorageCipher cipher) {
    String priority = row.text(20);
    Status status = Status.of(String.valueOf(row.text(11)));
    String rule = row.text(17);
    String code = null;
    int mark =
        rule == null
            ? -1
            : status == Status.REFUSED ? rule.indexOf(BEFORE_CODE) : rule.indexOf(BEFORE_LOSS);
    if (rule != null && mark >= 0) {
      code = rule.substring(mark + (status == Status.REFUSED ? 1 : BEFORE_LOSS.length()));
      rule = rule.substring(0, mark);
    }
    return new Queued(
        row.number(1),
        new WriteName(shared.of(String.valueOf(row.text(2))), row.number(3)),
        shared.name(row.text(4), row.text(5)),
        shared.of(shared.tokens.parse(row.text(7))),
        (int) row.number(8),
        cipher.plainSize(row.number(6)),
        row.number(9),
        row.number(10),
        status,
        row.number(12) != 0,
        row.text(13) == null ? null : shared.tokens.parse(row.text(13)),
        row.number(14),
        row.number(15),
        (int) row.number(16),
        0,
        rule,
        ContentColumn.WHY.decrypt(cipher, row.text(18), row.number(1)),
        row.text(19),
        code,
        shared.of(
            new Handling(
                priority == null ? Priority.NORMAL : Priority.valueOf(priority),
                row.number(21) > 0,
                row.number(22))));
  }

  /**
   * Returns the parameters of {@link #UPDATE_PENDING}, which are also the first of {@link
   * #INSERT_PENDING}.
   */
  static Object[] changing(Queued write, StorageCipher cipher) {
    return new @Nullable Object[] {
      write.name().run(),
      write.name().number(),
      write.status().word(),
      write.isIn() ? 1 : 0,
      write.place() == null ? null : write.place().text(),
      write.tried(),
      write.lastTry(),
      write.tries(),
      ruleWithCode(write),
      ContentColumn.WHY.encrypt(cipher, write.why(), write.seq()),
      write.conflict(),
      write.seen().text(),
      write.seq()
    };
  }

  /** Returns the remaining parameters of {@link #INSERT_PENDING}, except the command. */
  static Object[] lasting(Queued write, Batches.@Nullable Position position) {
    return new Object[] {
      write.entity().type(),
      write.entity().id(),
      write.schema(),
      write.at(),
      write.steady(),
      write.handling().priority().name(),
      position != null
          ? -(position.count() * PART_BASE + position.index())
          : write.handling().coalesces() ? 1 : 0,
      write.handling().needs()
    };
  }

  /** Decodes a row of {@link #READ_ENTITIES}. */
  static TrackedEntity known(Row row, Interner shared) {
    return new TrackedEntity(
        shared.tokens.parse(row.text(4)), row.number(5), row.number(3) != 0, row.number(6) != 0);
  }
}
