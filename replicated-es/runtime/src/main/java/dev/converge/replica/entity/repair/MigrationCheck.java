package dev.converge.replica.entity.repair;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.StateCodec;
import dev.converge.replica.entity.EntityEnvironment;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.entity.storage.OptionalSteps;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.snapshot.SnapshotHeader;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;

/**
 * Keeps a node from starting without a migration that a compacted entity needs, so that a rolling
 * deploy stops at its first node. Blocks on the database.
 */
public final class MigrationCheck {
  private static final Logger LOG = Loggers.of(MigrationCheck.class);
  private static final int PAGE = 1_000;

  private MigrationCheck() {}

  /**
   * Checks the types whose migrations do not go back to revision 1, once for each deploy.
   *
   * @throws IncompatibleDataException if a migration is missing
   */
  public static void require(EntityEnvironment parts, Collection<EntityType<?, ?, ?>> types) {
    for (EntityType<?, ?, ?> type : types) {
      StateCodec<?> states = type.states();
      int oldest = states == null ? 1 : StoredStates.oldestMigrated(states);
      String name = "oldest-revision/" + type.name();
      String checked = parts.log().state(name).map(bytes -> new String(bytes, UTF_8)).orElse("1");
      if (!checked.equals(Integer.toString(oldest))) {
        if (oldest > 1 && !parts.checkpoints().compactedLogs().isEmpty()) {
          checkAll(parts, type, oldest);
        }
        // If this is lost, the check runs again.
        parts.log().putState(name, Integer.toString(oldest).getBytes(UTF_8));
      }
    }
  }

  private static void checkAll(EntityEnvironment parts, EntityType<?, ?, ?> type, int oldest) {
    List<String> keys = parts.rows().keys(type.key(""), "", PAGE);
    while (!keys.isEmpty()) {
      for (String key : keys) {
        List<StoredSnapshot> stored = parts.checkpoints().checkpoints(key);
        if (!stored.isEmpty() && isOlder(stored.getLast(), oldest)) {
          check(parts, type, key);
        }
      }
      keys = parts.rows().keys(type.key(""), keys.getLast(), PAGE);
    }
  }

  private static void check(EntityEnvironment parts, EntityType<?, ?, ?> type, String key) {
    try {
      EntityStorage.of(
              type, key, parts.log(), parts.checkpoints(), new OptionalSteps(System::nanoTime))
          .earliest();
    } catch (DamagedRowException | UnreadableException e) {
      LOG.warn("{} is damaged, so its migration cannot be checked: {}", key, e.getMessage());
    }
  }

  private static boolean isOlder(StoredSnapshot snapshot, int revision) {
    try {
      return SnapshotHeader.read(snapshot.bytes()).stateVersion() < revision;
    } catch (WireException damaged) {
      return false;
    }
  }
}
