package dev.converge.pekko.wire;

/**
 * The state codec of a built-in linearizable type. A node with a custom type of that name ignores
 * the built-in one at its peers, which would otherwise stop the custom type's commands.
 */
public interface ReplaceableStates {}
