package dev.converge.engine.internal.fold;

/**
 * Counters of the work that a fold has done since its creation, which show the cost of late events.
 *
 * @param applied the number of event handler calls
 * @param judged the number of resolver calls
 * @param refolds the number of times that the fold restarted from an earlier position
 * @param earlyStops the number of times that a re-fold stopped or skipped ahead before the last
 *     event
 * @param checkpoints the number of intermediate states currently kept
 */
public record FoldCounters(
    long applied, long judged, long refolds, long earlyStops, int checkpoints) {}
