package dev.converge.edge.client.internal.store;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.internal.core.Batches;
import dev.converge.edge.client.internal.core.Contents;
import dev.converge.edge.client.internal.core.Effect;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.client.store.Damage;
import dev.converge.edge.client.store.StorageKeyException;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.pekko.SessionToken;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * A file of SQLite, which one process uses at a time. What is stored survives the death of the
 * process. The queue also survives a loss of power, unless the options give that up.
 */
public final class SqliteStore implements DeviceStore {
  static final String DEVICE = "device";
  private static final String CHECKPOINT = "checkpoint";
  private static final String FINAL_TO = "finalTo";
  private static final String LAST_SYNC = "lastSync";

  /** A mark that the files may still hold bytes of denied or erased data. */
  private static final String NEEDS_SCRUB = "needsScrub";

  private static final String SECURE_DELETE = "PRAGMA secure_delete = ON";

  final SqlDatabase database;
  final StorageCipher cipher;
  private final Readers readers;
  private final boolean flushes;
  private @Nullable Damage damage;
  private boolean needsScrub;

  /** Whether SQLite overwrites what it deletes, which it does under access rules. */
  private boolean overwrites;

  /** Whether the log may hold states that were removed under access rules. */
  private boolean needsCheckpoint;

  /**
   * The place and protection of a database.
   *
   * @param file where it is; its folder exists
   * @param survivesPowerLoss whether each write waits for the disk itself
   * @param keys the app's key, then earlier ones; none for plain rows
   * @param driver opens a file of SQLite
   */
  public record Options(
      File file,
      boolean survivesPowerLoss,
      List<SecretKey> keys,
      Function<File, SqlDatabase> driver) {
    StorageCipher unlock(@Nullable String keyCheck) {
      return StorageCipher.open(
          Objects.requireNonNull(file.getAbsoluteFile().getParentFile()), keys, keyCheck);
    }
  }

  private SqliteStore(Options options, String device) {
    try {
      // SQLite gives its log the mode of the database.
      PrivateFiles.restrictDatabase(PrivateFiles.file(options.file().toPath()));
    } catch (IOException e) {
      throw SqlFailure.OTHER.at(options.file(), e);
    }
    this.flushes = options.survivesPowerLoss();
    this.database = options.driver().apply(options.file());
    try {
      this.cipher = Schema.prepare(database, options, device);
      this.readers = new Readers(database, cipher);
      this.needsScrub = meta(NEEDS_SCRUB) != null;
      this.overwrites = Tables.exists(database, Readers.TABLE);
      this.needsCheckpoint = overwrites;
      if (overwrites) {
        database.value(SECURE_DELETE);
      }
    } catch (RuntimeException e) {
      database.close();
      throw e;
    }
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
    return open(new Options(file, survivesPowerLoss, List.of(), JdbcDatabase::new), device);
  }

  /**
   * Works like {@link #open(File, String, boolean)} with any driver. Given a key, it encrypts a
   * database that was plain.
   *
   * @throws StorageKeyException if the database is encrypted, and with none of the keys
   */
  public static SqliteStore open(Options options, String device) {
    try {
      return new SqliteStore(options, device);
    } catch (DamagedStoreException e) {
      options.unlock(null); // Without the right key nothing could be rescued, so nothing is moved.
      return rescue(options, device);
    }
  }

  private static SqliteStore rescue(Options options, String device) {
    try (Rescue rescue = new Rescue(options)) {
      SqliteStore store = new SqliteStore(options, rescue.device().orElse(device));
      try {
        store.damage = rescue.copyTo(store);
        return store;
      } catch (RuntimeException e) {
        store.close();
        throw e;
      }
    }
  }

  /** Returns the damage found when the database was opened; null if there was none. */
  public @Nullable Damage damage() {
    return damage;
  }

  @Override
  public Contents load() {
    Tables.Interner shared = new Tables.Interner();
    List<Queued> writes = new ArrayList<>();
    database.query(Tables.READ_PENDING, row -> writes.add(Tables.write(row, shared, cipher)));
    Map<EntityName, TrackedEntity> entities = new HashMap<>();
    database.query(
        Tables.READ_ENTITIES,
        row -> entities.put(shared.name(row.text(1), row.text(2)), Tables.known(row, shared)));
    readers
        .ofStates(shared)
        .forEach((name, groups) ->
            entities.computeIfPresent(name, (same, known) -> known.withGroups(groups)));
    return new Contents(
        String.valueOf(meta(DEVICE)),
        writes,
        entities,
        Tables.readAreas(database, cipher),
        meta(CHECKPOINT),
        number(FINAL_TO),
        number(LAST_SYNC),
        Tables.readFacts(database).withAccess(readers.ofUser()),
        Tables.readParts(database));
  }

  @Override
  public void save(Effect.Save what, @Nullable JsonNode command) {
    // Downloads can be repeated, and the log keeps them in order with the changes of the queue.
    boolean skipsFlush = flushes && !changesQueue(what);
    if (skipsFlush) {
      database.value("PRAGMA synchronous = NORMAL");
    }
    try {
      database.transaction(() -> write(what, command));
    } finally {
      if (skipsFlush) {
        database.value("PRAGMA synchronous = FULL");
      }
    }
  }

  private static boolean changesQueue(Effect.Save what) {
    return what.made() != null
        || !what.batch().isEmpty()
        || !what.writes().isEmpty()
        || !what.forgotten().isEmpty();
  }

  private void write(Effect.Save what, @Nullable JsonNode command) {
    if (!overwrites && what.facts() != null && what.facts().access() != null) {
      database.value(SECURE_DELETE);
      overwrites = true;
      // Free space may hold copies of the states that were stored until now.
      if (database.value("SELECT id FROM entity WHERE state IS NOT NULL LIMIT 1") != null) {
        markForScrub();
      }
    }
    needsCheckpoint |= overwrites && what.groups().values().stream().anyMatch(List::isEmpty);
    Queued made = what.made();
    if (made != null && command != null) {
      insert(made, command, null);
    }
    for (int i = 0; command != null && i < what.batch().size(); i++) {
      insert(what.batch().get(i), command.get(i), new Batches.Position(i, what.batch().size()));
    }
    for (Queued write : what.writes()) {
      database.execute(Tables.UPDATE_PENDING, Tables.changing(write, cipher));
    }
    if (what.mustScrub() || what.states().stream().anyMatch(this::isNewlyErased)) {
      markForScrub();
    }
    for (long seq : what.scrubbed()) {
      database.execute(Tables.WRITE_COMMAND, ContentColumn.COMMAND.encrypt(cipher, "{}", seq), seq);
    }
    for (EntityName name : what.left()) {
      database.execute(Tables.DELETE_ENTITY, name.type(), name.id());
    }
    for (Queued write : what.forgotten()) {
      database.execute(Tables.DELETE_PENDING, write.seq());
    }
    for (EntityState state : what.states()) {
      database.execute(
          Tables.WRITE_STATE,
          state.type(),
          state.id(),
          state.seen(),
          state.time(),
          state.state() == null
              ? null
              : ContentColumn.STATE.encrypt(
                  cipher, StoredJson.text(state.state()), state.type(), state.id()),
          state.form(),
          state.version(),
          state.erased());
    }
    for (Map.Entry<EntityName, SessionToken> kept : what.provisional().entrySet()) {
      database.execute(
          Tables.WRITE_PROVISIONAL,
          kept.getValue().text(),
          TrackedEntity.PROVISIONAL_TIME,
          kept.getKey().type(),
          kept.getKey().id());
    }
    for (EntityName name : what.behind()) {
      database.execute(Tables.INSERT_WANTED, name.type(), name.id());
      database.execute(Tables.WRITE_BEHIND, name.type(), name.id());
    }
    for (Map.Entry<EntityName, Boolean> match : what.matches().entrySet()) {
      database.execute(
          Tables.WRITE_MATCH, match.getValue() ? 1 : 0, match.getKey().type(), match.getKey().id());
    }
    readers.write(what.groups());
    if ("".equals(what.checkpoint())) {
      database.execute(Tables.DELETE_META, CHECKPOINT);
      database.execute(Tables.DELETE_META, FINAL_TO);
    } else if (what.checkpoint() != null) {
      database.execute(Tables.WRITE_META, CHECKPOINT, what.checkpoint());
    }
    if (what.facts() != null) {
      Tables.writeFacts(database, what.facts());
      readers.writeUser(what.facts().access());
    }
    if (what.ranges() != null) {
      Tables.writeAreas(database, cipher, what.ranges());
    }
    if (what.finalTo() != 0) {
      database.execute(Tables.WRITE_META, FINAL_TO, String.valueOf(what.finalTo()));
    }
    if (what.lastSync() != 0) {
      database.execute(Tables.WRITE_META, LAST_SYNC, String.valueOf(what.lastSync()));
    }
  }

  private void insert(Queued made, JsonNode command, Batches.@Nullable Position position) {
    List<@Nullable Object> values = new ArrayList<>();
    Collections.addAll(values, Tables.changing(made, cipher));
    Collections.addAll(values, Tables.lasting(made, position));
    values.add(ContentColumn.COMMAND.encrypt(cipher, StoredJson.text(command), made.seq()));
    database.execute(Tables.INSERT_PENDING, values.toArray());
  }

  private void markForScrub() {
    database.execute(Tables.WRITE_META, NEEDS_SCRUB, "1");
    needsScrub = true;
  }

  private boolean isNewlyErased(EntityState state) {
    return state.erased() != null
        && database.value(Tables.READ_ERASED, state.type(), state.id()) == null;
  }

  /**
   * Rebuilds the database after a denial or an erasure, since SQLite leaves copies of rows in free
   * pages and in its log. Removals under access rules are routine, so their rows are overwritten
   * instead, and only the log has to be emptied.
   */
  @Override
  public void scrub() {
    if (needsScrub) {
      Schema.vacuum(database, NEEDS_SCRUB);
      needsScrub = false;
    } else if (needsCheckpoint) {
      database.value("PRAGMA wal_checkpoint(TRUNCATE)");
    }
    needsCheckpoint = false;
  }

  /** Keeps no keys in an encrypted database, since their order would reveal the values. */
  @Override
  public @Nullable KeyTable keys(String type, @Nullable String definition) {
    if (definition == null || cipher.encrypts()) {
      SqliteKeys.drop(database, type);
      return null;
    }
    return SqliteKeys.open(database, type, definition);
  }

  /** Returns the encryption of the data directory. */
  public StorageCipher storageCipher() {
    return cipher;
  }

  @Override
  public JsonNode command(long seq) {
    JsonNode command = json(ContentColumn.COMMAND.read(database, cipher, seq));
    if (command == null) {
      throw new IllegalArgumentException("write " + seq + " not found");
    }
    return command;
  }

  @Override
  public @Nullable EntityState state(EntityName name) {
    JsonNode state = json(ContentColumn.STATE.read(database, cipher, name.type(), name.id()));
    @Nullable EntityState[] found = {null};
    database.query(
        Tables.READ_STATE,
        row -> {
          if (state != null || row.text(5) != null) {
            found[0] =
                new EntityState(
                    name.type(),
                    name.id(),
                    String.valueOf(row.text(1)),
                    row.number(2),
                    state,
                    (int) row.number(3),
                    row.text(4),
                    row.text(5));
          }
        },
        name.type(),
        name.id());
    return found[0];
  }

  @Override
  public List<DraftKey> drafts() {
    return new DraftTable(database, cipher).keys();
  }

  @Override
  public @Nullable JsonNode draft(DraftKey key) {
    return new DraftTable(database, cipher).read(key);
  }

  @Override
  public void saveDrafts(Map<DraftKey, JsonNode> added, List<DraftKey> removed) {
    database.transaction(() -> new DraftTable(database, cipher).write(added, removed));
    needsCheckpoint |= overwrites && !removed.isEmpty();
  }

  private @Nullable String meta(String name) {
    return database.value(Tables.READ_META, name);
  }

  private long number(String name) {
    String text = meta(name);
    return text == null ? 0 : Long.parseLong(text);
  }

  private static @Nullable JsonNode json(@Nullable String text) {
    return text == null ? null : StoredJson.parseOrKeep(text);
  }

  @Override
  public void close() {
    database.close();
  }
}
