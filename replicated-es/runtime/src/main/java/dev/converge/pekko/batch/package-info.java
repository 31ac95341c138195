/**
 * All-or-nothing writes to several entities.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.pekko.batch;

import org.jspecify.annotations.NullMarked;
