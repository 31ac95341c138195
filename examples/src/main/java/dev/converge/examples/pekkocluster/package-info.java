/** Embeds Converge in the three actor systems of an application's existing Pekko cluster. */
@NullMarked
package dev.converge.examples.pekkocluster;

import org.jspecify.annotations.NullMarked;
