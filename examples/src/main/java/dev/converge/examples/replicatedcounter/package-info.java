/**
 * A replicated event-sourced actor: a counter with a non-commutative reset operation, replicated
 * across three nodes in one JVM.
 */
@NullMarked
package dev.converge.examples.replicatedcounter;

import org.jspecify.annotations.NullMarked;
