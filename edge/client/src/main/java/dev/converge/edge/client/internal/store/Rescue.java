package dev.converge.edge.client.internal.store;

import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.store.Damage;
import dev.converge.edge.client.store.StoreException;
import java.io.File;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Takes over the writes of a damaged database. SQLite reads a table up to the first page that it
 * cannot read, so this comes from both ends, and asks for what is between row by row.
 */
final class Rescue implements AutoCloseable {
  /** The most rows probed between the last readable row from each end. */
  private static final long MOST_BETWEEN = 100_000;

  private static final String WHY =
      "delivery status is unknown because the device's database was corrupt";

  private static final List<String> PENDING = List.of(Tables.PENDING.split(", ", -1));

  private final File aside;
  private final Optional<SqlDatabase> old;
  private final Optional<String> device;
  private final boolean wasEncrypted;
  private final Optional<String> selectWrites;
  private int writes;
  private boolean isWhole = true;

  /** Puts the damaged database aside, which makes room for a new one. */
  Rescue(SqliteStore.Options options) {
    aside = putAside(options.file());
    old = attempt(() -> options.driver().apply(aside));
    device = read(from -> from.value(Tables.READ_META, SqliteStore.DEVICE));
    wasEncrypted = read(Schema::format).orElse(0) == Tables.ENCRYPTED_FORMAT;
    selectWrites = read(from -> select(from, "pending", PENDING));
  }

  private static File putAside(File file) {
    int number = 1;
    while (new File(file + ".damaged-" + number).exists()) {
      number++;
    }
    File aside = new File(file + ".damaged-" + number);
    // The newest writes are in the log beside it.
    File log = new File(file + "-wal");
    if (!file.renameTo(aside) || (log.exists() && !log.renameTo(new File(aside + "-wal")))) {
      throw new StoreException(file + " is corrupt and cannot be renamed to " + aside, null);
    }
    return aside;
  }

  Optional<String> device() {
    return device;
  }

  Damage copyTo(SqliteStore store) {
    store.database.transaction(() -> {
      copyWrites(store);
      copyWants(store);
      read(Tables::readFacts).ifPresent(facts -> Tables.writeFacts(store.database, facts));
    });
    return new Damage(aside, writes, isWhole);
  }

  private void copyWrites(SqliteStore store) {
    if (!selectWrites.isPresent()) {
      isWhole = false;
      return;
    }
    SortedSet<Long> numbers = new TreeSet<>();
    long up = walk("seq > ? ORDER BY seq", 0, numbers);
    if (!isWhole) {
      long down = walk("seq < ? ORDER BY seq DESC", Long.MAX_VALUE, numbers);
      for (long seq = up + 1; seq < Math.min(down, up + MOST_BETWEEN); seq++) {
        numbers.add(seq);
      }
    }
    for (long seq : numbers) {
      Optional<Map<String, @Nullable String>> row = read(from -> readWrite(from, seq, store));
      isWhole &= row.isPresent();
      if (row.isPresent()) {
        store.database.execute(Tables.INSERT_PENDING, row.get().values().toArray());
        writes++;
      }
    }
    // The states are gone, so nothing is in them.
    store.database.execute("UPDATE pending SET inside = 0 WHERE place IS NOT NULL");
  }

  /**
   * Collects the numbers of writes up to the first that cannot be read, and returns the last. Asks
   * for one at a time, as Android gives no row of a result that it cannot read to its end.
   */
  private long walk(String next, long start, Set<Long> numbers) {
    String sql = "SELECT ifnull((SELECT seq FROM pending WHERE " + next + " LIMIT 1), 0)";
    for (long last = start; ; ) {
      long after = last;
      Optional<Long> seq = read(from -> from.value(sql, after)).map(Long::valueOf);
      if (seq.orElse(0L) == 0 || !numbers.add(seq.get())) {
        isWhole &= seq.equals(Optional.of(0L));
        return last;
      }
      last = seq.get();
    }
  }

  /** Returns the columns of a write as the new database takes them; null if it is not there. */
  private @Nullable Map<String, @Nullable String> readWrite(
      SqlDatabase from, long seq, SqliteStore store) {
    String command = ContentColumn.COMMAND.read(from, oldCipher(store), seq);
    if (command == null) {
      return null;
    }
    StoredJson.parse(command);
    Map<String, @Nullable String> row = new LinkedHashMap<>();
    from.query(
        selectWrites.get() + " WHERE seq = ?",
        found -> PENDING.forEach(column -> row.put(column, found.text(row.size() + 1))),
        seq);
    String why =
        attempt(() -> ContentColumn.WHY.decrypt(oldCipher(store), row.get("why"), seq))
            .orElse(null);
    Status status = Status.of(String.valueOf(row.get("status")));
    if (!device.isPresent() && (status == Status.SENDING || status == Status.APPLIED)) {
      // The cluster knows it by the name that the device had.
      row.put("status", Status.ASKED.word());
      why = WHY;
    }
    row.put("why", ContentColumn.WHY.encrypt(store.cipher, why, seq));
    row.put("command", ContentColumn.COMMAND.encrypt(store.cipher, command, seq));
    return row;
  }

  /** Copies as much as can be read: an app that opens an entity wants it again anyway. */
  private void copyWants(SqliteStore store) {
    scan(
        "entity",
        List.of("type", "id", "matched"),
        row -> {
          store.database.execute(Tables.INSERT_WANTED, row.text(1), row.text(2));
          store.database.execute(Tables.WRITE_MATCH, row.number(3), row.text(1), row.text(2));
        });
    Map<EntityRange, Boolean> ranges = new HashMap<>();
    scan(
        "area",
        List.of("type", "prefix", "lacking", "conditions"),
        row -> ranges.put(Tables.area(row, oldCipher(store)), true));
    Tables.writeAreas(store.database, store.cipher, ranges);
  }

  private void scan(String table, List<String> columns, Consumer<SqlDatabase.Row> action) {
    read(from -> {
      from.query(select(from, table, columns), action);
      return null;
    });
  }

  /**
   * Selects null for columns that an earlier format lacks, and for commands, which may be too long
   * for a row.
   */
  private static String select(SqlDatabase from, String table, List<String> columns) {
    Set<String> present = new HashSet<>();
    from.query("PRAGMA table_info(" + table + ")", row -> present.add(String.valueOf(row.text(2))));
    present.remove("command");
    return columns.stream()
        .map(column -> present.contains(column) ? column : "NULL")
        .collect(Collectors.joining(", ", "SELECT ", " FROM " + table));
  }

  private StorageCipher oldCipher(SqliteStore store) {
    return wasEncrypted ? store.cipher : StorageCipher.PLAIN;
  }

  private <T> Optional<T> read(Function<SqlDatabase, @Nullable T> step) {
    return old.flatMap(from -> attempt(() -> step.apply(from)));
  }

  private static <T> Optional<T> attempt(Supplier<@Nullable T> step) {
    try {
      return Optional.ofNullable(step.get());
    } catch (RuntimeException damaged) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    old.ifPresent(SqlDatabase::close);
  }
}
