package dev.converge.edge.client;

import dev.converge.edge.client.core.Phase;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A device's sync status.
 *
 * @param phase what it is doing
 * @param pending writes that no gateway has taken
 * @param sending writes that were sent and have no verdict
 * @param synced writes that a gateway has
 * @param failed writes that wait for the application: refused, or uncertain
 * @param total all writes that are remembered
 * @param oldest the age of the oldest that no gateway has taken; null if there is none
 * @param lastSync when everything was last through; null for never
 */
public record QueueStatistics(
    Phase phase,
    int pending,
    int sending,
    int synced,
    int failed,
    int total,
    @Nullable Duration oldest,
    @Nullable Instant lastSync) {}
