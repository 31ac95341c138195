package dev.converge.edge.client;

import dev.converge.edge.client.core.News;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The figures of one sync or failed attempt, for monitoring. Immutable.
 *
 * @param session the id of the latest session, which the node logs as {@code sync=}; null before
 *     the first
 * @param node the gateway of that session
 * @param result the numbers of writes and states, and the error
 * @param duration the time of the attempt, including any handshake; zero if an idle connection was
 *     lost
 * @param failedAttempts the number of attempts that have failed in a row, including this one
 * @param backlog the number of writes that still have no verdict
 * @param oldest the age of the oldest of them; zero if there is none
 * @param bytesSent the size of the sync messages since the previous report, as compressed and
 *     without headers
 * @param bytesReceived the same for responses, including the changes that arrived between syncs
 */
public record SyncReport(
    @Nullable String session,
    @Nullable String node,
    News.Synced result,
    Duration duration,
    int failedAttempts,
    int backlog,
    Duration oldest,
    long bytesSent,
    long bytesReceived) {}
