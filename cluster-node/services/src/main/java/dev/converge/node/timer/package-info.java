/**
 * Fires the timers of entity types. A timer is an index on a due time in the state, so it has no
 * storage or replication of its own. {@code TimerQueue} and {@code TimerRules} decide; the other
 * classes read the index and run the commands. {@code Schedules} starts the runs of schedules, as
 * {@code ScheduleEntity} decides, and {@code ScheduledJob} calls their jobs.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.timer;

import org.jspecify.annotations.NullMarked;
