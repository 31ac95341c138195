package dev.converge.pekko;

/**
 * A query that a reaction can {@linkplain ReactionContext#find run}. Use {@code
 * dev.converge.node.index.IndexQuery}; do not implement this interface.
 *
 * @param <P> the class of a page of its result
 */
public interface EntityQuery<P> {}
