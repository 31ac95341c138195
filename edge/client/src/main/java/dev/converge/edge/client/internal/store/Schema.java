package dev.converge.edge.client.internal.store;

import dev.converge.edge.client.store.StoreException;
import java.util.List;

/** The steps that make a database ready for use: locking, checking, upgrading and encrypting. */
final class Schema {
  private static final String KEY_CHECK = "keyCheck";

  /** A mark that free pages and the log may still hold plaintext. */
  private static final String NEEDS_VACUUM = "needsVacuum";

  private Schema() {}

  /** Returns the encrypted columns whose rows have a key. */
  private static List<ContentColumn> keyed(SqlDatabase database) {
    return Tables.exists(database, Readers.TABLE)
        ? List.of(ContentColumn.STATE, ContentColumn.COMMAND, ContentColumn.WHY, Readers.NAMES)
        : List.of(ContentColumn.STATE, ContentColumn.COMMAND, ContentColumn.WHY);
  }

  static int format(SqlDatabase database) {
    return Integer.parseInt(String.valueOf(database.value("PRAGMA user_version")));
  }

  /** Prepares a database, and returns the cipher of its rows. */
  static StorageCipher prepare(SqlDatabase database, SqliteStore.Options options, String device) {
    database.value("PRAGMA locking_mode = EXCLUSIVE");
    database.value("PRAGMA journal_mode = WAL");
    database.value("PRAGMA synchronous = " + (options.survivesPowerLoss() ? "FULL" : "NORMAL"));
    // On macOS, an ordinary fsync leaves the data in the drive's cache.
    database.value("PRAGMA fullfsync = " + (options.survivesPowerLoss() ? "ON" : "OFF"));
    int format = format(database);
    if (format > Tables.ENCRYPTED_FORMAT) {
      throw new StoreException(
          options.file() + " was written by a newer version; upgrade the application", null);
    }
    String check = database.value("PRAGMA quick_check(1)");
    if (!"ok".equals(check)) {
      throw new DamagedStoreException(options.file() + " is corrupt: " + check, null);
    }
    boolean isEncrypted = format == Tables.ENCRYPTED_FORMAT;
    StorageCipher cipher =
        options.unlock(
            isEncrypted ? String.valueOf(database.value(Tables.READ_META, KEY_CHECK)) : null);
    if (isEncrypted) {
      keyed(database).forEach(column -> column.verifyAll(database, cipher));
      Tables.readAreas(database, cipher);
    } else {
      database.transaction(() -> upgrade(database, format, device));
      if (cipher.encrypts()) {
        database.transaction(() -> encrypt(database, cipher));
      }
    }
    if (database.value(Tables.READ_META, NEEDS_VACUUM) != null) {
      vacuum(database, NEEDS_VACUUM);
    }
    return cipher;
  }

  /** Removes all deleted bytes from the files, and then the mark that asked for it. */
  static void vacuum(SqlDatabase database, String mark) {
    database.execute("VACUUM");
    database.value("PRAGMA wal_checkpoint(TRUNCATE)");
    database.execute(Tables.DELETE_META, mark);
  }

  private static void upgrade(SqlDatabase database, int format, String device) {
    if (format == 0) {
      Tables.CREATE.forEach(database::execute);
      database.execute(Tables.WRITE_META, SqliteStore.DEVICE, device);
    }
    for (int from = Math.max(1, format); from < Tables.FORMAT; from++) {
      Tables.UPGRADES.get(from - 1).forEach(database::execute);
      database.execute("PRAGMA user_version = " + (from + 1));
    }
  }

  private static void encrypt(SqlDatabase database, StorageCipher cipher) {
    SqliteKeys.dropAll(database);
    keyed(database).forEach(column -> column.encryptAll(database, cipher));
    if (Tables.exists(database, DraftTable.TABLE)) {
      DraftTable.VIEW.encryptAll(database, cipher);
    }
    Tables.writeAreas(database, cipher, Tables.readAreas(database, StorageCipher.PLAIN));
    database.execute(Tables.WRITE_META, KEY_CHECK, cipher.keyCheck());
    database.execute(Tables.WRITE_META, NEEDS_VACUUM, "1");
    database.execute("PRAGMA user_version = " + Tables.ENCRYPTED_FORMAT);
  }
}
