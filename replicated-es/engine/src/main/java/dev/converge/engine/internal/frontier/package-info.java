/**
 * Tracks the progress of all replicas to determine which events are final (no future event can be
 * ordered before them), which are causally stable (stored by every replica), and which may be
 * removed from memory or from the journal. These pure state machines work on log sequence numbers
 * (LSNs) of whole replicas, so idle entities cost nothing.
 */
@NullMarked
package dev.converge.engine.internal.frontier;

import org.jspecify.annotations.NullMarked;
