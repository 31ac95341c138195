/**
 * Stored history: snapshots and marks, the rule and the archive of compaction, exported pages, and
 * the times of a log's rows.
 */
@NullMarked
package dev.converge.replica.journal.history;

import org.jspecify.annotations.NullMarked;
