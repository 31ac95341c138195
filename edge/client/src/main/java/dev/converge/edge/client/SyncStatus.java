package dev.converge.edge.client;

import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.SetAside;
import dev.converge.edge.client.core.SyncError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sync status of a device.
 *
 * @param phase the current sync phase
 * @param error the cause of the last failed attempt; null after a successful sync
 * @param setAside the entities, prefixes and types that were excluded from syncing in the last
 *     session
 * @param user the user who owns the device's data: the subject of the first JWT that a gateway has
 *     accepted, or null
 * @param unsent the work that is only on this device
 */
public record SyncStatus(
    Phase phase,
    @Nullable SyncError error,
    List<SetAside> setAside,
    @Nullable String user,
    Unsent unsent) {
  /** Copies the list. */
  public SyncStatus {
    setAside = List.copyOf(setAside);
  }
}
