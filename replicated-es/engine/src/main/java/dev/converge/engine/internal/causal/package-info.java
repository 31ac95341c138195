/**
 * Causal delivery: an event is admitted only after all its dependencies, and waits in a bounded
 * buffer until then.
 */
@NullMarked
package dev.converge.engine.internal.causal;

import org.jspecify.annotations.NullMarked;
