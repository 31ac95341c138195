/**
 * Typed calls and subscriptions between the workers of a region, and the formats of their values.
 * For Converge's own modules; not part of the API.
 */
@NullMarked
package dev.converge.pekko.remote;

import org.jspecify.annotations.NullMarked;
