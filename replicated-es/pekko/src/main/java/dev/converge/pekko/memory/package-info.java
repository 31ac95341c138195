/** The node's memory budget. Internal. */
@NullMarked
package dev.converge.pekko.memory;

import org.jspecify.annotations.NullMarked;
