package dev.converge.node.ddata;

/**
 * A value of Distributed Data: an immutable view of a value in the store, with the changes that
 * were made to it. Two values are equal if they have the same type and content. Thread-safe.
 */
public sealed interface ReplicatedData permits View {}
