package dev.converge.node.index;

/**
 * The result of counting.
 *
 * <p>Its components define a message format between workers.
 *
 * @param count the number of entries that match
 * @param unreadable as in {@link IndexPage}
 */
public record IndexCount(long count, long unreadable) {}
