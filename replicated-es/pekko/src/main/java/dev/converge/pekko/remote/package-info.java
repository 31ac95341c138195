/**
 * The formats in which the values of entities travel between the workers of a region. For
 * Converge's own modules; not part of the API.
 */
@NullMarked
package dev.converge.pekko.remote;

import org.jspecify.annotations.NullMarked;
