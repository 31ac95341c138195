package dev.converge.edge.client;

import dev.converge.edge.client.core.Phase;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Statistics of a device's write queue.
 *
 * @param phase the current sync phase
 * @param pending the number of writes that no gateway has accepted and that are not in flight
 * @param sending the number of writes that were sent and have no verdict yet
 * @param synced the number of writes that a gateway has accepted
 * @param failed the number of writes that were refused or whose outcome is unknown
 * @param total the number of retained writes
 * @param oldest the age of the oldest pending or sending write, or null if there is none
 * @param lastSync the time of the last successful sync, or null if there has been none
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
