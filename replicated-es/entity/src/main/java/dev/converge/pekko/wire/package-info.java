/** The encoded representation of an event, and the exception for invalid bytes. */
@NullMarked
package dev.converge.pekko.wire;

import org.jspecify.annotations.NullMarked;
