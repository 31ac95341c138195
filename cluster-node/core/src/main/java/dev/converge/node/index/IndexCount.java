package dev.converge.node.index;

/**
 * The result of counting.
 *
 * @param count the number of entries that match
 * @param unreadable as in {@link IndexPage}
 */
public record IndexCount(long count, long unreadable) {}
