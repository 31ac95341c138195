/**
 * Pekko's coordination API on a Converge cluster. The application provides Pekko.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.client.pekko;

import org.jspecify.annotations.NullMarked;
