/**
 * Identity, causality and time: replica ids, dots, version vectors, causal contexts and hybrid
 * logical clocks.
 *
 * <p>All classes are immutable. They receive the current time as an argument and never read the
 * system clock.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.crdt.clock;

import org.jspecify.annotations.NullMarked;
