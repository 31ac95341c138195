/** Pekko's coordination API on a Converge cluster. The application provides Pekko. */
@NullMarked
package dev.converge.client.pekko;

import org.jspecify.annotations.NullMarked;
