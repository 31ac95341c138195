/**
 * The causal core of the observed-remove types. A state consists of a store of live dots and a
 * causal context of all observed dots. A dot that is in the context but not in the store has been
 * removed, so removals need no tombstones.
 *
 * <p>Most applications use the types in {@link dev.converge.crdt}, which build on this package. To
 * implement a custom type, start with {@link dev.converge.crdt.causal.Causal}. To implement a
 * codec, encode {@link dev.converge.crdt.causal.Causal#store} and {@link
 * dev.converge.crdt.causal.Causal#context}, and rebuild the value with {@link
 * dev.converge.crdt.causal.CausalType#restore}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.crdt.causal;

import org.jspecify.annotations.NullMarked;
