package dev.converge.edge.client.internal.store;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.internal.core.Contents;
import dev.converge.edge.client.internal.core.Effect;
import dev.converge.edge.client.store.StoreException;
import dev.converge.edge.protocol.internal.EntityState;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A device's persistent storage. Used by one thread at a time. Its methods throw {@link
 * StoreException} on disk failures.
 */
public interface DeviceStore extends AutoCloseable {
  /** Loads the last stored contents. */
  Contents load();

  /**
   * Stores all of this, or nothing. It is there after the process was killed, whenever that is.
   *
   * @param command of the write that is {@linkplain Effect.Save#made new}, or null. For a
   *     {@linkplain Effect.Save#batch batch}, the array of its wrapped commands
   */
  void save(Effect.Save what, @Nullable JsonNode command);

  /** Returns the command of a write that is in the queue. */
  JsonNode command(long seq);

  /** Lists the drafts. */
  List<DraftKey> drafts();

  /** Returns a draft, or null if it is not stored. */
  @Nullable JsonNode draft(DraftKey key);

  /** Adds and removes drafts, all or none. */
  void saveDrafts(Map<DraftKey, JsonNode> added, List<DraftKey> removed);

  /** Returns the confirmed state, or null if none has come. */
  @Nullable EntityState state(EntityName name);

  /**
   * Removes the bytes of denied and erased data from the files, if any was deleted since the last
   * call. That takes time in proportion to all that is stored.
   */
  default void scrub() {}

  /**
   * Returns the stored index keys of a type, or null if this store does not keep any.
   *
   * @param definition all that the keys depend on, so that they are rebuilt when it changes; null
   *     deletes the keys
   */
  default @Nullable KeyTable keys(String type, @Nullable String definition) {
    return null;
  }

  @Override
  void close();
}
