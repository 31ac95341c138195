/** Detects lost commits and forked logs, and recovers the events of a former incarnation. */
@NullMarked
package dev.converge.replica.membership.loss;

import org.jspecify.annotations.NullMarked;
