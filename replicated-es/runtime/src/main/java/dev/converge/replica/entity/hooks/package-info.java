/**
 * Final hooks and reactions. Each replica's log is the outbox of its events; the progress in it is
 * stored and exchanged with peers, so that a successor can resume.
 */
@NullMarked
package dev.converge.replica.entity.hooks;

import org.jspecify.annotations.NullMarked;
