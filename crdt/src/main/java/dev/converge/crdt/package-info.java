/**
 * Conflict-free replicated data types (CRDTs): immutable values whose {@code merge} is a join.
 * Replicas that have received the same operations hold equal values, regardless of order and
 * duplication.
 *
 * <p>Most applications need only one of these types and a {@link dev.converge.crdt.clock.ReplicaId}
 * that identifies the writer. Types with a {@code type()} method can be nested in an {@link
 * dev.converge.crdt.ORMap}, where they can be removed and recreated. {@link
 * dev.converge.crdt.GCounter}, {@link dev.converge.crdt.PNCounter}, {@link dev.converge.crdt.GSet}
 * and {@link dev.converge.crdt.LWWRegister} have {@code Causal} counterparts for this purpose;
 * {@link dev.converge.crdt.BoundedCounter} cannot be nested. Clocks are in {@link
 * dev.converge.crdt.clock}, lists and text are in {@link dev.converge.crdt.sequence}, and
 * serialization is in {@link dev.converge.crdt.binary} and {@code dev.converge.crdt.json}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.crdt;

import org.jspecify.annotations.NullMarked;
