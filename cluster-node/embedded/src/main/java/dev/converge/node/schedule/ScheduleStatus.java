package dev.converge.node.schedule;

import java.time.Instant;
import java.util.Optional;

/**
 * The runs of a schedule, as a node knows them. Each is given by its scheduled time.
 *
 * @param times the {@linkplain Times#toString description} of the times that this node declares
 * @param lastRun the last run that was started
 * @param lastFinished the last run that has finished
 * @param nextRun the next run; in the past if it is due, but could not be started yet
 */
public record ScheduleStatus(
    String name,
    String times,
    Optional<Instant> lastRun,
    Optional<Instant> lastFinished,
    Instant nextRun) {}
