package dev.converge.edge.client.internal.store;

import dev.converge.crdt.internal.Backports;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A column with the app's own data, which may be long and is encrypted where there is a key. */
final class ContentColumn {
  static final ContentColumn STATE = new ContentColumn("entity", "state", "type", "id");
  static final ContentColumn COMMAND = new ContentColumn("pending", "command", "seq");

  /** The reason of a refusal, which may quote values. */
  static final ContentColumn WHY = new ContentColumn("pending", "why", "seq");

  /**
   * The values that the device subscribes to. The table has no key, so {@link #read} does not
   * apply.
   */
  static final ContentColumn CONDITIONS = new ContentColumn("area", "conditions");

  /** The characters read at once: at four bytes each, half of Android's cursor window. */
  private static final int CHUNK = 1 << 18;

  private final String name;
  private final int keySize;
  private final String readChunk;
  private final String scan;
  private final String update;

  ContentColumn(String table, String name, String... key) {
    String where = " WHERE " + String.join(" = ? AND ", key) + " = ?";
    this.name = name;
    this.keySize = key.length;
    this.readChunk = "SELECT substr(" + name + ", ?, " + CHUNK + ") FROM " + table + where;
    this.update = "UPDATE " + table + " SET " + name + " = ?" + where;
    this.scan =
        ("SELECT substr(" + name + ", 1, " + CHUNK + "), " + String.join(", ", key))
            + (" FROM " + table + " WHERE " + name + " IS NOT NULL");
  }

  @Nullable String encrypt(StorageCipher cipher, @Nullable String plain, Object... key) {
    return plain == null || !cipher.encrypts() ? plain : cipher.encrypt(plain, place(key));
  }

  @Nullable String decrypt(StorageCipher cipher, @Nullable String stored, Object... key) {
    return stored == null || !cipher.encrypts()
        ? stored
        : cipher
            .decrypt(stored, place(key))
            .orElseThrow(() ->
                new DamagedStoreException("an encrypted value is corrupt: " + place(key), null));
  }

  private List<String> place(Object[] key) {
    return Backports.listOf(Arrays.stream(prepend(name, key)).map(String::valueOf));
  }

  /** Reads and decrypts a value of any length; null if the row has none, or does not exist. */
  @Nullable String read(SqlDatabase database, StorageCipher cipher, Object... key) {
    StringBuilder whole = new StringBuilder();
    for (long from = 1; ; from += CHUNK) {
      String chunk = database.value(readChunk, prepend(from, key));
      if (chunk == null) {
        return null;
      }
      whole.append(chunk);
      if (chunk.length() < CHUNK) {
        return decrypt(cipher, whole.toString(), key);
      }
    }
  }

  /** Encrypts the values of a database that was plain. */
  void encryptAll(SqlDatabase database, StorageCipher cipher) {
    // Keys first: a row that is updated during a scan may appear in it again.
    List<Object[]> keys = new ArrayList<>();
    database.query(scan, row -> keys.add(key(row)));
    for (Object[] key : keys) {
      String plain = Objects.requireNonNull(read(database, StorageCipher.PLAIN, key));
      database.execute(update, prepend(cipher.encrypt(plain, place(key)), key));
    }
  }

  /** Decrypts all values, to find damage that SQLite's own check cannot see. */
  void verifyAll(SqlDatabase database, StorageCipher cipher) {
    database.query(
        scan,
        row -> {
          String head = String.valueOf(row.text(1));
          if (head.length() < CHUNK) {
            decrypt(cipher, head, key(row));
          } else {
            read(database, cipher, key(row));
          }
        });
  }

  private Object[] key(SqlDatabase.Row scanned) {
    Object[] key = new Object[keySize];
    Arrays.setAll(key, i -> String.valueOf(scanned.text(i + 2)));
    return key;
  }

  private static Object[] prepend(Object first, Object[] rest) {
    Object[] all = new Object[rest.length + 1];
    all[0] = first;
    System.arraycopy(rest, 0, all, 1, rest.length);
    return all;
  }
}
