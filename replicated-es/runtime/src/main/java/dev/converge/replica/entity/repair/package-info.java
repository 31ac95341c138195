/**
 * The maintenance of a partition's entities: comparing states and type definitions with peers,
 * repairing damaged rows and diverged states, checking migrations, and preparing snapshots for
 * compaction.
 */
@NullMarked
package dev.converge.replica.entity.repair;

import org.jspecify.annotations.NullMarked;
