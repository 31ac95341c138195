/**
 * Typed calls and subscriptions between the workers of a region, and the formats of their values.
 */
@NullMarked
package dev.converge.replica.remote;

import org.jspecify.annotations.NullMarked;
