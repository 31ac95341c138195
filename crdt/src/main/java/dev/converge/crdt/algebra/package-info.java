/**
 * The merge contract that all replicated types implement: {@link dev.converge.crdt.algebra.Crdt}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.crdt.algebra;

import org.jspecify.annotations.NullMarked;
