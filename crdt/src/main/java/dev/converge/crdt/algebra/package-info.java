/**
 * The merge contract that all replicated types implement: {@link dev.converge.crdt.algebra.Crdt}.
 */
@NullMarked
package dev.converge.crdt.algebra;

import org.jspecify.annotations.NullMarked;
