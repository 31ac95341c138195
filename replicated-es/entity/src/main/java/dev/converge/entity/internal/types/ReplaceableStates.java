package dev.converge.entity.internal.types;

/**
 * The state codec of a built-in type. A node with a custom type of that name ignores the built-in
 * one at its peers, which would stop the custom type's commands if only one were linearizable.
 */
public interface ReplaceableStates {}
