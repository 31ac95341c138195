package dev.converge.edge.client.core.value;

/**
 * The time and randomness available to a step.
 *
 * @param wall the device's clock, in milliseconds since 1970; anybody may set it
 * @param steady milliseconds on a clock that nobody sets, since any moment
 * @param chance from 0 to below 1
 */
public record Moment(long wall, long steady, double chance) {}
