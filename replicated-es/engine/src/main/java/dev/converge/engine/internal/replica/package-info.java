/**
 * The state machine of one entity on one replica ({@link
 * dev.converge.engine.internal.replica.EntityReplica}), which combines the log, the causal buffer
 * and the fold. Separate components create local events, admit remote or stored events, and track
 * which events are in memory.
 */
@NullMarked
package dev.converge.engine.internal.replica;

import org.jspecify.annotations.NullMarked;
