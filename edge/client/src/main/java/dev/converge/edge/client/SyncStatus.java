package dev.converge.edge.client;

import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.SetAside;
import dev.converge.edge.client.core.SyncError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a device's sync.
 *
 * @param phase what it is doing
 * @param error why the last attempt failed; null once a sync has succeeded
 * @param setAside the entities, prefixes and types that do not sync, as of the last session
 * @param user the user that the device's data belongs to; null until a gateway has named one
 */
public record SyncStatus(
    Phase phase, @Nullable SyncError error, List<SetAside> setAside, @Nullable String user) {
  /** Copies the list. */
  public SyncStatus {
    setAside = List.copyOf(setAside);
  }
}
