package dev.converge.edge.client.internal.value;

/**
 * The time and randomness available to a step.
 *
 * @param wall the wall clock, in milliseconds since the Unix epoch; the user may change it
 * @param steady the monotonic clock, in milliseconds since an arbitrary origin
 * @param chance a random number, at least 0 and less than 1
 */
public record Moment(long wall, long steady, double chance) {}
