package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.internal.value.ClusterFacts;
import dev.converge.edge.client.internal.value.TrackedEntity;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A device's persistent data, apart from commands and states.
 *
 * @param device the device's name
 * @param writes in the order of their numbers
 * @param entities the entities that it stores or has subscribed to
 * @param ranges the ranges that it has subscribed to; true for those that are not fully loaded
 * @param checkpoint the sync cursor, or null
 * @param finalTo see {@link DeviceState#finalTo}
 * @param lastSync when the last sync completed; 0 for never
 * @param facts what it has learned about the cluster
 * @param parts the writes that belong to batches, by {@link Queued#seq}
 */
public record Contents(
    String device,
    List<Queued> writes,
    Map<EntityName, TrackedEntity> entities,
    Map<EntityRange, Boolean> ranges,
    @Nullable String checkpoint,
    long finalTo,
    long lastSync,
    ClusterFacts facts,
    Map<Long, Batches.Position> parts) {
  /** Returns the contents of a device that was never used. */
  public static Contents none(String device) {
    return new Contents(
        device, List.of(), Map.of(), Map.of(), null, 0, 0, ClusterFacts.NONE, Map.of());
  }
}
